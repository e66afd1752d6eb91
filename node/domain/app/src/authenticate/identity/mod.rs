//! Whose login it is: names, and the directory entry behind them.

pub(super) mod account;
pub(super) mod entry_name;
pub(super) mod lookup;
pub(super) mod named_user;
pub(super) mod outer_name;
pub(super) mod realms;
pub(super) mod search_names;
