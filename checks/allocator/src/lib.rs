//! The global allocator of the programs that explore: `use holdfast_allocator as _;`.
//!
//! Every allocation passes through the package that declares the allocator. This one is optimised in debug builds, too.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
