//! Carries out what the setup's pages order, with the code of `init`, `join` and `restore`.

use quorate_backup::format::BackupError;
use quorate_console::setup::{Cause, Founded, NotFounded, Order};
use quorate_core::restore::LaterAudit;
use quorate_member::keys;
use quorate_raft::join::JoinError;
use quorate_seal::KeyRing;

use crate::boot::init::{Seed, init_from};
use crate::boot::{self, BootError, CaChoice, JoinOptions, RestoreOrder};
use crate::config::Config;

pub async fn carry_out(config: &Config, seed: &Seed, order: Order) -> Result<Founded, NotFounded> {
    match order {
        // It may be the key of a working cluster, whose disk is not mounted. The code must not lead to that key.
        Order::New if keys::is_supplied(&config.key) => {
            Err(because(Cause::KeyInPlace, &config.node.data_dir.display()))
        }
        Order::New => {
            init_from(config, seed).await?;
            Ok(Founded::New)
        }
        Order::Join { address, token } => {
            let mut progress = |sentence: &str| tracing::info!("{sentence}");
            boot::join(config, &address, &token, JoinOptions::default(), &mut progress).await?;
            Ok(Founded::Joined)
        }
        Order::Restore { backup, key } => restore(config, &backup, key.as_deref().map(String::as_str)),
    }
}

fn restore(config: &Config, backup: &[u8], key: Option<&str>) -> Result<Founded, NotFounded> {
    let keys = match key {
        Some(text) => KeyRing::from_text(text).map_err(|error| because(Cause::Key, &error))?,
        None => keys::load(&config.key, &config.node.data_dir).map_err(|error| because(Cause::Key, &error))?,
    };
    let (about, state) = quorate_backup::format::read(&keys, backup).map_err(|error| match error {
        BackupError::MissingKey { .. } | BackupError::WrongKey => because(Cause::Key, &error),
        _ => because(Cause::Backup, &error),
    })?;
    let backup_ms = about.at_ms;
    let isolated_nodes = state.nodes_that_may_isolate(None).into_keys().collect();
    let order = RestoreOrder {
        ca: CaChoice::for_backup(&state, &keys),
        state,
        keys: &keys,
        since: &LaterAudit::default(),
    };
    let restored = Box::new(boot::restore(config, &about, order)?.restored);
    Ok(Founded::Restored {
        backup_ms,
        restored,
        isolated_nodes,
    })
}

fn because(cause: Cause, detail: &impl ToString) -> NotFounded {
    NotFounded {
        cause,
        detail: detail.to_string(),
    }
}

impl From<BootError> for NotFounded {
    fn from(error: BootError) -> Self {
        let cause = match error {
            BootError::Token(_) => Cause::TokenDamaged,
            BootError::Join(JoinError::Unreachable { .. }) => Cause::Unreachable,
            BootError::Join(
                JoinError::Expired | JoinError::WrongCluster { .. } | JoinError::Refused(_) | JoinError::Protocol(_),
            ) => Cause::TokenRefused,
            _ => Cause::Machine,
        };
        because(cause, &error)
    }
}
