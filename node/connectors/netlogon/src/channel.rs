//! Sets up the secure channel (MS-NRPC §3.1.4.1).

use quorate_chap::{MsChapV2, NtHash, Success};
use tokio::net::TcpStream;

use crate::Error;
use crate::limits::{NETBIOS_NAME_BYTES_MAX, USER_NAME_UNITS_MAX};
use crate::logon::{self, Rejection, User};
use crate::ndr::{Reader, Writer};
use crate::pdu::Syntax;
use crate::rpc::Connection;
use crate::session_key::{SessionKey, nonce, verify};

const SERVER_REQ_CHALLENGE: u16 = 4;
const LOGON_GET_CAPABILITIES: u16 = 21;
const SERVER_AUTHENTICATE_3: u16 = 26;
const LOGON_SAM_LOGON_EX: u16 = 39;

const WORKSTATION_SECURE_CHANNEL: u16 = 2;

/// AES and secure RPC (§3.1.4.2).
const REQUIRED_OPTIONS: u32 = 0x4100_0000;
/// The options that domain members usually offer, without RC4.
const OFFERED_OPTIONS: u32 = 0x612f_fffb;

/// The query level for the negotiated options. Level 2, which older controllers lack, would only reveal the removal
/// of options that are not required here.
const SERVER_CAPABILITIES: u32 = 1;

/// An `NL_AUTH_MESSAGE` request, before the NetBIOS names of the domain and the computer (§2.2.1.3.1).
const NEGOTIATE_WITH_NETBIOS_NAMES: [u8; 8] = [0, 0, 0, 0, 3, 0, 0, 0];

/// A computer account.
#[derive(Clone)]
pub struct Account {
    /// The NetBIOS name of its domain.
    pub domain: String,
    /// The NetBIOS name of the computer, without a `$`.
    pub computer: String,
    /// The hash of its password.
    pub password: NtHash,
}

