#![no_main]

libfuzzer_sys::fuzz_target!(
    // `replay` catches panics of the state machine, and reports them. The fuzzer's own hook would
    // count them as findings; uncaught ones still are.
    init: std::panic::set_hook(Box::new(|_| ())),
    |bytes: &[u8]| holdfast_node::hostile::steps(bytes)
);
