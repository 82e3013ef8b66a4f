//! What `check ask` and `check reenact` know about database products. A user's own protocol does
//! not compile this package.
//!
//! [`products`] translates a product's settings to those of a protocol. [`ask`] combines the user's
//! files and flags into a question about that protocol, and finds what they leave open. [`servers`]
//! repeats a counterexample on real servers.

mod alike;
pub mod ask;
pub mod products;
pub mod servers;

pub use alike::scenarios_like;
