//! The routes that every kind of object has, and their handlers.

use quorate_api::{Endpoint, Nothing, Previewed};
use quorate_app::{PreviewedChange, capture_preview};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::change::{self, CONFIRM_WITHIN};
use super::{Kind, NEW, address, list};
use crate::prelude::*;

impl<K: ConfiguredObject> Kind<K> {
    pub(super) fn standard_routes(&'static self, routes: Routes) -> Routes {
        let (read, manage, at) = (Permission::ReadConfiguration, self.permission(), address::<K>);
        let routes = match &self.hooks.connection {
            Some(test) => routes.dangerous(&at("{id}/check"), manage, move |visit| self.test_draft(visit, test)),
            None => routes,
        };
        routes
            .page(K::LIST.path, read, move |visit| list::show(self, visit))
            .page(&at(NEW), manage, move |visit| self.blank(visit))
            .dangerous(&at(NEW), manage, move |visit| self.create(visit))
            .page(&at("{id}"), read, move |visit| self.show(visit))
            .dangerous(&at("{id}"), manage, move |visit| self.change(visit))
            .ask(&at("{id}/try"), manage, move |visit| self.preview(visit))
            .dangerous(&at("{id}/enable"), manage, move |visit| {
                self.switch(visit, K::ENABLE, t("{name} was enabled."))
            })
            .dangerous(&at("{id}/disable"), manage, move |visit| {
                self.switch(visit, K::DISABLE, t("{name} was disabled."))
            })
            .dangerous(&at("{id}/delete"), manage, move |visit| self.delete(visit))
    }

    async fn blank(&self, visit: Visit) -> Outcome {
        let form = self.with_original(&visit, self.form(&visit, None)).await?;
        self.respond(&visit, None, form).await
    }

    async fn show(&self, visit: Visit) -> Outcome {
        let object = self.find(&visit).await?;
        let form = self.form(&visit, Some(&object));
        self.respond(&visit, Some(&object), form).await
    }

    async fn create(&self, visit: Visit) -> Outcome {
        if let Some(form) = self.objection(&visit, None).await {
            return self.respond(&visit, None, form).await;
        }
        let form = self.form(&visit, None);
        let sent = async { change::send(&visit, K::CREATE, self.request(&visit, &form)?).await };
        match sent.await {
            Ok(created) => (self.hooks.created)(&visit, created).await,
            Err(refused) => self.respond(&visit, None, form.refused(&refused)).await,
        }
    }

    async fn change(&self, visit: Visit) -> Outcome {
        let object = match self.find(&visit).await {
            Err(refused) if refused.kind == ProblemKind::NotFound => return self.add_again(&visit).await,
            found => found?,
        };
        if let Some(form) = self.objection(&visit, Some(&object)).await {
            return self.respond(&visit, Some(&object), form).await;
        }
        let form = self.form(&visit, Some(&object));
        let sent = async { change::send(&visit, K::CHANGE, self.request(&visit, &form)?).await };
        match sent.await {
            Ok(_) => change::saved(&visit, &address::<K>(object.id())),
            Err(refused) => {
                let form = form.refused_beside(&refused, &object);
                self.respond(&visit, Some(&object), form).await
            }
        }
    }

    async fn add_again(&self, visit: &Visit) -> Outcome {
        let why = t("Someone else deleted this while you were editing. You can add it again.");
        let form = self.form(visit, None).typed(visit.form.with("revision", ""));
        self.respond(visit, None, form.part(Notice::warning(why))).await
    }

    /// Says whom the form would affect, and changes nothing.
    async fn preview(&self, visit: Visit) -> Outcome {
        let object = self.find_unless_new(&visit).await?;
        let form = self.form(&visit, object.as_ref());
        let form = match self.impact(&visit, &form, object.is_some()).await {
            Ok(impact) if visit.is_live() => return visit.fragment(impact),
            Err(refused) if visit.is_live() => return visit.fragment(form.complaints(&refused)),
            Ok(impact) => form.part(impact),
            Err(refused) => form.refused_beside(&refused, &object),
        };
        self.respond(&visit, object.as_ref(), form).await
    }

    async fn impact(&self, visit: &Visit, form: &Form, exists: bool) -> Result<Html, Refused> {
        let request = self.request(visit, form)?;
        if let Some(impact) = self.hooks.impact.filter(|_| exists) {
            return impact(visit, request).await;
        }
        let mut impact = Self::preview_request(visit, request.clone(), exists).await?;
        if let Some(readiness) = &self.hooks.readiness {
            let change = Self::change_of(visit, request.clone(), exists).await?;
            impact = impact.and((readiness.after)(visit, &change).await?);
        }
        match &self.hooks.trial {
            Some(trial) => Ok(impact.and((trial.run)(visit, request).await?)),
            None => Ok(impact),
        }
    }

    async fn preview_request(visit: &Visit, request: Value, exists: bool) -> Result<Html, Refused> {
        match exists {
            true => change::preview(visit, K::CHANGE, request).await,
            false => change::preview(visit, K::CREATE, request).await,
        }
    }

    /// The state before and after the change that the form asks for. Nothing is changed.
    pub(crate) async fn previewed_change(&self, visit: &Visit) -> Result<PreviewedChange, Refused> {
        let object = self.find_unless_new(visit).await?;
        let request = self.request(visit, &self.form(visit, object.as_ref()))?;
        Self::change_of(visit, request, object.is_some()).await
    }

    async fn change_of(visit: &Visit, request: Value, exists: bool) -> Result<PreviewedChange, Refused> {
        let (preview, change) = capture_preview(Self::preview_request(visit, request, exists)).await;
        preview?;
        change.ok_or_else(|| Refused::internal("a preview has not reached its change"))
    }

    async fn switch(&self, visit: Visit, endpoint: Endpoint<Nothing, Previewed<K>>, done: Text) -> Outcome {
        let object = self.find(&visit).await?;
        let done = done.with("name", object.name());
        act(&visit, endpoint, &address::<K>(object.id()), done).await
    }

    async fn delete(&self, visit: Visit) -> Outcome {
        let object = self.find(&visit).await?;
        let done = t("{name} was deleted.").with("name", object.name());
        act(&visit, K::DELETE, K::LIST.path, done).await
    }

    pub(super) fn request(&self, visit: &Visit, form: &Form) -> Result<Value, Refused> {
        let mut request = form.read()?;
        (self.hooks.request)(visit, &mut request);
        Ok(request)
    }
}

/// Carries out what a button asks for, and goes to the page `next`.
async fn act<Res: DeserializeOwned>(
    visit: &Visit,
    endpoint: Endpoint<Nothing, Previewed<Res>>,
    next: &str,
    done: Text,
) -> Outcome {
    let call = visit.api_here(endpoint).on_form_terms();
    let call = call.query(CONFIRM_WITHIN, visit.form.get(CONFIRM_WITHIN));
    call.call().await?;
    match visit.form.has(CONFIRM_WITHIN) {
        true => change::saved(visit, next),
        false => visit.done(next, done),
    }
}
