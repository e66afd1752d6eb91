//! Drives Chromium as a person would: by the labels that a page shows.
//!
//! Caveats: the browser accepts any certificate, and resolves only `localhost` and the names below it. Cookies do not
//! depend on the port, so all nodes share them, as they do behind a balancer.

mod actions;
mod browser;
mod http;
mod inspect;
mod phone;
pub mod servers;
mod stage;
mod webdriver;

pub use self::{
    actions::{ENTER, TAB},
    browser::Browser,
    phone::Phone,
    stage::{Stage, outcome, play, play_on_three_nodes, usual_nodes},
};
