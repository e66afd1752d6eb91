//! Feature levels: which rules apply at a log index.
//!
//! Every node must reach the same result for every entry, even while two releases run side by side, and when a log is
//! replayed years later. So whatever gives an old input a different result, and whatever a previous release would not
//! understand, belongs to a new level:
//!
//! 1. A constant here says what the level brings, and [`Level::CURRENT`] becomes that constant.
//! 2. A changed rule asks `state.level()`; the previous rule stays beside it for entries of previous levels.
//! 3. A new command or field says so in `required_level`; below that level it is refused.
//!
//! The level in force is part of the state. [`crate::command::RaiseLevel`] raises it once every member knows the next
//! one. It never falls. Golden scripts run at every level.

use std::fmt;

use minicbor::{Decode, Encode};

/// The feature level in force at a log index.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Level(#[n(0)] pub u16);

impl Level {
    /// Release 0.1, which does not tell other nodes its level.
    pub const FIRST: Level = Level(1);
    /// Release 0.2. What needs it names it: `required_level` of a command, and rules that ask for the level.
    pub const SECOND: Level = Level(2);
    /// Release 0.3: logins leave a proof, and a weak way in opens no strong one.
    pub const THIRD: Level = Level(3);
    /// Release 0.4: every access passes one gate, and a change of a node's address is audited. [`crate::tightening`]
    /// lists what is stricter.
    pub const FOURTH: Level = Level(4);
    /// Release 0.5: root can unlock a user at an isolated node, and a jump of the clocks pauses deletion by age.
    pub const FIFTH: Level = Level(5);

    /// The highest level that this build knows.
    pub const CURRENT: Level = Level::FIFTH;

    /// Checks that a program that knows the levels up to `known` can continue at this one.
    ///
    /// # Errors
    /// [`NewerLevel`]: the program must stop.
    pub fn within(self, known: Level) -> Result<(), NewerLevel> {
        match self <= known {
            true => Ok(()),
            false => Err(NewerLevel { level: self, known }),
        }
    }
}

impl Default for Level {
    fn default() -> Self {
        Level::FIRST
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// The data belongs to a later release.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "this is data of cluster level {level}, and this release knows levels up to {known}; install the release that the \
     other nodes run"
)]
pub struct NewerLevel {
    /// The level of the data.
    pub level: Level,
    /// The highest level that this program knows.
    pub known: Level,
}

/// What a node tells the others about its program.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Release {
    /// The highest level it knows. It knows all levels below, too.
    #[n(0)]
    pub level: Level,
    /// Its version, for display.
    #[n(1)]
    pub version: Box<str>,
}

impl Release {
    /// The release that these bytes describe. Release 0.1 sends none; what does not decode comes from a later release,
    /// which knows at least the levels of this one.
    pub fn from_bytes(bytes: &[u8]) -> Release {
        let unnamed = |level, version: &str| Release {
            level,
            version: version.into(),
        };
        match bytes {
            [] => unnamed(Level::FIRST, "0.1.0"),
            bytes => crate::values::codec::from_bytes(bytes).unwrap_or_else(|_| unnamed(Level::CURRENT, "unknown")),
        }
    }

    /// Its bytes, as they travel to other nodes.
    pub fn to_bytes(&self) -> Vec<u8> {
        crate::values::codec::to_bytes(self)
    }
}
