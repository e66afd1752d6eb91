//! The steps: which is next, and how they are shown.

use std::collections::BTreeSet;

use quorate_core::{Channel, Role};
use strum::IntoEnumIterator;

use super::{NEXT, Step, factor};
use crate::prelude::*;

impl Step {
    /// The steps that can safely be done later.
    pub(super) const OPTIONAL: [Step; 4] = [Step::Name, Step::People, Step::Mail, Step::Client];

    pub(super) fn number(self) -> usize {
        self as usize + 1
    }

    fn label(self) -> Text {
        match self {
            Step::Code => t("One-time code"),
            Step::Language => t("Language"),
            Step::Cluster => t("Cluster"),
            Step::Name => t("Name and certificate"),
            Step::Administrator => t("First administrator"),
            Step::Key => t("Application key"),
            Step::People => t("Directory or import"),
            Step::Mail => t("Email"),
            Step::Client => t("First RADIUS client"),
            Step::Nodes => t("More nodes"),
        }
    }

    fn caption(self) -> Text {
        let caption = t("Step {step} of {all}: {name}").with("step", self.number());
        caption.with("all", Self::iter().len()).with("name", self.label())
    }

    /// The beginning of a page of this step.
    pub(super) fn page(self, title: Text) -> Page {
        Page::new(title).part(Html::of(Progress {
            current: self,
            way_on: None,
        }))
    }

    pub(super) fn banner(self) -> Html {
        let way_on = Link::new(t("Continue setup"), NEXT).class("button small");
        Html::of(Progress {
            current: self,
            way_on: Some(way_on),
        })
    }

    pub(super) fn skip(self) -> Action {
        Action::new(t("Skip for now"), "/setup/skip").with("step", self.number())
    }
}

#[derive(Template)]
#[template(path = "pages/setup/progress.html")]
struct Progress {
    current: Step,
    way_on: Option<Link>,
}

/// The first step that is neither done nor skipped. Whether a client has had its login, only the audit knows.
pub(super) fn first_open(visit: &Visit, passed: &BTreeSet<Step>) -> Step {
    let state = visit.state();
    let is_done = |step| match step {
        Step::Code | Step::Language | Step::Cluster => true,
        Step::Administrator => factor::has_one(visit),
        _ if passed.contains(&step) => true,
        Step::Name => !state.console().urls.is_empty(),
        Step::People => {
            state.directories().next().is_some() || state.users_after(None).any(|user| user.role == Role::User)
        }
        Step::Mail => state.gateways().any(|it| it.channels.contains(&Channel::Email)),
        Step::Key | Step::Client | Step::Nodes => false,
    };
    Step::iter().find(|step| !is_done(*step)).unwrap_or(Step::Nodes)
}

/// One of several options, as a large button.
#[derive(Template)]
#[template(path = "pages/setup/choice.html")]
struct Choice {
    symbol: &'static str,
    control: Html,
    about: Text,
}

pub(super) fn choice(symbol: &'static str, control: impl IntoHtml, about: Text) -> Html {
    let control = control.html();
    Html::of(Choice { symbol, control, about })
}
