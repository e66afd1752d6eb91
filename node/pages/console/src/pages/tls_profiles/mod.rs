//! TLS profiles.

use std::net::IpAddr;

use quorate_address::url::is_host_name;
use quorate_api::{CodedMessage, TlsProfile};
use quorate_core::{ConfiguredKind, State, TlsProfileId, limits::DEFAULT_CRL_REFRESH_S};
use quorate_message::Message;
use quorate_ui::protect::download;
use serde_json::Value;

use crate::objects::{Hooks, Kind, Titles, change, connections, unused};
use crate::prelude::*;

pub(super) static TLS_PROFILES: Kind<TlsProfile> = Kind {
    stored: ConfiguredKind::TlsProfile,
    titles: Titles {
        list: t("TLS profiles"),
        lead: t("A TLS profile contains the certificates for Wi-Fi, 802.1X and RadSec."),
        add: t("Add a TLS profile"),
        created: t("TLS profile created"),
        changed: t("TLS profile changed"),
        disabled: t("TLS profile disabled"),
        enabled: t("TLS profile enabled"),
        deleted: t("TLS profile deleted"),
    },
    columns: &[
        (t("Server name"), |_, profile| profile.server_name.text()),
        (t("Expires"), |_, profile| match profile.generated {
            true => t("Renewed automatically"),
            false => Text::Date(profile.expires_ms),
        }),
    ],
    fields,
    hooks: Hooks {
        routes: |routes| routes.page("/tls-profiles/{id}/ca.crt", Permission::ReadConfiguration, download_ca),
        request,
        overview: |visit, profile| {
            Box::pin(async {
                let places = [(t("Clients"), "/clients"), (t("RADIUS upstreams"), "/upstreams")];
                Ok(unused::notice::<TlsProfileId>(visit, &profile.id, &places)?.and(overview(profile)))
            })
        },
        ..Hooks::NONE
    },
};

fn fields(visit: &Visit, profile: Option<&TlsProfile>) -> Vec<Field> {
    let mut fields = vec![
        Field::line("name", t("Name")).required(),
        Field::line("server_name", t("Server name"))
            .example("radius.example.org")
            .default_text(
                t("{name}, or the name in an uploaded certificate").with("name", usual_server_name(&visit.state())),
            )
            .hint(t(
                "Users enter it as the domain. If you change it, every device must be set up again.",
            )),
    ];
    if profile.is_none_or(|it| it.generated) {
        let types = [("rsa", "RSA 2048".text()), ("ecdsa", "ECDSA P-256".text())];
        let hint = t("RSA works with more devices. ECDSA is faster.");
        fields.push(Field::choice("key_type", t("Key type"), types).hint(hint));
    }
    let hint = t("Some devices cannot resume TLS 1.3 sessions, so their users need a new code more often.");
    fields.push(Field::switch("tls13", t("Allow TLS 1.3 in EAP")).hint(hint));
    let upload = Field::folded(t("Certificate from another CA"), upload_fields());
    match profile {
        None => fields.push(upload.hint(t("Leave this empty to generate a CA and a certificate."))),
        Some(it) if !it.generated => fields.push(upload.hint(t("Leave the private key empty to keep it."))),
        Some(_) => {}
    }
    fields.push(Field::folded(
        t("Certificates of users and RadSec peers"),
        peer_fields(),
    ));
    fields
}

/// A name in the organisation's domain, if the cluster knows one.
pub(super) fn usual_server_name(state: &State) -> String {
    let of_console = state.console().hosts().map(str::to_owned);
    let of_portals = state.portals().map(|it| it.host().to_owned());
    let is_usable = |name: &String| name.contains('.') && is_host_name(name) && name.parse::<IpAddr>().is_err();
    let found = of_console.chain(of_portals).find(is_usable);
    found.unwrap_or_else(|| "radius.internal".to_owned())
}

fn upload_fields() -> Vec<Field> {
    vec![
        Field::area("certificate_pem", t("Certificate"))
            .not_copied()
            .example("-----BEGIN CERTIFICATE-----"),
        Field::area("key_pem", t("Private key")),
    ]
}

