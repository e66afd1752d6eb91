//! The dashboard, the cluster, outages, backups and alerts.
//!
//! They have a cluster of their own, because they need its history, its sites, and to know all its logins. Each part
//! leaves it a little worse off, so their order matters.

mod alerts;
mod authority;
mod company;
mod dashboard;
mod nodes;

use anyhow::{Context, Result, ensure};
use cluster_tests::{limits, wait};

use self::company::Company;
use crate::harness::{Browser, Stage, play, play_on_three_nodes};

#[test]
fn the_helpdesks_home() {
    play(dashboard::of_the_helpdesk);
}

#[test]
fn alerts_are_configured() {
    play_on_three_nodes(alerts::are_configured);
}

#[test]
fn alerts_on_home_follow_an_outage() {
    play_on_three_nodes(alerts::home_follows_an_outage);
}

#[test]
fn the_ca_is_rotated() {
    play(authority::is_rotated);
}

mod extended {
    use super::*;

    #[test]
    fn a_company_at_three_sites() {
        play(company);
    }
}

type Part = (&'static str, fn(&Browser, &mut Company) -> Result<()>);

fn company(stage: &mut Stage) -> Result<()> {
    let parts: [Part; 14] = [
        ("numbers", dashboard::each_number_is_its_list),
        ("outages", dashboard::outages_name_the_stranded),
        ("rise", dashboard::a_rise_names_the_change_before_it),
        ("risk", dashboard::ratings_are_their_lists),
        ("hand-over", nodes::a_follower_has_the_leader_hand_over),
        ("backup", nodes::a_downloaded_backup_is_whole),
        ("drain", nodes::a_node_is_drained_from_another_and_returns),
        ("roles", nodes::a_node_is_demoted_and_promoted_again),
        ("restart", nodes::a_restart_reads_the_configuration_again),
        (
            "chores",
            nodes::a_failed_backup_and_an_expired_certificate_need_a_person,
        ),
        ("dead node", nodes::a_dead_node_is_named_and_takes_the_green_mark),
        ("replacement", nodes::a_node_is_removed_and_another_joins),
        ("emails", alerts::administrators_are_listed_and_tested),
        ("connections", dashboard::what_fails_at_another_node_is_named),
    ];
    let mut company = Company::found()?;
    company.sign_in(stage)?;
    let mut failed = Vec::new();
    for (name, part) in parts {
        if let Err(error) = part(stage, &mut company) {
            failed.push(format!("{name}: {error:#}\n{:.1500}", stage.text()?));
        }
    }
    ensure!(failed.is_empty(), "{}", failed.join("\n\n"));
    Ok(())
}

/// For what a node learns in the background, on a page that does not update itself.
fn comes_to_show(browser: &Browser, path: &str, words: &str) -> Result<()> {
    wait::until_ok(words, limits::PAGE, || {
        browser.open(path)?;
        browser.text()?.contains(words).then_some(()).context("not on the page")
    })
}
