//! Describes the servers of a directory for operators.

use quorate_app::DirectoryStatus;
use quorate_directory::{ControllerStatus, Health, Status};
use quorate_message::{Message, msg};
use quorate_outbound::with_next_attempt;

use super::NETLOGON;

pub(super) fn described(status: &Status) -> DirectoryStatus {
    let mut slow = Vec::new();
    let mut servers = |all: &[ControllerStatus], suffix: &str| {
        Vec::from_iter(all.iter().map(|one| {
            let name = format!("{}{suffix}", one.controller);
            if let Health::Slow(took) = one.health {
                slow.push((name.clone(), took.as_millis() as u64));
            }
            (name, !matches!(one.health, Health::Down { .. }), state(one))
        }))
    };
    let certificates = status
        .controllers
        .iter()
        .filter_map(|one| Some((one.controller.to_string(), one.certificate?)));
    let expiring = certificates.clone().filter(|(_, expiry)| expiry.is_near());
    DirectoryStatus {
        controllers: servers(&status.controllers, ""),
        netlogon: servers(&status.netlogon, &format!(" ({NETLOGON})")),
        referred: servers(&status.referred, " (referral)"),
        hosts: Vec::from_iter(status.controllers.iter().map(|it| it.controller.host.clone())),
        slow,
        missing_permission: status.missing_permission.clone(),
        warnings: expiring.map(|(name, expiry)| expiry.message(&name)).collect(),
        certificates: certificates
            .map(|(name, expiry)| (name, (expiry.at_ms(), expiry.overdue_ms())))
            .collect(),
    }
}

fn state(server: &ControllerStatus) -> Message {
    match &server.health {
        Health::Untried => msg::controller_untried(),
        Health::Up if server.is_active => msg::controller_in_use(),
        Health::Up => msg::controller_on_standby(),
        Health::Slow(took) => msg::controller_slow(took.as_millis()),
        Health::Down {
            reason,
            failures,
            again_in,
            ..
        } => {
            let problem = match failures {
                // Most of these failures have sent nothing, so their number would mislead.
                _ if reason.is_rejected_account() => reason.message(),
                1 => msg::controller_failed_once(reason.message()),
                _ => msg::controller_failed(failures, reason.message()),
            };
            with_next_attempt(problem, *again_in)
        }
    }
}
