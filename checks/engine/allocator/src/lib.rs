//! Declares the global allocator of the model-checking programs. A program selects it with
//! `use holdfast_allocator as _;`.
//!
//! Every allocation passes through the package that declares the allocator. This package is
//! therefore optimised in debug builds, too.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
