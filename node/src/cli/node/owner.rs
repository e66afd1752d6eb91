//! Lets root run the commands that write a node's files, without leaving files that the node cannot read.

use std::os::unix::fs::MetadataExt;

use quorate_cli::exit::{Done, OrFail};
use rustix::{
    process::{Gid, Uid, geteuid},
    thread::{capabilities, set_capabilities, set_thread_res_gid, set_thread_res_uid},
};

use crate::config::Config;

/// From now on, what root creates belongs to the owner of the data directory. Root keeps its rights: it may have named
/// a backup or a key that only it can read.
///
/// Caveat: this holds for the calling thread, and for those that it starts later.
pub fn act_as_owner(config: &Config) -> Done {
    let directory = match config.node.data_dir.metadata() {
        Ok(directory) if geteuid().is_root() && directory.uid() != 0 => directory,
        _ => return Ok(()),
    };
    let change = || {
        let rights = capabilities(None)?;
        set_thread_res_gid(None, Gid::from_raw(directory.gid()), None)?;
        set_thread_res_uid(None, Uid::from_raw(directory.uid()), None)?;
        set_capabilities(None, rights)
    };
    change().or_fail("cannot act as the owner of the data directory")
}
