//! The five changes that every configured object has. What differs between kinds is stated by their `Behavior`.

use minicbor::{Decode, Encode};

use crate::{
    change::{Decide, Effect, Referrers, Terms, expect},
    stored::{
        configured::{Behavior, ConfiguredAction, Record, RecordOf, Settings},
        event::Event,
        proxy::HttpProxy,
        state::State,
    },
    values::{ids::Revision, level::Level, outcome::Refusal, require::require_free},
};

/// Creates an object, enabled.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Create<Id, S> {
    /// Random.
    #[n(0)]
    pub id: Id,
    #[n(1)]
    pub settings: S,
}

/// Replaces all settings of an object.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Configure<Id, S> {
    #[n(0)]
    pub id: Id,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    #[n(2)]
    pub settings: S,
}

/// Disables an object, on every node as soon as this is acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Disable<Id> {
    #[n(0)]
    pub id: Id,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Undoes a disable.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Enable<Id> {
    #[n(0)]
    pub id: Id,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

/// Deletes an object that no other refers to.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Delete<Id> {
    #[n(0)]
    pub id: Id,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
}

impl<Id: Behavior> Decide for Create<Id, Id::Settings> {
    fn terms(&self, _: &State) -> Terms {
        terms::<Id>(ConfiguredAction::Create)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let settings = Id::stored(&self.settings, None, state);
        check(self.id, &settings, state)?;
        Refusal::IdTaken.unless(self.id.find(state).is_none())?;
        Refusal::LimitReached.unless(Id::count(state) < Id::MAX_COUNT)?;
        Ok(saved(Record::new(self.id, settings, revision)))
    }

    fn required_level(&self) -> Level {
        let of_proxy = HttpProxy::required_level(self.settings.proxy());
        self.settings.required_level().max(Id::LEVEL).max(of_proxy)
    }

    fn referrers<'a>(&'a self, state: &'a State) -> Referrers<'a> {
        Id::obstacles(&self.settings, state)
    }
}

impl<Id: Behavior> Decide for Configure<Id, Id::Settings> {
    fn terms(&self, _: &State) -> Terms {
        terms::<Id>(ConfiguredAction::Configure)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let previous = expected(self.id, self.expected, state)?;
        Id::check_change(&previous.settings, &self.settings)?;
        let settings = Id::stored(&self.settings, Some(&previous.settings), state);
        check(self.id, &settings, state)?;
        let mut effect = saved(Record {
            settings,
            revision,
            ..*previous
        });
        effect.events = effect.events.into_iter().map(|it| it.keeping_bindings(state)).collect();
        Ok(effect)
    }

    fn required_level(&self) -> Level {
        let of_proxy = HttpProxy::required_level(self.settings.proxy());
        self.settings.required_level().max(Id::LEVEL).max(of_proxy)
    }

    fn referrers<'a>(&'a self, state: &'a State) -> Referrers<'a> {
        Id::obstacles(&self.settings, state)
    }
}

impl<Id: Behavior> Decide for Disable<Id> {
    fn terms(&self, _: &State) -> Terms {
        terms::<Id>(ConfiguredAction::Disable)
    }

    /// The new epoch voids every remembered accept of a client.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut record = revised(self.id, self.expected, state, revision)?;
        record.enabled = false;
        record.epoch = record.epoch.wrapping_add(Id::Settings::PLACES.epoch.is_some().into());
        Ok(saved(record))
    }

    fn required_level(&self) -> Level {
        Id::LEVEL
    }
}

impl<Id: Behavior> Decide for Enable<Id> {
    fn terms(&self, _: &State) -> Terms {
        terms::<Id>(ConfiguredAction::Enable)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut record = revised(self.id, self.expected, state, revision)?;
        record.enabled = true;
        Ok(saved(record))
    }

    fn required_level(&self) -> Level {
        Id::LEVEL
    }
}

impl<Id: Behavior> Decide for Delete<Id> {
    fn terms(&self, _: &State) -> Terms {
        terms::<Id>(ConfiguredAction::Delete)
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let record = expected(self.id, self.expected, state)?;
        Refusal::InUse.unless(referrers(self.id, state).next().is_none())?;
        let (object, name) = (self.id.object(), record.settings.name());
        Ok(Effect::new(object, name, vec![Event::Deleted(object)]))
    }

    fn referrers<'a>(&'a self, state: &'a State) -> Referrers<'a> {
        referrers(self.id, state)
    }

    fn required_level(&self) -> Level {
        Id::LEVEL
    }
}

fn terms<Id: Behavior>(action: ConfiguredAction) -> Terms {
    Terms::new(Id::change_kind(action), Id::PERMISSION)
}

fn referrers<Id: Behavior>(id: Id, state: &State) -> Referrers<'_> {
    Box::new(state.referring_to(id.object()).chain(id.other_referrers(state)))
}

fn check<Id: Behavior>(id: Id, settings: &Id::Settings, state: &State) -> Result<(), Refusal> {
    settings.check(state).refuse()?;
    id.check_beside_others(settings, state)?;
    require_free(Id::named(settings.name(), state), id)
}

fn expected<Id: Behavior>(id: Id, expected: Option<Revision>, state: &State) -> Result<&RecordOf<Id>, Refusal> {
    let record = id.find(state).ok_or(Refusal::NotFound)?;
    expect(record.revision, expected)?;
    Ok(&**record)
}

/// A copy of the record to edit, with the new revision.
pub(super) fn revised<Id: Behavior>(
    id: Id,
    seen: Option<Revision>,
    state: &State,
    revision: Revision,
) -> Result<RecordOf<Id>, Refusal> {
    let mut record = expected(id, seen, state)?.clone();
    record.revision = revision;
    Ok(record)
}

pub(super) fn saved<Id: Behavior>(record: RecordOf<Id>) -> Effect {
    Effect {
        object: record.id.object(),
        name: record.settings.name().into(),
        events: vec![Id::saved(record)],
    }
}
