//! Upstream RADIUS servers.

use quorate_api::Upstream;
use quorate_core::{ConfiguredKind, UpstreamId, UpstreamSettings};

use crate::objects::{Hooks, Kind, Titles, change, unused};
use crate::prelude::*;

pub(super) static UPSTREAMS: Kind<Upstream> = Kind {
    stored: ConfiguredKind::Upstream,
    titles: Titles {
        list: t("RADIUS upstreams"),
        lead: t("Other RADIUS servers can check passwords or receive proxied requests. Select them in a client."),
        add: t("Add an upstream"),
        created: t("Upstream created"),
        changed: t("Upstream changed"),
        disabled: t("Upstream disabled"),
        enabled: t("Upstream enabled"),
        deleted: t("Upstream deleted"),
    },
    columns: &[
        (t("Servers"), |_, upstream| upstream.servers.join(", ").text()),
        (t("Realms"), |_, upstream| upstream.realms.join(", ").text()),
    ],
    fields,
    hooks: Hooks {
        overview: |visit, upstream| {
            Box::pin(async { unused::notice::<UpstreamId>(visit, &upstream.id, &[(t("Clients"), "/clients")]) })
        },
        ..Hooks::NONE
    },
};

fn fields(visit: &Visit, upstream: Option<&Upstream>) -> Vec<Field> {
    let default = UpstreamSettings::default();
    let secret = Field::secret("secret", t("Shared secret"));
    vec![
        Field::line("name", t("Name")).required(),
        Field::entries("servers", t("Servers"))
            .required()
            .example("nps1.example.org:1812")
            .hint(t("One per line, in failover order.")),
        match upstream {
            Some(_) => secret.hint(change::kept_secret()),
            None => secret,
        },
        Field::duration("timeout_ms", t("Timeout for each server")).initially(default.timeout_ms),
        Field::switch(
            "require_message_authenticator",
            t("Drop replies without a Message-Authenticator"),
        )
        .initially(default.require_message_authenticator),
        Field::switch("check_super_admins", t("Also check super admins")).hint(t(
            "Only a super admin can turn this on, or change the servers while it is on.",
        )),
        Field::group("RadSec".text(), radsec_fields(visit)),
        Field::group(t("Proxied requests"), proxy_fields()),
    ]
}

fn radsec_fields(visit: &Visit) -> Vec<Field> {
    let state = visit.state();
    let profiles = state.tls_profiles().map(|it| (&*it.name, it.name.text()));
    vec![
        Field::choice("radsec_profile", t("TLS profile"), profiles)
            .or_none(t("None (UDP with a shared secret)"))
            .if_empty(""),
        Field::line("radsec_name", t("Name in the servers’ certificates"))
            .hint(t("Leave empty to use their host names."))
            .if_empty(""),
    ]
}

fn proxy_fields() -> Vec<Field> {
    vec![
        Field::entries("realms", t("Realms")).example("example.net").hint(t(
            "Use *.example.net for subdomains, or * for every realm that is not local.",
        )),
        Field::switch("strip_realm", t("Remove the realm from the user name")),
        Field::entries("allowed_attributes", t("Reply attributes that the servers may set")).example("Filter-Id"),
    ]
}
