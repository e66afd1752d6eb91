//! The login page of web applications.

mod answers;
mod conversations;
mod isolated;
mod large_requests;
mod nodes;
mod proxies;
mod retries;
mod sso;
mod wanted_pages;
pub mod wiki;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use self::wiki::Proxy;
use super::{play, play_on_three_nodes};
use crate::harness::Browser;

#[test]
fn password_and_code_in_ten_tabs() {
    play_on_three_nodes(conversations::ten_tabs);
}

#[test]
fn a_due_password_and_a_first_token() {
    play_on_three_nodes(conversations::newcomer);
}

#[test]
fn a_choice_a_sent_code_and_the_phone() {
    play_on_three_nodes(conversations::choice);
}

#[test]
fn a_mail_link_then_an_approval() {
    play_on_three_nodes(conversations::answered_elsewhere);
}

#[test]
fn a_mail_link_for_a_long_page() {
    play(wanted_pages::mail_link);
}

#[test]
fn a_wrong_code_after_a_push_request() {
    play_on_three_nodes(retries::after_push);
}

#[test]
fn a_wrong_code_after_a_qr_code_without_scripts() {
    play(retries::after_scan);
}

#[test]
fn a_wrong_code_after_an_email_link() {
    play(retries::after_link);
}

#[test]
fn a_wrong_code_before_the_password() {
    play(retries::before_password);
}

#[test]
fn a_passkey() {
    play_on_three_nodes(conversations::passkey);
}

#[test]
fn a_passkey_after_a_code() {
    play_on_three_nodes(conversations::passkey_after_code);
}

#[test]
fn an_answer_is_signed_bound_and_redeemed_once() {
    play_on_three_nodes(answers::once);
}

#[test]
fn bad_links_and_lost_access() {
    play_on_three_nodes(answers::refusals);
}

#[test]
fn set_up_in_the_console() {
    play(answers::console);
}

#[test]
fn an_address_counts_once_it_is_confirmed() {
    play(proxies::own_address);
}

#[test]
fn single_sign_on_while_a_node_dies() {
    play_on_three_nodes(sso::only_what_is_missing);
}

#[test]
fn single_sign_on_sessions_are_listed_and_ended() {
    play(sso::sessions);
}

#[test]
fn behind_nginx() {
    play_on_three_nodes(|portal| proxies::guards(portal, Proxy::Nginx, "nginx"));
}

mod extended {
    use super::*;

    #[test]
    fn behind_traefik() {
        play_on_three_nodes(|portal| proxies::guards(portal, Proxy::Traefik, "traefik"));
    }

    #[test]
    fn behind_caddy() {
        play_on_three_nodes(|portal| proxies::guards(portal, Proxy::Caddy, "caddy"));
    }

    #[test]
    fn behind_haproxy() {
        play_on_three_nodes(|portal| proxies::guards(portal, Proxy::Haproxy, "haproxy"));
    }
}

fn only_a_password() -> Value {
    json!({"factors": [["password"]]})
}

/// Waits until the application shows that it has this user.
fn arrives(browser: &Browser, user: &str) -> Result<()> {
    browser.see(&format!("[remote-user: {user}]"))
}

/// Where the login page sends a browser that is signed in.
fn way_back(browser: &Browser, login: &str) -> Result<String> {
    let page = browser.get(login)?;
    let url = page.header("refresh").and_then(|value| value.strip_prefix("0; url="));
    Ok(url.with_context(|| format!("no answer: {page:?}"))?.to_owned())
}
