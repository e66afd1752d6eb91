//! `quorate token create`: the only time that a token's secret is shown.

use std::{
    fs::File,
    io::Write,
    path::{Path, PathBuf},
};

use clap::{Args, ValueEnum};
use quorate_api::{Algorithm, Confidential, CreateToken, CreatedToken, TokenKind, TokenState, endpoints};

use super::{from_now, name_owner, start_ms, text};
use crate::{
    Context,
    api::Api,
    durations::{
        DurationArg, Span,
        Unit::{Hours, Seconds},
    },
    exit::{Done, Failure, OrFail},
    output::{facts, remark, say_aside},
    terminal,
};

#[derive(Debug, Args)]
pub(super) struct NewToken {
    /// User who gets the token
    #[arg(required_unless_present = "stock")]
    user: Option<String>,
    /// Create an unassigned token, to assign to a user later
    #[arg(long, conflicts_with = "user")]
    stock: bool,
    /// Kind of token
    #[arg(long, value_enum, default_value_t = Kind::Totp)]
    kind: Kind,
    /// Name of the token, shown to the user
    #[arg(long, default_value = "", hide_default_value = true)]
    name: String,
    /// TOTP, HOTP: account name shown in the app [default: the user's name]
    #[arg(long)]
    label: Option<String>,
    /// TOTP, HOTP: service name shown in the app [default: the issuer in the policy]
    #[arg(long)]
    issuer: Option<String>,
    /// TOTP, HOTP: digits per code, 6 to 8 [default: 6]
    #[arg(long)]
    digits: Option<u8>,
    /// TOTP: how long each code is shown [default: 30s]
    #[arg(long = "period", alias = "period-s", duration = Span::<u32>::of(Seconds))]
    period_s: Option<u32>,
    /// TOTP, HOTP: hash algorithm; most apps only support sha1 [default: sha1]
    #[arg(long, value_enum)]
    algorithm: Option<Hash>,
    /// TOTP, HOTP: read an existing seed from standard input, in base32
    #[arg(long, conflicts_with = "yubikey_stdin")]
    seed_stdin: bool,
    /// TOTP, HOTP: accept an existing seed of 10 to 15 bytes, which is weaker than RFC 4226 requires
    #[arg(long, requires = "seed_stdin")]
    allow_short_key: bool,
    /// First counter value (for TOTP, timestep) that has not been used in another system [default: 0]
    #[arg(long)]
    counter: Option<u64>,
    /// YubiKey: public ID, the first twelve letters of its codes
    #[arg(long)]
    public_id: Option<String>,
    /// YubiKey: read private identity and AES key from standard input, in hexadecimal, separated by a space
    #[arg(long)]
    yubikey_stdin: bool,
    /// Recovery: number of codes [default: 10]
    #[arg(long)]
    count: Option<u8>,
    /// Static, temporary: read the code from standard input
    #[arg(long, conflicts_with_all = ["yubikey_stdin", "seed_stdin"])]
    code_stdin: bool,
    /// SMS, voice: phone number, with its country code unless there is a default one; email: email address
    #[arg(long)]
    address: Option<String>,
    /// Temporary: how many times it can be used [default: 20]
    #[arg(long)]
    uses: Option<u32>,
    /// Temporary: suspend the user's other tokens while it is valid
    #[arg(long)]
    suspends_others: Option<bool>,
    /// Time from now until it expires [default: 1d for temporary and push, 7d for registration; at most 14d]
    #[arg(long = "lifetime", alias = "lasts-h", duration = Span::<u64>::ms(Some(Hours)))]
    lifetime_ms: Option<u64>,
    /// When the token becomes valid: a time from now (24h, 30d), or a date in UTC (2027-01-31, 2027-01-31T08:00)
    /// [default: now]
    #[arg(long, value_name = "TIME")]
    valid_from: Option<String>,
    /// Activate the token immediately, without verifying a first code
    #[arg(long)]
    verified: bool,
    /// Do not show the QR code
    #[arg(long)]
    no_qr: bool,
    /// TOTP, HOTP: write the QR code to a new SVG file. The file contains the secret, so delete it after you give it to
    /// the user
    #[arg(long, value_name = "FILE")]
    qr_svg: Option<PathBuf>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Kind {
    Totp,
    Hotp,
    Yubikey,
    Recovery,
    Static,
    Temporary,
    /// A single-use code that lets a user enrol a first token during a login
    Registration,
    Sms,
    Email,
    Voice,
    /// A phone that approves logins
    Push,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Hash {
    Sha1,
    Sha256,
    Sha512,
}

impl NewToken {
    pub(super) async fn perform(self, api: &Api, context: &Context) -> Done {
        let create = self.request()?;
        let qr_file = self.qr_file()?;
        let mut made: CreatedToken = match &self.user {
            Some(user) => api.tell(endpoints::CREATE_TOKEN, &[user], &create).await?,
            None => api.tell(endpoints::CREATE_STOCK, &[], &create).await?,
        };
        name_owner(api, &mut made.token).await;
        if self.kind == Kind::Static {
            remark("warning: a static code is a weak factor: anyone who has seen it can use it.");
            say_aside("Only applications that list the factor `static` accept it.");
        }
        if let Some((path, mut file)) = qr_file {
            let svg = made.otpauth_uri.as_ref().and_then(|uri| terminal::qr_svg(uri.expose()));
            let written = file.write_all(svg.unwrap_or_default().as_bytes());
            let written = written.and_then(|()| file.sync_all());
            written.or_fail(format!("cannot write {}", path.display()))?;
        }
        context.format.show(&made, |made| created(made, self.no_qr));
        Ok(())
    }

    /// The file for the QR code, created before the token: a token whose secret cannot be saved would be useless.
    fn qr_file(&self) -> Done<Option<(&Path, File)>> {
        let Some(path) = &self.qr_svg else { return Ok(None) };
        if !matches!(self.kind, Kind::Totp | Kind::Hotp) {
            return Err(Failure::refused("--qr-svg only works for the kinds totp and hotp"));
        }
        let file = terminal::create_private(path).or_fail(format!("cannot write {}", path.display()))?;
        Ok(Some((path, file)))
    }

    fn request(&self) -> Result<CreateToken, Failure> {
        let yubikey = terminal::secret_if(self.yubikey_stdin, "private identity and AES key")?;
        let halves = yubikey.as_ref().map(|line| {
            let what = "standard input must contain the private identity, a space and the AES key";
            line.expose().split_once(' ').ok_or_else(|| Failure::refused(what))
        });
        let (private_id, aes_key) = halves.transpose()?.unzip();
        Ok(CreateToken {
            kind: self.kind.into(),
            name: self.name.clone(),
            label: self.label.clone(),
            issuer: self.issuer.clone(),
            algorithm: self.algorithm.map(Algorithm::from),
            digits: self.digits,
            period_s: self.period_s,
            secret_base32: terminal::secret_if(self.seed_stdin, "seed")?,
            allow_short_key: self.allow_short_key,
            counter: self.counter,
            drift: None,
            public_id: self.public_id.clone(),
            private_id: private_id.map(Confidential::from),
            aes_key: aes_key.map(str::trim).map(Confidential::from),
            count: self.count,
            code: terminal::secret_if(self.code_stdin, "code")?,
            address: self.address.as_deref().map(Confidential::from),
            uses: self.uses,
            suspends_others: self.suspends_others.filter(|suspends| *suspends),
            valid_from_ms: self.valid_from.as_deref().map(start_ms).transpose()?,
            expires_ms: self.lifetime_ms.map(from_now),
            verified: self.verified.then_some(true),
        })
    }
}

impl From<Kind> for TokenKind {
    fn from(kind: Kind) -> Self {
        match kind {
            Kind::Totp => TokenKind::Totp,
            Kind::Hotp => TokenKind::Hotp,
            Kind::Yubikey => TokenKind::Yubikey,
            Kind::Recovery => TokenKind::Recovery,
            Kind::Static => TokenKind::Static,
            Kind::Temporary => TokenKind::Temporary,
            Kind::Registration => TokenKind::Registration,
            Kind::Sms => TokenKind::Sms,
            Kind::Email => TokenKind::Email,
            Kind::Voice => TokenKind::Voice,
            Kind::Push => TokenKind::Push,
        }
    }
}

impl From<Hash> for Algorithm {
    fn from(hash: Hash) -> Self {
        match hash {
            Hash::Sha1 => Algorithm::Sha1,
            Hash::Sha256 => Algorithm::Sha256,
            Hash::Sha512 => Algorithm::Sha512,
        }
    }
}

fn created(made: &CreatedToken, no_qr: bool) -> String {
    let exposed = |secret: &Option<Confidential>| secret.as_ref().map(|secret| secret.expose().to_owned());
    let uri = exposed(&made.otpauth_uri);
    let mut shown = text(&made.token);
    if let Some(qr) = uri.as_deref().filter(|_| !no_qr).and_then(terminal::qr) {
        shown += &format!("\n\nScan this with an authenticator app:\n\n{qr}");
    }
    let phone = exposed(&made.phone_uri);
    if let Some(qr) = phone.as_deref().filter(|_| !no_qr).and_then(terminal::qr) {
        shown += &format!("\n\nScan this with the phone that will approve logins:\n\n{qr}");
    }
    let mut once = Vec::new();
    once.extend(phone.map(|uri| ("enrolment link", uri)));
    once.extend(uri.map(|uri| ("URI", uri)));
    once.extend(exposed(&made.secret_base32).map(|seed| ("seed", seed)));
    once.extend(exposed(&made.private_id).map(|id| ("private identity", id)));
    once.extend(exposed(&made.aes_key).map(|key| ("AES key", key)));
    once.extend(made.codes.iter().map(|code| ("code", code.expose().to_owned())));
    // An address has no secret.
    if !once.is_empty() {
        shown += &format!("\n\nShown only this once:\n{}", facts(&once));
    }
    if made.token.kind == TokenKind::Push {
        shown += "\n\nInactive until the phone is enrolled. In a terminal: quorate phone enrol -";
    } else if made.token.state == TokenState::Unverified {
        let id = &made.token.id;
        let send = match made.token.address {
            Some(_) => format!("\n  quorate token send {id}"),
            None => String::new(),
        };
        shown += &format!("\n\nInactive until its first code is verified:{send}\n  quorate token verify {id} CODE");
    }
    shown
}