fn peer_fields() -> Vec<Field> {
    let user_fields = [
        ("upn", t("User principal name (UPN)")),
        ("email", t("Email address")),
        ("common_name", t("Common name (CN)")),
    ];
    vec![
        Field::area("peer_ca_pem", t("Trusted CAs"))
            .example("-----BEGIN CERTIFICATE-----")
            .if_empty(""),
        Field::area("crl_pem", t("Revocation lists"))
            .example("-----BEGIN X509 CRL-----")
            .hint(t(
                "Once you add a list, a certificate is rejected if its CA’s list is missing or has expired.",
            ))
            .if_empty(""),
        Field::urls("crl_urls", t("URLs of revocation lists"))
            .example("http://pki.example.org/users.crl")
            .hint(t(
                "One URL per line. Use a URL for lists that are too large for this form.",
            )),
        Field::number("crl_refresh_s", t("Seconds between downloads")).initially(DEFAULT_CRL_REFRESH_S),
        connections::proxy_field(),
        connections::proxy_password_field(),
        Field::choice("user_field", t("Field with the user name"), user_fields),
        Field::switch("require_sid", t("Require the user’s Active Directory SID")),
        Field::switch("rsa_pss", t("Ask for RSA-PSS signatures"))
            .initially(true)
            .hint(t("Turn this off if Windows computers with an older TPM cannot log in.")),
    ]
}

/// The form of a new profile always sends a key type, which applies only to generated certificates. Those need a name.
fn request(visit: &Visit, request: &mut Value) {
    if request.get("certificate_pem").or(request.get("key_pem")).is_some() {
        change::take(request, "key_type");
    } else if request["server_name"].is_null() && visit.path().starts_with("/tls-profiles/new") {
        request["server_name"] = usual_server_name(&visit.state()).into();
    }
}

pub(super) fn warnings(all: &[CodedMessage]) -> Html {
    let notice = |it: &CodedMessage| Notice::warning(t("Warning: {problem}").with("problem", Message::from(it)));
    Html::all(all.iter().map(notice))
}

fn overview(profile: &TlsProfile) -> Html {
    let mut devices = Card::new(t("Set up users’ devices"))
        .lead(t(
            "Install the CA certificate on each device, and enter this domain in its network settings.",
        ))
        .part(Shown::new(t("Domain"), &profile.server_name));
    if !profile.ca_pem.is_empty() {
        let link = Link::new(t("Download the CA certificate"), TLS_PROFILES.action(profile, "ca.crt"));
        devices = devices
            .action(link.class("button small"))
            .part(Shown::new(t("CA fingerprint (SHA-256)"), &profile.ca_fingerprint));
    }
    warnings(&profile.warnings).and(devices).and(expiries(profile))
}

fn expiries(profile: &TlsProfile) -> Card {
    let row = |kind: Text, name: &str, at_ms| [kind.html(), name.to_owned().html(), Text::Time(at_ms).html()];
    let own = match profile.generated {
        true => t("Certificate (renewed automatically)"),
        false => t("Certificate"),
    };
    let mut rows = vec![row(own, &profile.server_name, profile.expires_ms)];
    rows.extend(
        profile
            .peer_cas
            .iter()
            .map(|it| row(t("Trusted CA"), &it.subject, it.expires_ms)),
    );
    rows.extend(profile.crls.iter().map(|it| match it.delta {
        true => row(t("Delta revocation list"), &it.issuer, it.expires_ms),
        false => row(t("Revocation list"), &it.issuer, it.expires_ms),
    }));
    Card::new(t("Certificates")).part(Table::new([t("Kind"), t("Name"), t("Expires")], rows))
}

async fn download_ca(visit: Visit) -> Outcome {
    let profile = TLS_PROFILES.find(&visit).await?;
    // Windows and Android recognise this extension, but not `.pem`.
    let name = format!("{}-ca.crt", profile.server_name);
    Ok(download(&name, "application/x-pem-file", profile.ca_pem))
}
