//! A seeded administrator reorganises a real directory, and Quorate is compared with a model of the guide's page on
//! renames.
//!
//! Each round configures names for one group and one user (`reference`), applies a few `actions` to the entries that
//! they concern (`tree`), and confirms what was reported. Every user logs in at every client before and after each
//! synchronisation (`site`). Every run has each action once, and `QUORATE_SEED=7` tries another seed.

mod actions;
mod reference;
mod site;
mod tree;

use anyhow::{Context, Result};
use cluster_tests::{Cluster, dice::Dice};
use serde_json::{Value, json};

use self::actions::Action;
use self::site::Site;
use self::tree::{Kind, Tree};

pub use self::tree::Schema;

/// With this seed, groups are swapped, recreated and renamed while they still have their configured names.
const SEED: u64 = 553;

/// Enough for changes to build on each other. After more, few names would still match anything.
const ACTIONS_PER_ROUND: usize = 3;

/// What differs between kinds of directory. Quorate knows each as `office`.
pub trait Server {
    /// Whether the permission that is withdrawn is the one to read the unique IDs of groups.
    const HIDES_GROUP_IDS: bool;

    fn apply(&self, ldif: &str) -> Result<()>;

    /// Withdraws a permission from the service account, runs `meanwhile`, which synchronises, and grants it again.
    fn without_permission(&self, scene: &Scene<'_>, meanwhile: impl FnOnce() -> Result<()>) -> Result<()>;
}

/// The cluster, and the present distinguished names of the base and of all groups.
pub struct Scene<'a> {
    pub cluster: &'a Cluster,
    pub base: String,
    pub groups: Vec<String>,
}

/// `settings` say how Quorate connects to the server. An error lists the steps that led to it.
pub fn run(cluster: &Cluster, server: &impl Server, schema: Schema, mut settings: Value) -> Result<()> {
    let seed = std::env::var("QUORATE_SEED").map_or(Ok(SEED), |seed| seed.parse::<u64>())?;
    let (mut dice, mut tree) = (Dice::new(seed), Tree::new(schema));
    server.apply(&tree.take_ldif())?;
    settings["base"] = json!(tree.dn(Tree::BASE));
    settings["groups"] = json!({"base": tree.dn(Tree::GROUP_BASE)});
    settings["sync_every_s"] = json!(0);
    let mut site = Site::connect(cluster, tree, &settings)?;
    for (number, actions) in Action::shuffled(&mut dice).chunks(ACTIONS_PER_ROUND).enumerate() {
        let result = round(&mut site, server, number, actions, &mut dice);
        result.with_context(|| format!("QUORATE_SEED={seed} fails after:\n{}", site.tree.steps.join("\n")))?;
    }
    Ok(())
}

fn round(site: &mut Site<'_>, server: &impl Server, number: usize, actions: &[Action], dice: &mut Dice) -> Result<()> {
    let [group, user] = [Kind::Group, Kind::User].map(|kind| *dice.pick(&site.tree.all(kind)));
    site.configure(number, group, user)?;
    for action in actions {
        site.tree.steps.push(format!("{action:?}"));
        if *action == Action::WithdrawPermission {
            withdraw_permission(site, server)?;
        }
        action.apply(&mut site.tree, &site.references, dice);
        server.apply(&site.tree.take_ldif())?;
        for reference in &mut site.references {
            reference.observe(&site.tree);
        }
        site.check_around_synchronisation()?;
        site.relink()?;
    }
    site.confirm()?;
    site.clear()
}

fn withdraw_permission<S: Server>(site: &mut Site<'_>, server: &S) -> Result<()> {
    let scene = Scene {
        cluster: site.cluster,
        base: site.tree.dn(Tree::BASE),
        groups: Vec::from_iter(site.tree.all(Kind::Group).into_iter().map(|id| site.tree.dn(id))),
    };
    site.tree.hides_group_ids = S::HIDES_GROUP_IDS;
    server.without_permission(&scene, || site.check_around_synchronisation())?;
    site.tree.hides_group_ids = false;
    site.tree.steps.push("Grant the permission again".to_owned());
    Ok(())
}
