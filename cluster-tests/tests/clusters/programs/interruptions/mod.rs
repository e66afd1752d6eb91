//! Enrolment, a password reset and the move to a new phone, interrupted at every page. The user can always finish, or
//! is told to ask the helpdesk for a new invitation.
//!
//! An undisturbed user counts the pages of each job. Then every page gets every interruption, each with its own user.
//! The seed chooses the nodes and a second interruption; `QUORATE_SEED=7` tries another.

mod page;
mod user;

use std::time::Duration;

use anyhow::{Result, bail, ensure};
use cluster_tests::{Environment, Node, dice::Dice, faketime::Clocks, with_cluster_on};
use quorate_gateways::mail_server;

use self::user::{HOST, Job, Site, User, browser_at};

const SEED: u64 = 1;
const HOUR_S: u64 = 3_600;

/// More pages than these mean that the user is going round in circles.
const PAGES_MAX: usize = 15;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Interruption {
    OtherBrowser(Resume),
    AnHourLater(Resume),
    OtherNode,
    /// An administrator signs the user out, which ends the invitation.
    Revoked,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Resume {
    /// With the page that is still open.
    Continue,
    /// At the address of that page.
    Reload,
    StartAgain,
}

const AT_ONCE: [Interruption; 3] = [
    Interruption::OtherBrowser(Resume::Reload),
    Interruption::OtherBrowser(Resume::StartAgain),
    Interruption::OtherNode,
];

const LATER: [Interruption; 3] = [
    Interruption::AnHourLater(Resume::Continue),
    Interruption::AnHourLater(Resume::Reload),
    Interruption::AnHourLater(Resume::StartAgain),
];

#[test]
fn a_user_who_is_interrupted_at_any_page_can_finish_or_is_told_what_to_do() {
    let seed = std::env::var("QUORATE_SEED").map_or(SEED, |seed| seed.parse().expect("a number"));
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 3, |cluster| {
        let (mail, node, dice) = (mail_server(&[], None), &cluster.nodes[0], &mut Dice::new(seed));
        node.api().add_mail_gateway(mail.port("port"))?;
        node.cli(&format!("portal create register --url https://{HOST}"))?;
        node.cli("reset-profile create everyone --per-address 1000")?;
        // The wide window gives each user enough codes without waiting.
        node.cli("policy change --password-enrolment false --totp-window 10")?;
        cluster.converged()?;
        let mut site = Site {
            cluster,
            mail,
            ahead_s: 0,
        };

        let (mut waiting, mut failures, mut numbers) = (Vec::new(), Vec::new(), 1..);
        let mut new_user = |job| User::start(&site, format!("user{}", numbers.next().unwrap_or(0)), job);
        for job in [Job::Enrol, Job::EnrolFromVpn, Job::Reset, Job::NewPhone] {
            let mut undisturbed = new_user(job)?;
            if let Err(error) = finish(&site, &mut undisturbed) {
                failures.push(report(&undisturbed, &error));
                continue;
            }
            let revoked = job.is_enrolment().then_some(Interruption::Revoked);
            for page in 0..undisturbed.seen.len() - 1 {
                for interruption in AT_ONCE.into_iter().chain(LATER).chain(revoked) {
                    let mut user = new_user(job)?;
                    (0..page).try_for_each(|_| user.act(&site))?;
                    if LATER.contains(&interruption) {
                        waiting.push((user, interruption));
                    } else if let Err(error) = resume(&site, &mut user, interruption, dice) {
                        failures.push(report(&user, &error));
                    }
                }
            }
        }
        pass_an_hour(&mut site)?;
        for (mut user, interruption) in waiting {
            if let Err(error) = resume(&site, &mut user, interruption, dice) {
                failures.push(report(&user, &error));
            }
        }
        ensure!(failures.is_empty(), "seed {seed}:\n{}", failures.join("\n"));
        Ok(())
    });
}

fn report(user: &User, error: &anyhow::Error) -> String {
    format!("{:?}: {error:#}\n  {}", user.job, user.seen.join("\n  "))
}

fn resume(site: &Site<'_>, user: &mut User, interruption: Interruption, dice: &mut Dice) -> Result<()> {
    interrupt(site, user, interruption, dice)?;
    if interruption == Interruption::Revoked {
        return reach_referral(site, user);
    }
    for _ in 0..dice.of(0..3) {
        act(site, user)?;
    }
    if !user.is_done() && dice.once_in(2) {
        let again = *dice.pick(&AT_ONCE);
        interrupt(site, user, again, dice)?;
    }
    finish(site, user)
}

fn interrupt(site: &Site<'_>, user: &mut User, interruption: Interruption, dice: &mut Dice) -> Result<()> {
    user.seen.push(format!("-- {interruption:?}"));
    let (nodes, address) = (&site.cluster.nodes, user.browser.address.clone());
    let resume = match interruption {
        Interruption::OtherBrowser(resume) => {
            user.browser = browser_at(dice.pick(&nodes[..]));
            resume
        }
        Interruption::AnHourLater(resume) => resume,
        Interruption::OtherNode => {
            let others = Vec::from_iter(nodes.iter().filter(|node| node.https != user.browser.nodes[0]));
            user.browser.nodes = vec![dice.pick(&others).https];
            *dice.pick(&[Resume::Continue, Resume::Reload])
        }
        Interruption::Revoked => {
            nodes[0].cli(&format!("user sign-out {}", user.name))?;
            Resume::Continue
        }
    };
    match resume {
        Resume::Continue => Ok(()),
        Resume::Reload => user.open(&address),
        Resume::StartAgain => user.open(&user.entry.clone()),
    }
}

/// One more page, unless the job is done. The user makes no mistakes, so no page may report one.
fn act(site: &Site<'_>, user: &mut User) -> Result<()> {
    let is_refused = page::shows_error(&user.page) || user.sees("no longer works");
    ensure!(!is_refused, "the user was turned away");
    if user.is_done() { Ok(()) } else { user.act(site) }
}

fn finish(site: &Site<'_>, user: &mut User) -> Result<()> {
    (0..PAGES_MAX).try_for_each(|_| act(site, user))?;
    ensure!(user.is_done(), "the pages go round in circles");
    user.check_result(site)
}

/// Follows the pages until one says that a new invitation is needed. None of them may ask for the void code.
fn reach_referral(site: &Site<'_>, user: &mut User) -> Result<()> {
    for _ in 0..PAGES_MAX {
        user.act(site)?;
        ensure!(!user.is_done(), "a revoked invitation has led to a factor");
        ensure!(!user.sees("registration code"), "the void code is asked for");
        if user.sees("ask your helpdesk for a new") {
            return Ok(());
        }
    }
    bail!("the user is not told what to do")
}

/// The nodes restart, so that their clocks never disagree.
fn pass_an_hour(site: &mut Site<'_>) -> Result<()> {
    site.cluster.nodes.iter_mut().try_for_each(Node::kill)?;
    for node in &mut site.cluster.nodes {
        node.clock()?.ahead(Duration::from_secs(HOUR_S))?;
        node.start()?;
    }
    site.ahead_s = HOUR_S;
    site.cluster.nodes.iter().try_for_each(Node::ready)?;
    site.cluster.converged()
}
