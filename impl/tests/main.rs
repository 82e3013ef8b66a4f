//! All tests of the package in one program, so that dependencies are linked only once.

mod dependencies;
mod documents;
mod formats;
mod guards;
mod kv;
mod libraries;
mod load;
mod native;
mod oracle;
mod processes;
mod resp;
mod simulation;
mod support;
mod traffic;
mod wire_vectors;
