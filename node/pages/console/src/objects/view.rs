//! The page of one object, or of a new one: its form and its buttons.

use quorate_core::ConfiguredKind;

use super::change::{can_be_undone, undo_field};
use super::{Kind, NEW, address, condition};
use crate::prelude::*;
use crate::{groups, limits};

impl<K: ConfiguredObject> Kind<K> {
    pub(super) fn form(&self, visit: &Visit, object: Option<&K>) -> Form {
        let action = address::<K>(object.map_or(NEW, K::id));
        let (may, preview) = (visit.may(self.permission()), format!("{action}/try"));
        let (mut button, offers_undo) = match object {
            Some(_) => (t("Save"), can_be_undone(K::CHANGE)),
            None => (t("Add"), can_be_undone(K::CREATE)),
        };
        let mut fields = Field::stating_defaults((self.fields)(visit, object), &serde_json::Value::Null);
        let trial = self.hooks.trial.as_ref().filter(|_| may);
        if let Some(trial) = trial {
            fields.push((trial.field)(&preview));
            button = t("Apply");
        }
        if may && offers_undo {
            fields.push(undo_field(trial.map(|_| limits::UNDO_MS)));
        }
        let form = self
            .with_test(Form::new(visit, action, button, fields), object)
            .showing(&object)
            .editable(may);
        match !may || self.is_for_alerts() {
            true => form,
            false => form.button(t("Preview impact"), preview),
        }
    }

    /// Such objects have no effect on logins.
    fn is_for_alerts(&self) -> bool {
        use ConfiguredKind::{AlertReceiver, AlertRule, SyslogServer};
        matches!(self.stored, AlertRule | AlertReceiver | SyslogServer)
    }

    pub(super) async fn respond(&self, visit: &Visit, object: Option<&K>, mut form: Form) -> Outcome {
        let unknown_groups = groups::complete(visit, &mut form).await;
        let titles = &self.titles;
        let readiness = self.hooks.readiness.as_ref().filter(|_| visit.may(self.permission()));
        let draft = Html::all(readiness.map(|it| (it.draft)(address::<K>(object.map_or(NEW, K::id)))));
        let Some(object) = object else {
            let page = Page::new(&titles.add).under(&titles.list, K::LIST.path);
            return visit.show(page.lead(&titles.lead).part(form).part(draft));
        };
        let reports = self.reports(visit).await?;
        // Before the overview, so that it also shows the result of probing a directory.
        let condition = condition::of(visit, self.stored, std::slice::from_ref(object), reports.as_deref())
            .await?
            .pop();
        // A form that was sent has something to say, which the overview would push out of sight.
        let overview = match form.was_sent() {
            true => Html::default(),
            false => unknown_groups
                .and(Html::all(reports.map(|it| it.card(visit, object.id()))))
                .and((self.hooks.overview)(visit, object).await?),
        };
        let page = Page::new(object.name())
            .under(&titles.list, K::LIST.path)
            .badge(condition.map(|it| it.status))
            .action(Html::all(visit.may(self.permission()).then(|| self.buttons(object))));
        visit.show(
            page.part(overview)
                .part(Card::new(t("Settings")).part(form))
                .part(draft),
        )
    }

    fn buttons(&self, object: &K) -> Html {
        let button = |label, verb, offers_undo: bool| {
            Action::new(label, self.action(object, verb))
                .with("revision", object.revision())
                .on_trial(offers_undo.then_some(limits::UNDO_MS))
        };
        let question = match self.is_for_alerts() {
            true => t("Disable {name}? You may miss alerts."),
            false => t("Disable {name}? Logins that depend on it may fail."),
        };
        let switch = match object.is_enabled() {
            true => button(t("Disable"), "disable", can_be_undone(K::DISABLE))
                .confirmed(question.with("name", object.name())),
            false => button(t("Enable"), "enable", can_be_undone(K::ENABLE)),
        };
        let delete = button(t("Delete"), "delete", can_be_undone(K::DELETE))
            .class("danger")
            .confirmed(t("Delete {name}? This cannot be undone.").with("name", object.name()));
        Self::duplicate_link(object).html().and(switch).and(delete)
    }
}
