//! Which of the user's apps still lack a sign-in method, and which method to add for them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use quorate_analysis::readiness;
use quorate_core::command::Owner;
use quorate_core::login::{self, ClientLabel};
use quorate_core::{ClientId, CodeKind};
use quorate_ui::prelude::*;
use quorate_ui::{limits, words};

use super::{ENROL, address, instructions, methods, passkey_button};

pub(crate) struct Needs(Vec<App>);

/// A client that the user is meant to use, and has no token for.
struct App {
    client: ClientId,
    label: ClientLabel,
    /// The kinds that this portal offers, and of which one would do.
    kinds: Vec<CodeKind>,
}

impl Needs {
    pub(crate) fn of(visit: &Visit, owner: &Owner<'_>) -> Self {
        let (state, offered) = (visit.state(), methods::offered(visit, owner));
        let host = visit.portal.as_ref().map_or("", |portal| portal.host());
        let labels = BTreeMap::from_iter(
            login::labelled_clients(&state)
                .into_iter()
                .map(|(client, label)| (client.id, label)),
        );
        let app = |missing: readiness::MissingCode| {
            let client = state.client(missing.client)?;
            let serves = |kind: &CodeKind| {
                missing.kinds.contains(*kind) && (*kind != CodeKind::Passkey || state.is_passkey_host(host, client))
            };
            Some(App {
                client: client.id,
                label: labels.get(&client.id)?.clone(),
                kinds: offered.iter().copied().filter(serves).collect(),
            })
        };
        let missing = readiness::missing_codes(&state, &visit.session.user, visit.reader.now_ms);
        Self(missing.into_iter().filter_map(app).collect())
    }

    /// The kind that serves the most apps. None if the user can add nothing that would help.
    pub(super) fn best(&self) -> Option<CodeKind> {
        let served = |kind: &CodeKind| self.0.iter().filter(|app| app.kinds.contains(kind)).count();
        let helpful = methods::KINDS.into_iter().filter(|kind| served(kind) > 0);
        // Devices save the password for Wi-Fi, and do not ask for a code.
        let has_wifi = self.0.iter().any(|app| app.label == ClientLabel::Wifi);
        helpful.min_by_key(|kind| Reverse((served(kind), has_wifi && *kind == CodeKind::Push)))
    }

    /// The apps that a token of this kind would serve.
    pub(super) fn served_by(&self, kind: CodeKind) -> Option<Text> {
        self.names(|app| app.kinds.contains(&kind))
    }

    /// The apps that a token of this kind would not serve.
    pub(super) fn not_served_by(&self, kind: CodeKind) -> Option<Text> {
        self.names(|app| !app.kinds.contains(&kind))
    }

    /// What to add next, with its button.
    pub(super) fn next_step(&self, visit: &Visit) -> Option<Html> {
        let kind = self.best()?;
        let why = t("You need another sign-in method for: {apps}.").with("apps", self.served_by(kind)?);
        let begin = |label| {
            Action::new(label, ENROL)
                .with("method", kind.into_str())
                .class("primary")
        };
        let button = match kind {
            CodeKind::Passkey => passkey_button(visit),
            CodeKind::Totp => begin(t("Set up an authenticator app")).html(),
            CodeKind::Push => begin(t("Set up approval on your phone")).html(),
            _ => Link::new(methods::title(kind), address::page(kind, None))
                .class("button primary")
                .html(),
        };
        Some(why.within("enrol-why").and(button).within("enrol-next"))
    }

    /// Whom to ask about the apps that no method of this portal serves.
    pub(super) fn referral(&self) -> Option<Notice> {
        let apps = self.names(|app| app.kinds.is_empty())?;
        let sentence = t("Ask your helpdesk for a sign-in method for: {apps}. You cannot set it up here.");
        Some(Notice::new(Tone::Neutral, sentence.with("apps", apps)))
    }

    /// All that is missing, for the user's own page.
    pub(crate) fn card(&self, visit: &Visit) -> Option<Card> {
        let card = Card::new(t("Finish your setup")).part(Html::all(self.next_step(visit)));
        (!self.0.is_empty()).then(|| card.part(Html::all(self.referral())))
    }

    fn names(&self, is_wanted: impl Fn(&App) -> bool) -> Option<Text> {
        let mut apps = Vec::<&App>::new();
        for app in self.0.iter().filter(|app| is_wanted(app)) {
            if apps.iter().all(|it| it.label != app.label) {
                apps.push(app);
            }
        }
        let names = Vec::from_iter(apps.iter().map(|app| match app.client {
            ClientId::CONSOLE => t("Quorate console"),
            _ => instructions::name(&app.label),
        }));
        (!names.is_empty()).then(|| words::shortened(names, limits::APPS_NAMED))
    }
}
