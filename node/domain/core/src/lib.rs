//! The pure core of Quorate: what the cluster has agreed on, and what may change it.
//!
//! Every node applies the same [`Command`]s in the same order. For each, [`decide`] looks at the [`State`] and returns
//! what happens, as [`Event`]s, or why nothing does; [`evolve()`] applies the events. [`apply_decoded`] combines both
//! and is what the replica calls. All of it is deterministic and total: no clock, no randomness, no I/O, no floating
//! point, no hash-map order, no Unicode tables, and no input that makes it panic. Time arrives as a [`Stamp`] with each
//! command; random values are part of commands; a [`Level`] says which rules apply at a log index.
//!
//! The folders are five layers. Each uses only those before it; `node/tests/upward_dependencies` lists the
//! exceptions, and a test forbids new ones.
//!
//! `values/`: identifiers, results and their encoding
//! - [`limits`]: every bound, with its reason. [`LevelRule`]: what each level changed.
//!
//! `stored/`: records, the state and its events
//! - [`State`]: persistent maps, so that a clone is an immutable snapshot that costs almost nothing; its image as rows.
//! - `configured/`: clients, rules and the other objects that have settings, one file each ([`Configured`]).
//! - [`references`]: the names in the configuration that stand for entries of directories.
//! - [`Permission`]: what each role may do, one row each.
//! - [`audit`]: the hash chain that records every verdict and change, in the same log entry as its decision.
//! - [`risk`]: the history of each user's logins, and the rating that a verdict carries.
//! - [`accounting`]: the sessions that RADIUS devices report, and requests to disconnect them.
//! - [`machine`]: the machines whose agents ask for a second factor, and the tokens that enrol them.
//! - [`federation`]: the settings of OpenID Connect and SAML clients, and what was granted to them.
//!
//! `rules/`: questions about a state
//! - [`plan`]: which application a login gets and which of its factors must be proven, by rules, groups and networks.
//! - [`gate`]: the one function that grants access, and the lifecycle of everything that stands in for a login.
//! - [`method`]: the kinds of codes, one file each. [`otp`]: RFC 4226 and RFC 6238.
//! - [`reply`]: what the reply to a login carries besides its verdict: attributes by reply rules, and texts.
//!
//! `commands/`: what changes a state
//! - [`command`]: everything that can be written to the log, and how to add to it. `command/verdict.rs` is the centre
//!   of it all: the order in which a login is checked.
//! - [`change`]: what administrators can do. `command/authority.rs` checks their permissions.
//! - `pending.rs`: changes that are taken back unless they are confirmed.
//! - [`isolation`]: how a node serves chosen clients without a quorum, and how the cluster records that.
//! - [`restore`]: what happens to a state from a backup when a new cluster is founded on it.
//!
//! [`login`]: the conversation with one client, as a state machine that asks a shell for what it cannot do itself.
//!
//! Caveats
//! - The results of old inputs are fixed by the golden scripts and frozen bytes under `tests/`. A different result
//!   needs a new level, and the old scripts continue to run at the old one.
//! - Secrets arrive sealed and are never unsealed here. The user's input passes through [`login`] on its way to the
//!   shell.
//! - A refused command changes nothing except time and expired rows: both advance with every command.

#![forbid(unsafe_code)]

mod commands;
pub mod login;
mod rules;
mod stored;
mod values;

// Other crates do not name the layers.
pub use self::{
    commands::{change, command, configuration, isolation, restore},
    rules::{gate, method, otp, phone, plan, reply, tightening},
    stored::{accounting, audit, cluster_settings, federation, machine, references, risk},
    values::{limits, names},
};

pub use self::{
    commands::{
        change::Change,
        command::{CodeProof, CodeRequester, Command},
        decide::{Decided, advance, apply, apply_decoded, decide},
        draft::DraftState,
    },
    stored::{
        configured::*,
        event::{
            AdminEvent, ClusterEvent, Event, FederationEvent, LoginEvent, MachineEvent, MessageEvent, SessionEvent,
            UserEvent, evolve,
        },
        permissions::Permission,
        proxy::HttpProxy,
        records::{
            Aaguid, Actor, ApiToken, Appearance, Approval, ApprovalStage, Approver, AttestedModel, Attribute,
            AttributeKind, Authorities, AuthorityStage, Awaited, Browser, Channel, Cidr, ClientKind, Cluster, CodeKind,
            CodeKinds, CodeMethod, ConsoleSettings, CredentialOrigin, DefaultLanguage, Device, DeviceClaim,
            DeviceDigest, Dispatch, Domain, Endorsement, Entrance, Evaluation, FactorKind, GivenApproval, Group,
            GroupKeys, Guesses, Invitation, Issuer, JoinToken, KeptRestrictions, KeyAct, KeysInUse, Local,
            LocalDomains, LoginFacts, MacAddress, MacBypass, MachineGuesses, MalformedAaguid, MalformedCidr,
            MalformedMac, MappedRole, MessageText, Method, Mfa, NameOwner, NetworkLogin, NetworkSession, NextAuthority,
            Node, OriginDetails, OtpAlgorithm, OuterName, Outline, PasskeyFacts, PasskeyPolicy, PasswordRules, Pending,
            PhoneAnswer, PhoneQuestion, PhoneVerdict, Pin, Pins, Policy, Position, PreviousAuthority, PreviousObject,
            Proof, ProvenCode, RadiusMethod, Rare, RareTokenFields, RareUserFields, Reminders, RenewingLogin,
            Replacement, Report, Reset, ResetAddress, ResetClaim, ResetStage, Restrictions, Retention, Role, RoleRule,
            SavedView, SealedTlsSession, SentCode, SessionOffer, SessionRecord, SharedProof, SpentForm, SsoClaim,
            SsoSession, SsoUse, StaffRank, Standing, StartedLogin, Station, TextPurpose, Token, TokenKind, Trust,
            Trusted, Used, UsedAhead, User, UserName, Voucher, WaitingLogin, site_of,
        },
        records::{Deadline, DeadlineNotes, DeadlineWarning, Departures, Purpose, Rollout, Strength, Wave, Weakness},
        state::{
            CredentialRef, CredentialStatus, DamagedImage, DecodedRow, EndStep, Identifier, ListedCredential,
            ScopeFilter, SealedPlace, State, StateBuilder, TimeJump,
        },
        violation::Violations,
    },
    values::{
        codec::Undecodable,
        ids::{
            ApiTokenId, CodeId, ConversationId, DeviceId, Fingerprint, JoinTokenId, LoginDigest, MalformedId, NodeId,
            PendingId, ProofDigest, ResetId, Revision, Sealed, SessionId, Stamp, TokenId, UserId,
        },
        level::{Level, LevelRule, NewerLevel, Release},
        outcome::{Failure, Field, Outcome, Reason, Refusal, ScopeLimit, Verdict},
        short_list::ShortList,
    },
};