/// Whether this can be a name in an [`Account`]. Only ASCII is allowed, because the controller's code page is unknown.
pub fn is_netbios_name(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_graphic() && !br#"\/:*?"<>|"#.contains(&byte);
    (1..=NETBIOS_NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(is_allowed)
}

/// A session key that a controller has agreed to.
pub struct Session {
    account: Account,
    /// The controller's name, after two backslashes.
    server: String,
    key: SessionKey,
    credential: [u8; 8],
    options: u32,
}

/// Agrees on a session key with the controller that calls itself `host_name`. This ends the account's earlier session.
///
/// # Errors
/// [`Error`].
pub async fn negotiate(netlogon: TcpStream, host_name: &str, account: &Account) -> Result<Session, Error> {
    let mut connection = Connection::bind(netlogon, Syntax::NETLOGON, None).await?;
    let (server, computer, challenge) = (format!(r"\\{host_name}"), &account.computer, client_challenge()?);

    let mut arguments = Writer::default();
    arguments.pointer().string(&server).string(computer).bytes(&challenge);
    let server_challenge = read_challenge(&connection.call(SERVER_REQ_CHALLENGE, &arguments.finish()).await?)?;
    let key = SessionKey::new(&account.password, challenge, server_challenge);
    let credential = key.credential(challenge);

    arguments.pointer().string(&server).string(&format!("{computer}$"));
    arguments.u16(WORKSTATION_SECURE_CHANNEL).string(computer);
    arguments.bytes(&credential).u32(OFFERED_OPTIONS);
    let results = connection.call(SERVER_AUTHENTICATE_3, &arguments.finish()).await?;
    let options = read_options(&results, key.credential(server_challenge))?;
    Ok(Session {
        account: account.clone(),
        server,
        key,
        credential,
        options,
    })
}

/// A sealed connection to a controller. Drop it after an error, and after a call that was cancelled.
pub struct Channel {
    connection: Connection,
    session: Session,
}

impl Channel {
    /// Seals a new connection to the session's controller, and verifies that no one has changed the negotiation.
    /// `now_s` is the time in seconds since 1970.
    ///
    /// # Errors
    /// [`Error`].
    pub async fn open(netlogon: TcpStream, session: Session, now_s: u32) -> Result<Self, Error> {
        let Account { domain, computer, .. } = &session.account;
        let token = [
            &NEGOTIATE_WITH_NETBIOS_NAMES,
            format!("{domain}\0{computer}\0").as_bytes(),
        ]
        .concat();
        let mut connection = Connection::bind(netlogon, Syntax::NETLOGON, Some((session.key.clone(), &token))).await?;

        let mut arguments = Writer::default();
        arguments.string(&session.server).pointer().string(computer);
        arguments.align(4).bytes(&session.authenticator(now_s)).u32(now_s);
        // The return authenticator is sent empty.
        arguments.bytes(&[0; 12]).u32(SERVER_CAPABILITIES);
        let results = connection.call(LOGON_GET_CAPABILITIES, &arguments.finish()).await?;
        check_capabilities(&results, session.authenticator(now_s.wrapping_add(1)), session.options)?;
        Ok(Self { connection, session })
    }

    /// Asks the controller whether the response was calculated from this user's password.
    ///
    /// # Errors
    /// [`Error`] if there is no verdict.
    pub async fn check(&mut self, user: &User, response: &MsChapV2) -> Result<Result<Success, Rejection>, Error> {
        if !(1..=USER_NAME_UNITS_MAX).contains(&user.name.encode_utf16().count()) {
            return Ok(Err(Rejection::NoSuchUser));
        }
        let arguments = logon::arguments(&self.session.server, &self.session.account, &user.name, response);
        let results = self.connection.call(LOGON_SAM_LOGON_EX, &arguments).await?;
        Ok(logon::read_verdict(&results, &user.sid)?.map(|key| response.success(&key)))
    }
}

impl Session {
    /// Only the low half of the stored credential is increased, without a carry (§3.1.4.5).
    fn authenticator(&self, increment: u32) -> [u8; 8] {
        let mut sum = self.credential;
        let low = u64::from_le_bytes(sum) as u32;
        sum[..4].copy_from_slice(&low.wrapping_add(increment).to_le_bytes());
        self.key.credential(sum)
    }
}

/// Controllers refuse a challenge unless one of its first five bytes is unique among them.
fn client_challenge() -> Result<[u8; 8], Error> {
    loop {
        let challenge = nonce()?;
        if !challenge[1..5].contains(&challenge[0]) {
            return Ok(challenge);
        }
    }
}

pub(crate) fn read_challenge(results: &[u8]) -> Result<[u8; 8], Error> {
    let mut reader = Reader::new(results);
    let challenge = reader.bytes()?;
    check_status(reader.u32()?).map(|()| challenge)
}

pub(crate) fn read_options(results: &[u8], expected_credential: [u8; 8]) -> Result<u32, Error> {
    let mut reader = Reader::new(results);
    let (credential, options, _rid) = (reader.take(8)?, reader.u32()?, reader.u32()?);
    check_status(reader.u32()?)?;
    if options & REQUIRED_OPTIONS != REQUIRED_OPTIONS {
        return Err(Error::Downgrade);
    }
    verify(credential, &expected_credential).map(|()| options)
}

pub(crate) fn check_capabilities(results: &[u8], expected_credential: [u8; 8], negotiated: u32) -> Result<(), Error> {
    let mut reader = Reader::new(results);
    let (credential, _time, _level, options) = (reader.take(8)?, reader.u32()?, reader.u32()?, reader.u32()?);
    check_status(reader.u32()?)?;
    verify(credential, &expected_credential)?;
    (options == negotiated).then_some(()).ok_or(Error::Downgrade)
}

fn check_status(status: u32) -> Result<(), Error> {
    (status == 0).then_some(()).ok_or(Error::Account(status))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_controller_must_prove_the_password_and_agree_to_aes_and_sealing() {
        let reply = |options| Writer::default().bytes(&[1; 8]).u32(options).u32(1_105).u32(0).finish();
        assert!(read_options(&reply(OFFERED_OPTIONS), [1; 8]).is_ok());
        assert!(matches!(
            read_options(&reply(OFFERED_OPTIONS), [2; 8]),
            Err(Error::NotAuthentic)
        ));
        for options in [0x602f_ffff, 0x212f_ffff] {
            assert!(matches!(read_options(&reply(options), [1; 8]), Err(Error::Downgrade)));
        }
    }

    #[test]
    fn the_sealed_capabilities_must_be_the_negotiated_ones() {
        let reply = Writer::default().bytes(&[1; 8]).u32(0).u32(1).u32(7).u32(0).finish();
        assert!(check_capabilities(&reply, [1; 8], 7).is_ok());
        assert!(matches!(
            check_capabilities(&reply, [2; 8], 7),
            Err(Error::NotAuthentic)
        ));
        assert!(matches!(check_capabilities(&reply, [1; 8], 3), Err(Error::Downgrade)));
    }
}
