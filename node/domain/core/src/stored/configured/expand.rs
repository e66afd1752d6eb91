//! What the table of kinds expands to: the types that list all kinds, and the `match`es that lead from such a type to
//! the code of one kind. No decision is made here.

macro_rules! kinds {
    ($($kind:ident($id:ident, $settings:ident) {
        state: [$find:ident, $by_name:ident, $all:ident],
        changes: [
            $(#[$create_codec:meta])? $create:ident, $(#[$configure_codec:meta])? $configure:ident,
            $disable:ident, $enable:ident, $delete:ident
        ],
        log: [$log_create:tt, $log_configure:tt, $log_disable:tt, $log_enable:tt, $log_delete:tt],
        audit: [$audit_create:tt, $audit_configure:tt, $audit_disable:tt, $audit_enable:tt, $audit_delete:tt],
        table: $table:literal, object: $object:tt, order: $order:tt,
        $(secrets: { place: $place:ident = $place_number:tt, field: $field:tt },)?
    })*) => {
        /// Passes the declaration of `Change`, and the variants of all kinds, to the macro `declare`.
        macro_rules! with_changes {
            ($declare:ident, $own:tt) => {
                $declare! { $own $(
                    #[n($log_create)]
                    $create(
                        #[n(0)] $(#[$create_codec])?
                        Create<crate::stored::configured::$id, crate::stored::configured::$settings>
                    ),
                    #[n($log_configure)]
                    $configure(
                        #[n(0)] $(#[$configure_codec])?
                        Configure<crate::stored::configured::$id, crate::stored::configured::$settings>
                    ),
                    #[n($log_disable)] $disable(#[n(0)] Disable<crate::stored::configured::$id>),
                    #[n($log_enable)] $enable(#[n(0)] Enable<crate::stored::configured::$id>),
                    #[n($log_delete)] $delete(#[n(0)] Delete<crate::stored::configured::$id>),
                )* }
            };
        }

        /// Declares `ChangeKind` with the variants of all kinds.
        macro_rules! with_change_kinds {
            ($own:tt) => {
                crate::stored::configured::append_variants! { $own $(
                    #[n($audit_create)] $create,
                    #[n($audit_configure)] $configure,
                    #[n($audit_disable)] $disable,
                    #[n($audit_enable)] $enable,
                    #[n($audit_delete)] $delete,
                )* }
            };
        }

        /// Declares `Object` with the variants of all kinds.
        macro_rules! with_objects {
            ($own:tt) => {
                crate::stored::configured::append_variants! { $own $(
                    #[n($object)] $kind(#[n(0)] crate::stored::configured::$id) = $order,
                )* }
            };
        }

        /// Declares `SealedPlace` with the variants of all kinds that have secrets.
        macro_rules! with_sealed_places {
            ($own:tt) => {
                crate::stored::configured::append_variants! { $own $($(
                    #[n($place_number)] $place(#[n(0)] crate::stored::configured::$id),
                )?)* }
            };
        }
        pub(crate) use {with_change_kinds, with_changes, with_objects, with_sealed_places};

        /// A kind of configured object.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr, strum::EnumIter)]
        #[strum(serialize_all = "snake_case", const_into_str)]
        pub enum ConfiguredKind {
            $($kind,)*
        }

        impl ConfiguredKind {
            /// What messages call an object of this kind.
            pub fn what(self) -> &'static str {
                match self { $(Self::$kind => $id::WHAT,)* }
            }

            /// The permission that every change to such an object needs.
            pub fn permission(self) -> Permission {
                match self { $(Self::$kind => $id::PERMISSION,)* }
            }

            pub(crate) fn disabling_restricts(self) -> bool {
                match self { $(Self::$kind => $id::DISABLING_RESTRICTS,)* }
            }

            /// The kind that has this table in snapshots.
            pub(crate) fn of_table(table: u8) -> Option<Self> {
                match table {
                    $($table => Some(Self::$kind),)*
                    _ => None,
                }
            }
        }

        /// The record of a configured object, as an event carries it.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum ConfiguredRecord {
            $($kind(Arc<$kind>),)*
        }

        impl ConfiguredRecord {
            pub(crate) fn as_any(&self) -> &dyn AnyRecord {
                match self { $(Self::$kind(record) => &**record,)* }
            }

            pub fn all(state: &State) -> Vec<Self> {
                let mut all = Vec::new();
                $(all.extend(state.$all().cloned().map(Self::$kind));)*
                all
            }

            pub(crate) fn find(object: Object, state: &State) -> Option<Self> {
                match object {
                    $(Object::$kind(id) => state.$find(id).cloned().map(Self::$kind),)*
                    _ => None,
                }
            }

            pub fn revision(&self) -> Revision {
                match self { $(Self::$kind(record) => record.revision,)* }
            }

            pub(crate) fn revised(mut self, revision: Revision) -> Self {
                match &mut self { $(Self::$kind(record) => Arc::make_mut(record).revision = revision,)* }
                self
            }

            /// See `Behavior::undo`.
            pub(crate) fn undone(mut self, state: &State) -> Self {
                match &mut self { $(Self::$kind(record) => $id::undo(Arc::make_mut(record), state),)* }
                self
            }

            pub(crate) fn with_secrets(&mut self, change: impl Fn(&mut crate::Sealed)) {
                match self { $(Self::$kind(record) => change_secrets::<$id>(Arc::make_mut(record), change),)* }
            }
        }

        /// Stored as the number of its table, and its row there.
        impl<C> minicbor::Encode<C> for ConfiguredRecord {
            fn encode<W: minicbor::encode::Write>(
                &self,
                encoder: &mut minicbor::Encoder<W>,
                _: &mut C,
            ) -> Result<(), minicbor::encode::Error<W::Error>> {
                let table = match self { $(Self::$kind(_) => $table,)* };
                encoder.array(2)?.u8(table)?.bytes(&self.as_any().to_bytes())?.ok()
            }
        }

        impl<'b, C> minicbor::Decode<'b, C> for ConfiguredRecord {
            fn decode(decoder: &mut minicbor::Decoder<'b>, _: &mut C) -> Result<Self, minicbor::decode::Error> {
                let (table, row): (u8, &minicbor::bytes::ByteSlice) = decoder.decode()?;
                match table {
                    $($table => Ok(Self::$kind(Arc::new(minicbor::decode(row)?))),)*
                    _ => Err(minicbor::decode::Error::unknown_variant(table.into())),
                }
            }
        }

        /// All configured objects of a state.
        #[derive(Debug, Clone, Default)]
        pub(crate) struct Stores {
            $($all: Store<$id, $settings>,)*
        }

        impl State {
            $(
                pub fn $find(&self, id: $id) -> Option<&Arc<$kind>> {
                    self.stores().$all.find(id)
                }

                pub fn $by_name(&self, name: &str) -> Option<&Arc<$kind>> {
                    self.stores().$all.named(name)
                }

                /// In the order in which they are listed.
                pub fn $all(&self) -> impl Iterator<Item = &Arc<$kind>> {
                    self.stores().$all.listed()
                }
            )*

            /// The record, if this is a configured object that exists.
            pub(crate) fn record(&self, object: Object) -> Option<&dyn AnyRecord> {
                match object {
                    $(Object::$kind(id) => Some(&**self.$find(id)?),)*
                    _ => None,
                }
            }

            /// The records of one kind, by ID.
            pub(crate) fn records(&self, kind: ConfiguredKind) -> Box<dyn Iterator<Item = &dyn AnyRecord> + Send + '_> {
                match kind {
                    $(ConfiguredKind::$kind => Box::new(self.stores().$all.by_id().map(|it| &**it as &dyn AnyRecord)),)*
                }
            }

            /// The configured objects that refer to this one, in the order of the table.
            pub(crate) fn referring_to(&self, object: Object) -> Referrers<'_> {
                let kinds: Vec<Referrers<'_>> = vec![$(Box::new(self.stores().$all.referring_to(object))),*];
                Box::new(kinds.into_iter().flatten())
            }

            /// Stores a row of a snapshot.
            pub(crate) fn load(&mut self, kind: ConfiguredKind, bytes: &[u8]) -> Result<(), Undecodable> {
                match kind { $(ConfiguredKind::$kind => self.put_record::<$id>(Arc::new(codec::from_bytes(bytes)?)),)* }
                Ok(())
            }

            pub(crate) fn save(&mut self, record: &ConfiguredRecord) {
                match record { $(ConfiguredRecord::$kind(record) => self.save_record::<$id>(record),)* }
            }

            pub(crate) fn delete(&mut self, object: Object) {
                match object {
                    $(Object::$kind(id) => self.drop_record(id),)*
                    _ => {}
                }
            }

            /// Changes the sealed fields of the configured objects at this place.
            pub(crate) fn with_secrets_at(&mut self, place: SealedPlace, change: impl Fn(&mut crate::Sealed)) {
                match place {
                    $($(SealedPlace::$place(id) => self.with_secrets(id, change),)?)*
                    SealedPlace::ProxyPassword => { $(self.with_secrets_of_proxied::<$id>(&change);)* }
                    _ => {}
                }
            }
        }

        impl Object {
            pub(crate) fn kind_and_number(self) -> Option<(ConfiguredKind, u64)> {
                match self {
                    $(Self::$kind(id) => Some((ConfiguredKind::$kind, id.0)),)*
                    _ => None,
                }
            }

            pub(crate) fn configured_id(&self) -> Option<&dyn std::fmt::Display> {
                match self {
                    $(Self::$kind(id) => Some(id),)*
                    _ => None,
                }
            }
        }

        /// An enum, so that two kinds cannot have the same number.
        #[repr(u8)]
        enum SecretField {
            $($($place = $field,)?)*
        }

        impl SealedPlace {
            /// The [`WithSecrets::FIELD`] and the ID, if this is a configured object.
            pub fn configured(self) -> Option<(u8, u64)> {
                match self {
                    $($(Self::$place(id) => Some(($id::FIELD, id.0)),)?)*
                    _ => None,
                }
            }
        }

        /// The pattern for every `SealedPlace` of a configured object.
        #[doc(hidden)]
        #[macro_export]
        macro_rules! __configured_place {
            () => { $($(| $crate::SealedPlace::$place(_))?)* };
        }
        pub use __configured_place as configured_place;

        impl ChangeKind {
            /// The kind and the action, if this is one of the five changes to a configured object.
            pub fn configured(self) -> Option<(ConfiguredKind, ConfiguredAction)> {
                match self {
                    $(
                        Self::$create => Some((ConfiguredKind::$kind, ConfiguredAction::Create)),
                        Self::$configure => Some((ConfiguredKind::$kind, ConfiguredAction::Configure)),
                        Self::$disable => Some((ConfiguredKind::$kind, ConfiguredAction::Disable)),
                        Self::$enable => Some((ConfiguredKind::$kind, ConfiguredAction::Enable)),
                        Self::$delete => Some((ConfiguredKind::$kind, ConfiguredAction::Delete)),
                    )*
                    _ => None,
                }
            }
        }

        /// The pattern for every configured `Object`. Unlike `_`, it leaves a `match` exhaustive.
        macro_rules! configured_object {
            () => { $(Object::$kind(_))|* };
        }

        /// The pattern for every `ChangeKind` of a configured object.
        macro_rules! configured_change {
            () => {
                $(ChangeKind::$create | ChangeKind::$configure | ChangeKind::$disable | ChangeKind::$enable
                    | ChangeKind::$delete)|*
            };
        }
        pub(crate) use {configured_change, configured_object};

        $(
            impl Configured for $id {
                type Settings = $settings;
                const KIND: ConfiguredKind = ConfiguredKind::$kind;

                fn all(state: &State) -> impl Iterator<Item = &Arc<$kind>> + Send { state.$all() }
                fn count(state: &State) -> usize { state.stores().$all.count() }
                fn find(self, state: &State) -> Option<&Arc<$kind>> { state.$find(self) }
                fn named(name: &str, state: &State) -> Option<Self> { Some(state.$by_name(name)?.id) }
                fn object(self) -> Object { Object::$kind(self) }

                fn create(self, settings: $settings) -> Change { Change::$create(Create { id: self, settings }) }
                fn configure(self, expected: Option<Revision>, settings: $settings) -> Change {
                    Change::$configure(Configure { id: self, expected, settings })
                }
                fn disable(self, expected: Option<Revision>) -> Change { Change::$disable(Disable { id: self, expected }) }
                fn enable(self, expected: Option<Revision>) -> Change { Change::$enable(Enable { id: self, expected }) }
                fn delete(self, expected: Option<Revision>) -> Change { Change::$delete(Delete { id: self, expected }) }
            }

            $(impl WithSecrets for $id {
                const FIELD: u8 = SecretField::$place as u8;
            })?

            const _: () = assert!(
                $id::SECRETS.is_some() == $id::PLACE.is_some(),
                concat!(stringify!($kind), " needs both `secrets` in the table of kinds and `SECRETS`, or neither"),
            );

            impl Registered for $id {
                $(const PLACE: Option<fn(Self) -> SealedPlace> = Some(SealedPlace::$place);)?

                fn store(state: &State) -> &Store<Self, $settings> { &state.stores().$all }
                fn store_mut(state: &mut State) -> &mut Store<Self, $settings> { &mut state.stores_mut().$all }
                fn saved(record: $kind) -> Event { Event::Saved(ConfiguredRecord::$kind(Arc::new(record))) }

                fn change_kind(action: ConfiguredAction) -> ChangeKind {
                    match action {
                        ConfiguredAction::Create => ChangeKind::$create,
                        ConfiguredAction::Configure => ChangeKind::$configure,
                        ConfiguredAction::Disable => ChangeKind::$disable,
                        ConfiguredAction::Enable => ChangeKind::$enable,
                        ConfiguredAction::Delete => ChangeKind::$delete,
                    }
                }
            }

            impl From<u64> for $id {
                fn from(number: u64) -> Self { Self(number) }
            }

            impl From<$id> for u64 {
                fn from(id: $id) -> u64 { id.0 }
            }
        )*
    };
}
pub(super) use kinds;

/// Declares the enum in braces, with the variants that follow it.
macro_rules! append_variants {
    ({ $(#[$meta:meta])* pub enum $name:ident { $($own:tt)* } } $($added:tt)*) => {
        $(#[$meta])*
        pub enum $name { $($own)* $($added)* }
    };
}
pub(crate) use append_variants;
