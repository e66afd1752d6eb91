//! Portals and their profiles, as administrators see them. What users see is in the crate `quorate-portal`.

pub(super) mod geo;
pub(super) mod syslog;

use quorate_api::Portal;
use quorate_app::AuditFilter;
use quorate_core::{CodeKind, ConfiguredKind, Level, PortalSettings, limits::DEFAULT_SSO_IDLE_MS};
use quorate_ui::words;
use serde_json::{Value, json};

use crate::limits;
use crate::objects::{Hooks, Kind, Titles, names};
use crate::pages::audit::{self, Events};
use crate::pages::policy;
use crate::portal_address;
use crate::prelude::*;

pub(super) static PORTALS: Kind<Portal> = Kind {
    stored: ConfiguredKind::Portal,
    titles: Titles {
        list: t("Portals"),
        lead: t("A portal is the public site where users enrol and manage their own sign-in methods."),
        add: t("Add a portal"),
        created: t("Portal created"),
        changed: t("Portal changed"),
        disabled: t("Portal disabled"),
        enabled: t("Portal enabled"),
        deleted: t("Portal deleted"),
    },
    columns: &[(t("Address"), |_, portal| portal.url.text())],
    fields,
    hooks: Hooks {
        request: |visit, request| {
            // The form of an existing portal shows its address without the standard port.
            if visit.path().starts_with("/portals/new") {
                request["url"] = portal_address::completed(visit, visit.form.get("url")).into();
            }
        },
        question: |visit, portal, request| Box::pin(question(visit, portal, request)),
        overview: |visit, object| Box::pin(overview(visit, object)),
        ..Hooks::NONE
    },
};

async fn question(visit: &Visit, portal: Option<&Portal>, request: Value) -> Result<Option<Html>, Refused> {
    let url = quorate_address::url::origin(request["url"].as_str().unwrap_or_default());
    Ok(match portal.is_none_or(|portal| portal.url != url) {
        true => portal_address::question(visit, &url).await,
        false => None,
    })
}

fn fields(visit: &Visit, portal: Option<&Portal>) -> Vec<Field> {
    let state = visit.state();
    let kinds = |name, label, all: &[CodeKind]| {
        let all = all.iter().map(|kind| (kind.into_str(), words::kind(*kind)));
        Field::choices(name, label, all).if_empty(json!([]))
    };
    let profile = |name, label, all: Vec<_>| Field::choice(name, label, all).or_none("–".text()).if_empty("");
    let geo = state.geo_profiles().map(|one| (one.id.to_string(), one.name.text()));
    let syslog = state.syslog_profiles().map(|one| (one.id.to_string(), one.name.text()));
    let mut application = Field::choice("application", t("Registration application"), names::applications(visit));
    if portal.is_none() {
        application = application.or_none(t("New application, at least as strict as existing portals"));
    }
    let entry = vec![
        application
            .without_default()
            .hint(t("Users who already have a factor must also prove that factor.")),
        profile("geo_profile", t("Geographic profile"), geo.collect()),
        profile("syslog_profile", t("Syslog profile"), syslog.collect()),
        super::captchas::field(visit),
    ];
    let (methods, addresses) = (PortalSettings::METHODS, PortalSettings::ADDRESSES);
    let own = vec![
        kinds("methods", t("Methods that users can enrol"), methods)
            .initially(Vec::from_iter(methods.iter().map(|kind| kind.into_str()))),
        kinds("own_addresses", t("Addresses that users can change"), addresses).default_text(t("none")),
    ];
    let mut idle = Field::duration("sso_idle_ms", t("Idle timeout"))
        .if_empty(0)
        .by_default(DEFAULT_SSO_IDLE_MS)
        .hint(t("Leave it empty to use the console’s setting."));
    if portal.is_none() && state.level() >= Level::THIRD {
        idle = idle.initially(DEFAULT_SSO_IDLE_MS);
    }
    let sso = vec![
        idle,
        Field::duration("sso_absolute_ms", t("Maximum session length"))
            .if_empty(0)
            .default_text(t("the console’s setting")),
    ];
    let hint = t("The portal needs its own host name. Passkeys stop working if the host name changes.");
    vec![
        Field::line("name", t("Name")).example("staff").required(),
        Field::line("url", t("Address"))
            .example("https://register.example.org")
            .not_copied()
            .required()
            .hint(match portal {
                Some(_) => hint,
                None => portal_address::hint(visit, hint),
            }),
        Field::line("help", t("Helpdesk contact")).if_empty(""),
        Field::group(t("Access restrictions"), entry),
        Field::group(t("Self-service options"), own),
        Field::group(t("Single sign-on"), sso),
    ]
}

async fn overview(visit: &Visit, portal: &Portal) -> Result<Html, Refused> {
    let (url, client) = (portal.url.as_str(), portal.client.as_str());
    let name = |id| names::of(visit, id).unwrap_or_default();
    let link = |path, id| Link::new(name(id), format!("/{path}/{id}"));
    let application = link("applications", portal.application.as_str());
    let facts = Facts::default()
        .with(t("Registration application"), application)
        .with(t("Client"), link("clients", client));
    let filter = AuditFilter {
        client: client.parse().ok(),
        ..AuditFilter::default()
    };
    let records = audit::recent(visit, filter, limits::LAST_EVENTS).await?;
    let events = Events::new(visit, &records).card(Values::default().with("client", name(client)).at("/audit"));
    let configured = &visit.services.administrator.configured;
    let application = configured.find::<quorate_core::ApplicationId>(portal.application.as_str())?;
    let warning = policy::password_enrolment_warning(visit).filter(|_| application.enrols_by_password());
    let card = Card::new(t("Portal")).part(Link::new(url, url)).part(facts);
    let events = events.only_if(visit.may(Permission::ReadAudit));
    Ok(card.part(Html::all(warning)).html().and(events))
}

/// The portals that have a profile.
fn users_of(visit: &Visit, has_it: impl Fn(&quorate_core::Portal) -> bool) -> Card {
    let state = visit.state();
    let portals = state.portals().filter(|portal| has_it(portal));
    let rows = portals.map(|it| cells![Link::new(&it.name, format!("/portals/{}", it.id)), &it.url]);
    let table = Table::new([t("Portal"), t("Address")], rows);
    Card::new(t("Used by")).part(table.or(t("Not used yet. Select this profile in a portal’s settings.")))
}
