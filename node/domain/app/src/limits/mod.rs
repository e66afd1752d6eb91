//! All limits of this crate, each with its reason, in one file for each subject.

mod addresses;
mod administration;
mod certificates;
mod clients;
mod cluster;
mod detours;
mod directories;
mod isolation;
mod logins;
mod messages;
mod passwords;
mod reports;
mod sessions;
mod tokens;

pub use addresses::*;
pub use administration::*;
pub use certificates::*;
pub use clients::*;
pub use cluster::*;
pub use detours::*;
pub use directories::*;
pub use isolation::*;
pub use logins::*;
pub use messages::*;
pub use passwords::*;
pub use reports::*;
pub use sessions::*;
pub use tokens::*;
