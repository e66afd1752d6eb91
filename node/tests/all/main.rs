//! Checks of the whole repository, and a cluster of three real nodes. They need nothing but Cargo and `quorate`.

mod architecture;
mod cargo;
mod dependencies;
mod layers;
mod three_nodes;
