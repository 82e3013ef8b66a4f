//! All tests of the package in one program, so that dependencies are linked only once. Searches by
//! several processes are tested with the feature `scale-out`.

mod advice;
mod single_replica;
mod ask;
mod ask_all_clears;
mod ask_answers;
mod ask_files;
mod ask_in_force;
mod ask_products;
mod atlas;
mod bench;
mod catalogue;
mod checkpoint;
mod ci;
mod command_line;
mod definitions;
mod designs;
mod document_command;
mod documents;
mod engine;
mod explain;
mod explorer;
mod generated;
mod imports;
mod invariants;
mod layout;
mod limits;
mod own;
mod panics;
mod policies;
mod guarantees;
mod prove;
mod proved;
mod quorums;
mod random;
mod real_servers;
mod recorded;
mod reenact;
mod safeguards;
mod saved;
#[cfg(feature = "scale-out")]
mod scale_out;
mod sentences;
mod shortest;
mod simulate;
mod sizes;
mod staleness;
mod summary;
mod support;
mod threads;
mod unsupported;
mod vectors;
mod verdicts;
mod width;
mod workloads;

// The program's allocator, so that memory limits have the same meaning.
use holdfast_allocator as _;
