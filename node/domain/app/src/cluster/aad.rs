//! The associated data that binds each sealed value in the state to its place.

use quorate_core::{SealedPlace, State, WithSecrets, configured_place};
use quorate_seal::{Aad, Field};

/// The associated data of the sealed fields of a configured object.
pub fn secret_aad<Id: WithSecrets>(id: Id) -> Aad {
    const {
        assert!(
            !Field::is_reserved(Id::FIELD),
            "another sealed field has the number of this kind"
        )
    };
    Aad {
        field: Field::Configured(Id::FIELD),
        record: id.into(),
    }
}

/// The associated data of the value at this place.
pub(crate) fn aad_of(state: &State, place: SealedPlace) -> Option<Aad> {
    let (field, record) = match place {
        SealedPlace::Authority => return Some(ca_key_aad(&state.cluster()?.id)),
        SealedPlace::Password(id) => (Field::UserPassword, id.0),
        SealedPlace::Pin(id) => (Field::UserPin, id.0),
        SealedPlace::Remembered(id) => (Field::RememberedPassword, id.0),
        SealedPlace::RecentPassword(id) => (Field::RecentPassword, id.0),
        SealedPlace::Token(id) => (Field::TokenSecret, id.0),
        SealedPlace::SentCode(_, id) => (Field::SentCode, id.0),
        SealedPlace::Notice(id) => (Field::Notice, id.0),
        SealedPlace::S3Secret => (Field::S3Secret, 0),
        SealedPlace::HttpsKey => (Field::HttpsKey, 0),
        SealedPlace::AcmeKey => (Field::AcmeKey, 0),
        SealedPlace::ProxyPassword => (Field::ProxyPassword, 0),
        SealedPlace::ApiToken(id) => (Field::ApiTokenVerifier, id.0),
        SealedPlace::JoinToken(id) => (Field::JoinTokenSecret, id.0),
        configured_place!() => place.configured().map(|(field, id)| (Field::Configured(field), id))?,
    };
    Some(Aad { field, record })
}

/// The CA key has no ID of its own, so the first half of the cluster's ID is used.
pub(crate) fn ca_key_aad(cluster_id: &[u8; 16]) -> Aad {
    let (half, _) = cluster_id
        .split_first_chunk()
        .expect("invariant: sixteen bytes have a first half");
    Aad {
        field: Field::ClusterCaKey,
        record: u64::from_be_bytes(*half),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_sealed_and_rotated_with_the_released_numbers() {
        fn check<Id: WithSecrets>(place: fn(Id) -> SealedPlace, field: u8) {
            let (id, field) = (Id::from(7), Field::Configured(field));
            let released = Aad { field, record: 7 };
            assert_eq!(secret_aad(id), released);
            assert_eq!(aad_of(&State::default(), place(id)), Some(released));
        }
        check(SealedPlace::Client, 3);
        check(SealedPlace::Directory, 8);
        check(SealedPlace::Gateway, 41);
        check(SealedPlace::Captcha, 74);
        check(SealedPlace::SigningKey, 110);
        check(SealedPlace::AddressSource, 125);
        check(SealedPlace::AlertReceiver, 150);
        check(SealedPlace::SyslogServer, 151);
        check(SealedPlace::TlsProfile, 160);
        check(SealedPlace::Upstream, 161);
        check(SealedPlace::ReplyRule, 169);
    }
}
