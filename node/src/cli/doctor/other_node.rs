//! Whether other commands talk to another node than the one that is examined.
//!
//! Most checks compare the machine and the node with the configuration file, so only that file selects the node.

use std::{env, path::Path};

use super::checks;
use super::finding::{Finding, warning};

/// A warning if the environment selects another node than the one at this socket.
pub fn check(examined: &Path) -> Option<Finding> {
    let resolved = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let (variable, selected) = ["QUORATE_SERVER", "QUORATE_SOCKET"]
        .into_iter()
        .find_map(|name| Some((name, env::var_os(name).filter(|value| !value.is_empty())?)))?;
    if resolved(Path::new(&selected)) == resolved(examined) {
        return None;
    }
    let (examined, selected) = (examined.display(), selected.to_string_lossy());
    Some(warning(
        checks::NODE,
        format!("examined the node at {examined}, but {variable} is {selected}"),
        "to examine another node, run on its machine: quorate doctor --config FILE",
    ))
}
