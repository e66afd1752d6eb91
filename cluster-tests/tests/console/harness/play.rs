//! Plays scenarios one after the other, on a stage that they share.

use std::{
    env,
    panic::{self, AssertUnwindSafe},
    time::Instant,
};

use anyhow::{Result, anyhow};

use super::Stage;

pub type Scenario<S = Stage> = (&'static str, fn(&mut S) -> Result<()>);

/// A [`Stage`], perhaps with further servers around it.
pub trait Venue: Sized {
    fn set_up() -> Result<Self>;
    /// Undoes what the scenario before has done to browser and servers.
    fn clear(&mut self) -> Result<()>;
    fn stage(&mut self) -> &mut Stage;
}

/// Plays the selected scenarios, and goes on after one that fails.
///
/// # Panics
/// At the end, if any has failed.
pub fn play<V: Venue>(subjects: &[&[Scenario<V>]]) {
    let wanted = env::var("QUORATE_SCENARIO").unwrap_or_default();
    let mut scenarios = subjects.concat();
    scenarios.retain(|(name, _)| wanted.split(',').any(|part| name.contains(part)));
    assert!(!scenarios.is_empty(), "no scenario is named like {wanted:?}");
    let mut venue = V::set_up().expect("a cluster and a browser");
    let mut failed = Vec::new();
    for (name, scenario) in scenarios {
        let begun = Instant::now();
        venue.clear().expect("the cluster and the browser still work");
        let result = panic::catch_unwind(AssertUnwindSafe(|| scenario(&mut venue)))
            .unwrap_or_else(|_| Err(anyhow!("it panicked")))
            .and_then(|()| venue.stage().finish());
        let verdict = if result.is_ok() { "ok" } else { "FAILED" };
        eprintln!("{verdict:6} {:5.1} s  {name}", begun.elapsed().as_secs_f64());
        if let Err(error) = result {
            eprintln!("{error:#}");
            venue.stage().explain(name).unwrap_or_else(|more| eprintln!("{more:#}"));
            failed.push(name);
        }
    }
    if !failed.is_empty() {
        venue.stage().cluster.explain();
        panic!("these scenarios failed: {failed:#?}");
    }
}
