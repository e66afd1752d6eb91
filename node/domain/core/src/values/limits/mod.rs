//! All limits of the core, each with its reason, in one file for each subject.

mod approvals;
mod audit;
mod certificates;
mod clients;
mod identity_provider;
mod isolation;
mod logins;
mod messages;
mod network_sessions;
mod passwords;
mod risk;
mod rules;
mod sessions;
mod settings;
mod state;
mod tokens;
mod units;
mod users;

pub use approvals::*;
pub use audit::*;
pub use certificates::*;
pub use clients::*;
pub use identity_provider::*;
pub use isolation::*;
pub use logins::*;
pub use messages::*;
pub use network_sessions::*;
pub use passwords::*;
pub use risk::*;
pub use rules::*;
pub use sessions::*;
pub use settings::*;
pub use state::*;
pub use tokens::*;
pub use units::*;
pub use users::*;
