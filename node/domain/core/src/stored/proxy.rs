//! The HTTP proxy of a configured object or of a cluster setting.

use std::fmt;

use minicbor::{Decode, Decoder, Encode, Encoder, data::Type, decode, encode};

use crate::{
    audit::values::{Values, list, secret},
    values::{
        ids::Sealed,
        level::{Level, LevelRule},
    },
};

/// An HTTP proxy. It is displayed as `[USER@]HOST:PORT`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HttpProxy {
    /// `HOST:PORT`.
    pub server: Box<str>,
    /// The user name and password for basic authentication.
    pub account: Option<Box<(String, Sealed)>>,
}

impl HttpProxy {
    pub fn password(&self) -> Option<&Sealed> {
        self.account.as_ref().map(|account| &account.1)
    }

    pub(crate) fn password_mut(&mut self) -> Option<&mut Sealed> {
        self.account.as_mut().map(|account| &mut account.1)
    }

    pub(crate) fn required_level(proxy: Option<&Self>) -> Level {
        match proxy.and_then(Self::password) {
            Some(_) => LevelRule::ProxyAccounts.level(),
            None => Level::FIRST,
        }
    }
}

/// The proxy at this `HOST:PORT`, without an account.
impl From<&str> for HttpProxy {
    fn from(server: &str) -> Self {
        Self {
            server: server.into(),
            account: None,
        }
    }
}

impl fmt::Display for HttpProxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.account.as_deref() {
            Some((user, _)) => write!(f, "{user}@{}", self.server),
            None => f.write_str(&self.server),
        }
    }
}

/// Without an account, it is stored as a text, as it was before level 5.
impl<C> Encode<C> for HttpProxy {
    fn encode<W: encode::Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), encode::Error<W::Error>> {
        match self.account.as_deref() {
            Some((user, password)) => (&self.server, user, password).encode(encoder, context),
            None => encoder.str(&self.server)?.ok(),
        }
    }
}

impl<'b, C> Decode<'b, C> for HttpProxy {
    fn decode(decoder: &mut Decoder<'b>, context: &mut C) -> Result<Self, decode::Error> {
        if decoder.datatype()? == Type::String {
            return decoder.str().map(Self::from);
        }
        let (server, user, password): (Box<str>, String, Sealed) = decoder.decode_with(context)?;
        let account = Some(Box::new((user, password)));
        Ok(Self { server, account })
    }
}

impl Values {
    pub(crate) fn proxy(&mut self, prefix: &str, proxy: Option<&HttpProxy>) {
        self.put(format!("{prefix}proxy"), list(proxy));
        self.put(
            format!("{prefix}proxy_password"),
            proxy.and_then(HttpProxy::password).and_then(secret),
        );
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::{
        stored::{
            configured::{Captcha, CaptchaId, CaptchaSettings},
            state::{Resealed, State},
        },
        values::ids::Revision,
    };

    #[test]
    fn a_key_rotation_finds_and_replaces_the_password() {
        let sealed_by = |key: u8| Sealed::from(vec![0, 0, 0, key, 7]);
        let proxy = HttpProxy {
            account: Some(Box::new(("u".to_owned(), sealed_by(1)))),
            ..HttpProxy::from("a:1")
        };
        let mut state = State::default();
        state.put_record(Arc::new(Captcha {
            id: CaptchaId(1),
            settings: CaptchaSettings {
                proxy: Some(proxy),
                ..CaptchaSettings::default()
            },
            enabled: true,
            revision: Revision(1),
            epoch: 0,
        }));
        let (place, former) = state
            .not_sealed_by(2)
            .map(|(place, it)| (place, it.digest()))
            .next()
            .unwrap();
        let sealed = sealed_by(2);
        state.reseal(&Resealed { place, former, sealed });
        assert_eq!([1, 2].map(|key| state.not_sealed_by(key).count()), [1, 0]);
    }

    #[test]
    fn a_proxy_keeps_its_bytes() {
        let plain = HttpProxy::from("a:1");
        let with_account = HttpProxy {
            account: Some(Box::new(("u".to_owned(), Sealed::from(vec![7_u8])))),
            ..plain.clone()
        };
        for (proxy, bytes) in [
            (plain, &b"\x63a:1"[..]),
            (with_account, &b"\x83\x63a:1\x61u\x41\x07"[..]),
        ] {
            assert_eq!(minicbor::to_vec(&proxy).unwrap(), bytes);
            assert_eq!(minicbor::decode::<HttpProxy>(bytes).unwrap(), proxy);
        }
    }
}
