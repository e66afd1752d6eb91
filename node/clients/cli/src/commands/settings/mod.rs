//! `quorate settings`: what all nodes use unless their own files override it.

mod backup;
mod https;
#[cfg(test)]
mod tests;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{ChangeSites, ChangeWebPush, NodeSettings, WebPushSettings, endpoints};

use crate::{
    Context,
    api::{Api, Connection},
    exit::Done,
    options::{filled, given},
    output::{facts, joined_or, or_dash, remark, shown_or},
    pem_file::PemFile,
    terminal,
};

/// Show or change the settings that all nodes share
///
/// Without options, each subcommand shows the current settings. Changes need no restart. A node's configuration file
/// takes precedence.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate settings backup --every 6h --keep 28
  quorate settings https --certificate fullchain.pem --key key.pem
  quorate settings sites --prefer ankara --prefer izmir
  quorate settings sites --local-reads
  quorate settings compare")]
pub struct SettingsCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show or change the backup schedule
    Backup(backup::BackupOptions),
    /// Show or change the HTTPS names and certificate
    Https(https::HttpsOptions),
    /// Show or change the push services that nodes may contact
    WebPush(WebPushOptions),
    /// Show or change the sites whose nodes should lead, and local reads
    Sites {
        /// A preferred site; repeat for more, the best first, or "" for none
        #[arg(long, value_name = "SITE")]
        prefer: Vec<String>,
        /// Whether nodes check passes and access tokens without asking the leader
        #[arg(long, num_args = 0..=1, default_missing_value = "true")]
        local_reads: Option<bool>,
    },
    /// Show where nodes differ from each other and from the cluster's settings
    Compare,
}

#[derive(Debug, Args)]
struct WebPushOptions {
    /// `HOST` or `*.DOMAIN`; repeat for more, "" for none
    #[arg(long, value_name = "HOST")]
    service: Vec<String>,
    /// Email address at which the services can report problems; "" for none
    #[arg(long, value_name = "ADDRESS")]
    contact: Option<String>,
    #[command(flatten)]
    route: RouteOptions,
}

#[derive(Debug, Default, PartialEq, Args)]
struct RouteOptions {
    /// HTTP proxy through which nodes reach the server; "" for none
    #[arg(long, value_name = "[USER@]HOST:PORT")]
    proxy: Option<String>,
    /// File with the password of the proxy's user; - for standard input
    #[arg(long, value_name = "FILE")]
    proxy_password_file: Option<PathBuf>,
    /// File with the CAs that verify the server; "" for the system's
    #[arg(long, value_name = "FILE")]
    server_ca: Option<PemFile>,
}

impl SettingsCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let (api, format) = (self.at.api(context)?, context.format);
        let in_files = match self.action {
            Action::Backup(options) => {
                format.show(&options.apply(&api).await?, backup::text);
                "backup"
            }
            Action::Https(options) => {
                format.show(&options.apply(&api).await?, https::text);
                "https."
            }
            Action::WebPush(options) => {
                format.show(&options.apply(&api).await?, web_push);
                "web_push"
            }
            Action::Sites { prefer, local_reads } => {
                let preferred = given(prefer).map(filled);
                let change = ChangeSites { preferred, local_reads };
                let sites = match change == ChangeSites::default() {
                    true => api.ask(endpoints::SHOW_SITES, &[]).await?,
                    false => api.tell(endpoints::CHANGE_SITES, &[], &change).await?,
                };
                format.show(&sites, |it| {
                    facts(&[
                        ("preferred sites", joined_or(&it.preferred, "none")),
                        ("local reads", if it.local_reads { "on" } else { "off" }.to_owned()),
                    ])
                });
                "cluster.preferred_sites"
            }
            Action::Compare => {
                format.show(&api.ask(endpoints::COMPARE_NODE_SETTINGS, &[]).await?, comparison);
                return Ok(());
            }
        };
        remark_on_overrides(&api, in_files).await;
        Ok(())
    }
}

impl WebPushOptions {
    async fn apply(self, api: &Api) -> Done<WebPushSettings> {
        let change = ChangeWebPush {
            services: given(self.service).map(filled),
            contact: self.contact,
            ca_pem: self.route.ca_pem()?,
            proxy: self.route.proxy,
            proxy_password: terminal::secret_in(self.route.proxy_password_file.as_deref(), "password")?,
        };
        match change == ChangeWebPush::default() {
            true => api.ask(endpoints::SHOW_WEB_PUSH, &[]).await,
            false => api.tell(endpoints::CHANGE_WEB_PUSH, &[], &change).await,
        }
    }
}

impl RouteOptions {
    fn ca_pem(&self) -> Done<Option<String>> {
        self.server_ca.as_ref().map(PemFile::certificates_or_none).transpose()
    }
}

/// The command has succeeded by now, so a failure to compare is ignored.
async fn remark_on_overrides(api: &Api, prefix: &str) {
    let Ok(compared) = api.ask(endpoints::COMPARE_NODE_SETTINGS, &[]).await else {
        return;
    };
    for setting in compared.settings.iter().filter(|it| it.name.starts_with(prefix)) {
        for value in &setting.values {
            let (name, nodes) = (&setting.name, value.nodes.join(", "));
            remark(format!("The configuration file overrides {name} on {nodes}."));
        }
    }
}

fn route_facts(proxy: Option<&str>, ca_pem: Option<&str>) -> [(&'static str, String); 2] {
    [
        ("proxy", shown_or(proxy, "none")),
        ("trusted CAs", shown_or(ca_pem.and(Some("custom")), "the system's")),
    ]
}

fn web_push(push: &WebPushSettings) -> String {
    let own = [
        ("services", joined_or(&push.services, "none")),
        ("contact", shown_or(push.contact.as_ref(), "none")),
    ];
    facts(&[own, route_facts(push.proxy.as_deref(), push.ca_pem.as_deref())].concat())
}

fn comparison(compared: &NodeSettings) -> String {
    let mut parts = Vec::new();
    for setting in compared.settings.iter().filter(|setting| setting.differs) {
        let cluster = setting.cluster.iter().map(|value| ("(cluster)", or_dash(value)));
        let nodes = setting
            .values
            .iter()
            .flat_map(|it| it.nodes.iter().map(|node| (node.as_str(), it.value.clone())));
        parts.push(format!(
            "{} differs:\n{}",
            setting.name,
            facts(&Vec::from_iter(cluster.chain(nodes)))
        ));
    }
    if !compared.unknown.is_empty() {
        parts.push(format!(
            "Unknown (no answer, or an earlier release): {}",
            compared.unknown.join(", ")
        ));
    }
    match parts.is_empty() {
        true => "All nodes use the same settings.".to_owned(),
        false => parts.join("\n\n"),
    }
}
