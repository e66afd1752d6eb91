//! The steps: which is next, and how they are shown.

use std::collections::BTreeSet;

use quorate_core::Role;
use strum::IntoEnumIterator;

use super::{NEXT, Step, connect, factor, invitation, nodes, organisation};
use crate::prelude::*;

impl Step {
    /// Whether the step can safely be done later.
    pub(super) fn is_optional(self) -> bool {
        self == Step::Name || self > Step::Key
    }

    /// Whether the cluster has what this step makes.
    pub(super) fn is_done(self, visit: &Visit) -> bool {
        let state = visit.state();
        match self {
            Step::Code | Step::Language | Step::Cluster => true,
            Step::Name => !state.console().urls.is_empty(),
            Step::Administrator => factor::has_one(visit),
            // Only the machine knows.
            Step::Key => false,
            Step::Organisation => organisation::is_complete(visit),
            Step::People => state.directories().next().is_some() || state.users_by_id().any(|it| it.role == Role::User),
            Step::Mail => state.has_email_gateway(),
            Step::Portal => state.portals().any(|portal| portal.enabled),
            Step::Nodes => state.nodes().count() >= nodes::NODES,
            Step::Client => connect::clients(&state).next().is_some(),
            Step::Invitation => state
                .users_by_id()
                .any(|it| it.role == Role::User && invitation::has_enrolled(visit, &state, it)),
        }
    }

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
            Step::Organisation => t("Organisation"),
            Step::People => t("Directory or import"),
            Step::Mail => t("Email"),
            Step::Portal => t("Portal"),
            Step::Nodes => t("More nodes"),
            Step::Client => t("First RADIUS client"),
            Step::Invitation => t("First user"),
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

/// The first step that is neither done nor skipped. The last one stays open until the setup is finished.
pub(super) fn first_open(visit: &Visit, passed: &BTreeSet<Step>) -> Step {
    // The administrator's step is recorded with the account, but needs a factor too.
    let is_passed = |step| step != Step::Administrator && passed.contains(&step);
    let mut steps = Step::iter().filter(|step| *step != Step::Invitation);
    steps
        .find(|step| !is_passed(*step) && !step.is_done(visit))
        .unwrap_or(Step::Invitation)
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
