//! The two traits of a kind of configured object: [`Behavior`], which its file implements, and [`Configured`], which
//! the table of kinds implements for other crates.

use std::{
    fmt::{Debug, Display},
    hash::Hash,
    iter,
    str::FromStr,
    sync::Arc,
};

use minicbor::{Decode, Encode};

use crate::{
    audit::{ChangeKind, Object, values::Values},
    change::Change,
    stored::{
        configured::{ConfiguredAction, ConfiguredKind, Rank, Record, Settings, Store},
        event::Event,
        permissions::Permission,
        state::{SealedPlace, State},
    },
    values::{
        ids::{MalformedId, Revision, Sealed},
        level::Level,
        outcome::Refusal,
    },
};

/// The ID of a configured object. With this trait, the same code can read and change objects of every kind.
pub trait Configured:
    Copy + Ord + Hash + Debug + Display + FromStr<Err = MalformedId> + From<u64> + Into<u64> + Send + Sync + 'static
{
    type Settings: Settings;

    const KIND: ConfiguredKind;
    /// What messages call an object of this kind.
    const WHAT: &'static str = Self::Settings::WHAT;
    /// The permission that every change to such an object needs.
    const PERMISSION: Permission = Self::Settings::PERMISSION;

    /// All objects of this kind, in the order in which they are listed.
    fn all(state: &State) -> impl Iterator<Item = &Arc<Record<Self, Self::Settings>>> + Send;
    fn count(state: &State) -> usize;
    fn find(self, state: &State) -> Option<&Arc<Record<Self, Self::Settings>>>;
    /// The ID of the object with this name.
    fn named(name: &str, state: &State) -> Option<Self>;
    /// The object as the audit refers to it.
    fn object(self) -> Object;

    fn create(self, settings: Self::Settings) -> Change;
    fn configure(self, expected: Option<Revision>, settings: Self::Settings) -> Change;
    fn disable(self, expected: Option<Revision>) -> Change;
    fn enable(self, expected: Option<Revision>) -> Change;
    fn delete(self, expected: Option<Revision>) -> Change;
}

/// The ID of a configured object that has sealed fields. The table of kinds implements this, so only fields that a
/// rotation of the application key finds can be sealed.
pub trait WithSecrets: Configured {
    /// The number that stands for this kind in the associated data of its sealed fields.
    const FIELD: u8;
}

pub(crate) type RecordOf<Id> = Record<Id, <Id as Configured>::Settings>;

/// Where the objects of a kind are stored, and how their changes are named. The table of kinds implements this.
pub(crate) trait Registered: Configured + Encode<()> + for<'b> Decode<'b, ()> {
    /// Where the sealed fields of an object are, if the kind has any.
    const PLACE: Option<fn(Self) -> SealedPlace> = None;

    fn store(state: &State) -> &Store<Self, Self::Settings>;
    fn store_mut(state: &mut State) -> &mut Store<Self, Self::Settings>;
    fn change_kind(action: ConfiguredAction) -> ChangeKind;
    /// The event that stores this record.
    fn saved(record: RecordOf<Self>) -> Event;
}

/// Everything in which one kind of object differs from the others, apart from its [`Settings`]. Only `MAX_COUNT`,
/// `LEVEL` and `audit_values` are required.
pub(crate) trait Behavior: Registered {
    /// How many objects of this kind there may be.
    const MAX_COUNT: usize;
    /// The lowest feature level that has this kind.
    const LEVEL: Level;
    /// Lists the objects by rank and then by ID, instead of by name.
    const RANK: Option<fn(&Self::Settings) -> Rank> = None;
    /// The configured objects that the settings can refer to. An object cannot be deleted while another refers to it.
    const REFERENCES: &'static [Reference<Self>] = &[];
    /// The sealed fields, if the kind has `secrets` in the table of kinds. A rotation of the application key misses any
    /// field that is not listed here.
    const SECRETS: Option<Secrets<Self>> = None;
    /// Whether disabling an object takes access away. If so, a restore disables the objects that were disabled or
    /// deleted after the backup.
    const DISABLING_RESTRICTS: bool = true;

    /// Lists the values that the audit compares before and after a change. Destructure the settings without `..`, so
    /// that a new setting does not compile until it is listed.
    fn audit_values(record: &RecordOf<Self>, state: &State, values: &mut Values);

    /// What refers to this object besides other configured objects, such as users or API tokens.
    fn other_referrers(self, _: &State) -> Referrers<'_> {
        Box::new(iter::empty())
    }

    /// Refuses new settings that change a value that must never change.
    fn check_change(_previous: &Self::Settings, _new: &Self::Settings) -> Result<(), Refusal> {
        Ok(())
    }

    /// Refuses settings that are valid in themselves but conflict with other objects.
    fn check_beside_others(self, _: &Self::Settings, _: &State) -> Result<(), Refusal> {
        Ok(())
    }

    /// The objects for which `check_beside_others` refuses these settings with [`Refusal::InUse`].
    fn obstacles<'a>(_: &'a Self::Settings, _: &'a State) -> Referrers<'a> {
        Box::new(iter::empty())
    }

    /// The settings as they are stored. A kind can keep a part of the previous ones.
    fn stored(settings: &Self::Settings, _previous: Option<&Self::Settings>, _: &State) -> Self::Settings {
        settings.clone()
    }

    /// Updates an index of the state after the object was stored or removed.
    fn reindex(self, _old: Option<&Self::Settings>, _new: Option<&Self::Settings>, _: &mut State) {}

    /// Ends what depends on the object. Called whenever an event saves it in the disabled state.
    fn on_disabled(_: &RecordOf<Self>, _: &mut State) {}

    /// Adjusts the previous record before it is restored, when a pending change is undone.
    fn undo(_previous: &mut RecordOf<Self>, _: &State) {}
}

/// A kind that settings can refer to, and whether they refer to the object of that kind with this ID.
pub(crate) type Reference<Id> = (ConfiguredKind, fn(&<Id as Configured>::Settings, u64) -> bool);

/// The sealed fields in the settings of one kind.
pub(crate) struct Secrets<Id: Configured> {
    pub read: fn(&Id::Settings) -> Vec<&Sealed>,
    pub write: fn(&mut Id::Settings) -> Vec<&mut Sealed>,
}

/// The objects that keep a change from being made.
pub type Referrers<'a> = Box<dyn Iterator<Item = Object> + 'a>;
