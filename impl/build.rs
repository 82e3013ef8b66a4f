//! Stops the build with one clear message on a system that nodes do not support.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_UNIX").is_none() {
        println!(
            "cargo::error=Holdfast's nodes need Linux or macOS. On Windows, build them in WSL."
        );
    }
}
