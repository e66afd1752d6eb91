//! The headings under which `quorate --help` lists the commands. clap itself can list them only under one.

use clap::Command;
use quorate_cli::wrap::{prose, width_of};

/// The help is never wider than this.
pub const WIDTH: usize = 100;

/// Every command that the help shows, in the order of a new cluster's life.
pub const HEADINGS: [(&str, &[&str]); 10] = [
    ("Get started", &["demo", "init", "join", "run", "status", "console"]),
    (
        "Users and tokens",
        &[
            "user",
            "group",
            "token",
            "invitation",
            "rollout",
            "import",
            "directory",
            "scope",
            "role-mapping",
        ],
    ),
    (
        "Clients",
        &[
            "client",
            "reply",
            "tls-profile",
            "upstream",
            "radius-session",
            "machine",
            "signing-key",
        ],
    ),
    (
        "Login requirements",
        &[
            "application",
            "rule",
            "policy",
            "role",
            "risk-policy",
            "address-source",
            "attestation-source",
        ],
    ),
    (
        "Portals and messages",
        &["portal", "reset-profile", "geo-profile", "captcha", "gateway", "text"],
    ),
    (
        "Configuration and automation",
        &["config", "settings", "pending", "api-token", "oauth-client"],
    ),
    (
        "Audit and alerts",
        &[
            "audit",
            "statistics",
            "alert-rule",
            "alert-receiver",
            "syslog-server",
            "syslog-profile",
        ],
    ),
    (
        "Cluster maintenance",
        &[
            "join-token",
            "drain",
            "hand-over",
            "isolation",
            "restart-turn",
            "upgrade",
            "leave",
            "remove",
            "promote",
            "demote",
            "authority",
            "certificate",
        ],
    ),
    ("Keys and backups", &["key", "unseal", "backup", "restore", "recover"]),
    (
        "Troubleshooting and tools",
        &[
            "doctor",
            "radius",
            "phone",
            "code",
            "support-bundle",
            "completions",
            "exit-codes",
        ],
    ),
];

/// Makes the help of the top-level command list its subcommands under [`HEADINGS`].
pub fn group(command: Command) -> Command {
    let (header, literal) = (command.get_styles().get_header(), command.get_styles().get_literal());
    let names = HEADINGS.iter().flat_map(|(_, names)| names.iter());
    let column = names.map(|name| name.len()).max().unwrap_or(0) + 2;
    let width = width_of(std::io::stdout()).min(WIDTH);
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in HEADINGS {
        template += &format!("\n{header}{heading}:{header:#}\n");
        for name in names {
            let about = command.find_subcommand(name).and_then(Command::get_about);
            let about = about.map(ToString::to_string).unwrap_or_default();
            let line = prose(&format!("  {name:column$}{about}"), width, column);
            template += &line.replacen(name, &format!("{literal}{name}{literal:#}"), 1);
            template.push('\n');
        }
    }
    template += &format!("\n{header}Options:{header:#}\n{{options}}{{after-help}}");
    command.help_template(template)
}
