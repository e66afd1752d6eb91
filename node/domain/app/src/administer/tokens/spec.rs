//! New tokens: validating settings, generating and sealing secrets, and the enrolment data that the owner sees once.

use quorate_core::change::CreateToken;
use quorate_core::method::{self, SALT_BYTES, STATIC_DIGITS, TEMPORARY_DIGITS};
use quorate_core::{
    Channel, Level, OtpAlgorithm, Sealed, TokenId, TokenKind, UserId, UserName, limits as core_limits, otp,
};
use quorate_credentials::otpauth;
use quorate_message::msg;
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::Tokens;
use crate::clients::fields::FieldErrors;
use crate::limits;
use crate::users::address;

/// The settings of a new token.
pub struct TokenSpec {
    /// What the user calls it; may be empty.
    pub name: String,
    /// What an authenticator app calls the account. `None` for the user's name.
    pub label: Option<String>,
    /// What an authenticator app calls the service. `None` for the cluster's issuer.
    pub issuer: Option<String>,
    pub kind: TokenKind,
    pub material: Material,
    /// Whether a seed may be shorter than RFC 4226 requires.
    pub allows_short_key: bool,
    /// Whether the token is active at once. `None` for the default: yes if its secret existed before or does not have
    /// to be entered anywhere.
    pub verified: Option<bool>,
    /// The first counter value that was not used elsewhere (TOTP: timestep; YubiKey: plug-ins times 256 plus codes
    /// since).
    pub counter: u64,
    /// TOTP: how many timesteps the token's clock is ahead, as another product found.
    pub drift: i8,
    /// Expiry time in ms since 1970. The default for a temporary code is [`limits::TEMPORARY_LIFETIME`] from now.
    pub expires_ms: Option<u64>,
    /// Start of validity in ms since 1970; before this, no code matches.
    pub valid_from_ms: Option<u64>,
}

/// The source of a token's secret.
pub enum Material {
    /// Generated here.
    Drawn,
    /// The seed of a TOTP or HOTP token.
    Seed(Zeroizing<Vec<u8>>),
    /// A YubiKey's AES key and private ID.
    Yubikey {
        key: Zeroizing<Vec<u8>>,
        private_id: Zeroizing<Vec<u8>>,
    },
    /// A static or a temporary code.
    Code(Zeroizing<String>),
    /// Where codes are sent: a phone number or an email address, as typed.
    Address(Zeroizing<String>),
}

impl Default for TokenSpec {
    fn default() -> Self {
        Self {
            name: String::new(),
            label: None,
            issuer: None,
            kind: TokenKind::DEFAULT,
            material: Material::Drawn,
            allows_short_key: false,
            verified: None,
            counter: 0,
            drift: 0,
            expires_ms: None,
            valid_from_ms: None,
        }
    }
}

/// What the owner needs to set up a token. Shown only once: afterwards the secret exists only in sealed form.
#[derive(Default)]
pub struct Enrolment {
    /// `otpauth://…`, to be shown as a QR code.
    pub otpauth_uri: Option<Zeroizing<String>>,
    /// The seed for manual entry: base 32 without padding (RFC 4648 section 6).
    pub seed_base32: Option<Zeroizing<String>>,
    /// A YubiKey's AES key and private ID in hexadecimal, to be written to the device.
    pub yubikey: Option<(Zeroizing<String>, Zeroizing<String>)>,
    /// Codes for the owner to write down.
    pub codes: Vec<Zeroizing<String>>,
    /// `quorate-phone:…`, with which a phone can enrol once.
    pub phone_uri: Option<Zeroizing<String>>,
}

/// What an authenticator app shows beside the codes.
struct Caption {
    issuer: String,
    account: String,
}

impl TokenSpec {
    pub(crate) fn check(&self, errors: &mut FieldErrors) {
        errors.check_label("name", &self.name, true);
        self.check_caption(errors);
        self.check_kind(errors);
        self.check_material(errors);
        if self.counter != 0 && !self.kind.is_device() {
            errors.add("counter", msg::is_only_for_devices(), msg::omit_field());
        }
        let is_bounded = self.drift.unsigned_abs() <= core_limits::DRIFT_MAX.unsigned_abs();
        if self.drift != 0 && !(is_bounded && matches!(self.kind, TokenKind::Totp { .. })) {
            errors.add("drift", msg::drift_not_applicable(), msg::omit_and_resync());
        }
        let period = self.valid_from_ms.zip(self.expires_ms);
        if period.is_some_and(|(from_ms, end_ms)| from_ms >= end_ms) {
            errors.add("valid_from_ms", msg::is_not_before_expiry(), msg::use_earlier_time());
        }
    }

    fn check_caption(&self, errors: &mut FieldErrors) {
        for (field, text) in [("label", &self.label), ("issuer", &self.issuer)] {
            let Some(text) = text else { continue };

            if otp::fits_label(text) {
                errors.check_label(field, text, false);
            } else {
                let hint = msg::use_issuer(core_limits::ISSUER_BYTES);
                errors.add(field, msg::is_too_long_or_has_colon(), hint);
            }
        }
    }

    fn check_kind(&self, errors: &mut FieldErrors) {
        if self.kind == TokenKind::Push && self.verified == Some(true) {
            errors.add("verified", msg::is_not_for_phones(), msg::omit_for_phones());
        }
        let (uses, codes) = (core_limits::TEMPORARY_USES_MAX, core_limits::CODES_PER_SHEET);
        match self.kind {
            TokenKind::Totp { digits, period_s, .. } => {
                check_digits(errors, digits);
                let periods = core_limits::TOTP_PERIOD_S;
                let hint = msg::use_range_seconds(periods.start(), periods.end());
                errors.require(periods.contains(&period_s), "period_s", msg::is_out_of_range(), hint);
            }
            TokenKind::Hotp { digits, .. } => check_digits(errors, digits),
            TokenKind::Recovery { codes: count } => {
                let hint = msg::use_range_codes(1, codes);
                errors.require((1..=codes).contains(&count), "count", msg::is_out_of_range(), hint);
            }
            TokenKind::Temporary { uses: count, .. } => {
                let hint = msg::use_range(1, uses);
                errors.require((1..=uses).contains(&count), "uses", msg::is_out_of_range(), hint);
            }
            TokenKind::Passkey => errors.add("kind", msg::passkey_only_by_owner(), msg::owner_adds_passkey()),
            TokenKind::Yubikey { .. }
            | TokenKind::Static
            | TokenKind::Sent { .. }
            | TokenKind::Push
            | TokenKind::Registration => (),
        }
    }

    fn check_material(&self, errors: &mut FieldErrors) {
        match (&self.material, self.kind) {
            (material, TokenKind::Sent { channel }) => check_address(errors, material, channel),
            (Material::Drawn, _) => (),
            (Material::Seed(seed), TokenKind::Totp { .. } | TokenKind::Hotp { .. }) => self.check_seed(errors, seed),
            (Material::Yubikey { key, private_id }, TokenKind::Yubikey { .. }) => {
                if key.len() != limits::YUBIKEY_KEY_BYTES {
                    errors.add("aes_key", msg::has_wrong_length(), msg::use_hexadecimal_digits(32));
                }
                if private_id.len() != limits::YUBIKEY_PRIVATE_ID_BYTES {
                    errors.add("private_id", msg::has_wrong_length(), msg::use_hexadecimal_digits(12));
                }
            }
            (Material::Code(code), TokenKind::Static | TokenKind::Temporary { .. }) => {
                let digits = code_digits(self.kind);
                if code.len() != digits || !code.bytes().all(|byte| byte.is_ascii_digit()) {
                    errors.add("code", msg::has_invalid_format(), msg::use_digits(digits));
                }
            }
            (Material::Address(_), _) => errors.add("address", msg::is_only_for_sent_codes(), msg::omit_field()),
            (Material::Seed(_), _) => errors.add("seed", msg::is_only_for_oath(), msg::omit_field()),
            (Material::Yubikey { .. }, _) => errors.add("aes_key", msg::is_only_for_yubikeys(), msg::omit_field()),
            (Material::Code(_), _) => errors.add("code", msg::is_only_for_fixed_codes(), msg::omit_field()),
        }
    }

    fn check_seed(&self, errors: &mut FieldErrors, seed: &[u8]) {
        let bounds = match self.allows_short_key {
            true => limits::SHORT_SEED_BYTES,
            false => limits::SEED_BYTES,
        };
        let hint = match limits::SHORT_SEED_BYTES.contains(&seed.len()) {
            true => msg::use_longer_key_or_allow(bounds.start(), bounds.end()),
            false => msg::use_range_bytes(bounds.start(), bounds.end()),
        };
        errors.require(bounds.contains(&seed.len()), "seed", msg::has_wrong_length(), hint);
    }

    /// A secret that was generated here has to be entered in a device, which can go wrong. A written-down code needs no
    /// check.
    fn is_verified(&self) -> bool {
        // Only a code proves that someone reads what is sent to an address, and a phone is verified when it enrols.
        if self.kind.is_on_request() {
            return self.verified.unwrap_or(false);
        }
        self.verified
            .unwrap_or(!self.kind.is_device() || !matches!(self.material, Material::Drawn))
    }
}

impl Tokens {
    /// Generates the random parts of a token and seals its secret.
    pub(crate) fn draft_token(
        &self,
        user: UserId,
        owner: Option<&UserName>,
        spec: TokenSpec,
    ) -> (CreateToken, Enrolment) {
        let id = TokenId(self.submitter.random_id());
        let verified = spec.is_verified();
        let begins_ms = self.submitter.clock.now_ms().max(spec.valid_from_ms.unwrap_or(0));
        let expires_ms = match spec.kind {
            TokenKind::Temporary { .. } => spec.expires_ms.or(Some(begins_ms.saturating_add(TEMPORARY_MS))),
            TokenKind::Registration => spec.expires_ms.or(Some(begins_ms.saturating_add(REGISTRATION_MS))),
            TokenKind::Push => spec.expires_ms.or(Some(begins_ms.saturating_add(PHONE_ENROLMENT_MS))),
            _ => spec.expires_ms,
        };
        let hint = self::hint(&spec);
        let caption = Caption {
            account: self.account(id, (user, owner), &spec),
            issuer: spec.issuer.unwrap_or_else(|| self.submitter.state().issuer()),
        };
        let (secret, enrolment) = self.secret_of(id, &caption, spec.counter, spec.kind, spec.material);
        let create = CreateToken {
            id,
            user,
            name: spec.name.into(),
            kind: spec.kind,
            secret,
            verified,
            counter: spec.counter,
            expires_ms,
            hint,
            valid_from_ms: spec.valid_from_ms,
            // Members of release 0.1 do not know it: until they are upgraded, the token finds its step by its codes.
            drift: Some(spec.drift).filter(|drift| *drift != 0 && self.submitter.state().level() >= Level::SECOND),
            ceiling: None,
        };
        (create, enrolment)
    }

    /// What authenticator apps call the account of a new token: different for each of a user's tokens.
    fn account(&self, id: TokenId, (user, owner): (UserId, Option<&UserName>), spec: &TokenSpec) -> String {
        let Some(label) = spec.label.clone().or_else(|| owner.map(ToString::to_string)) else {
            return id.to_string();
        };
        let state = self.submitter.state();
        let is_in_app = |kind| matches!(kind, TokenKind::Totp { .. } | TokenKind::Hotp { .. });
        let has_another = owner.is_some() && state.tokens_of(user).any(|token| is_in_app(token.kind));
        otpauth::account(&label, has_another.then_some((&spec.name, id)))
    }

    /// The sealed secret in the format that [`method`] defines, and the enrolment data for its owner.
    fn secret_of(
        &self,
        id: TokenId,
        caption: &Caption,
        counter: u64,
        kind: TokenKind,
        material: Material,
    ) -> (Sealed, Enrolment) {
        let mut enrolment = Enrolment::default();
        let secret = match kind {
            TokenKind::Totp { algorithm, .. } | TokenKind::Hotp { algorithm, .. } => {
                let seed = match material {
                    Material::Seed(seed) => seed,
                    _ => self.draw(recommended_seed_bytes(algorithm)),
                };
                enrolment.otpauth_uri = otpauth::uri(Some(&caption.issuer), &caption.account, kind, counter, &seed);
                enrolment.seed_base32 = Some(otp::base32(&seed));
                seed
            }
            TokenKind::Yubikey { .. } => {
                let (key, private_id) = match material {
                    Material::Yubikey { key, private_id } => (key, private_id),
                    _ => {
                        let key = self.draw(limits::YUBIKEY_KEY_BYTES);
                        (key, self.draw(limits::YUBIKEY_PRIVATE_ID_BYTES))
                    }
                };
                enrolment.yubikey = Some((hexadecimal(&key), hexadecimal(&private_id)));
                Zeroizing::new([key.as_slice(), private_id.as_slice()].concat())
            }
            TokenKind::Recovery { codes } => {
                let random: Vec<[u8; 8]> = (0..codes).map(|_| self.submitter.random()).collect();
                let (codes, verifiers) = method::recovery_sheet(self.submitter.random(), random);
                enrolment.codes = codes.iter().cloned().map(Zeroizing::new).collect();
                verifiers
            }
            TokenKind::Static | TokenKind::Temporary { .. } | TokenKind::Registration => {
                let code = match material {
                    Material::Code(code) => code,
                    _ => self.draw_digits(code_digits(kind)),
                };
                let salt: [u8; SALT_BYTES] = self.submitter.random();
                let verifier = Zeroizing::new(method::verifiers(salt, [code.as_bytes()]));
                enrolment.codes = vec![code];
                verifier
            }
            // Refused by `check_kind`.
            TokenKind::Passkey => Zeroizing::default(),
            TokenKind::Push => {
                let secret = self.draw(limits::PHONE_SECRET_BYTES);
                enrolment.phone_uri = Some(phone_uri(id, &secret));
                secret
            }
            TokenKind::Sent { channel } => {
                Zeroizing::new(address_of(&material, channel).unwrap_or_default().into_bytes())
            }
        };
        (self.submitter.seal(Field::TokenSecret, id.0, &secret), enrolment)
    }

    fn draw(&self, bytes: usize) -> Zeroizing<Vec<u8>> {
        let mut drawn = Zeroizing::new(vec![0; bytes]);
        self.submitter.entropy.fill(&mut drawn);
        drawn
    }

    /// Digits without noticeable bias: compared with 64 random bits, the effect of the modulo is negligible.
    fn draw_digits(&self, digits: usize) -> Zeroizing<String> {
        let number = u64::from_be_bytes(self.submitter.random()) % 10u64.pow(digits as u32);
        Zeroizing::new(format!("{number:0digits$}"))
    }
}

/// See [`limits::TEMPORARY_LIFETIME`].
const TEMPORARY_MS: u64 = limits::TEMPORARY_LIFETIME.as_secs() * 1_000;

/// See [`limits::PHONE_ENROLMENT_LIFETIME`].
const PHONE_ENROLMENT_MS: u64 = limits::PHONE_ENROLMENT_LIFETIME.as_secs() * 1_000;

/// See [`limits::REGISTRATION_LIFETIME`].
pub(crate) const REGISTRATION_MS: u64 = limits::REGISTRATION_LIFETIME.as_secs() * 1_000;

fn check_digits(errors: &mut FieldErrors, digits: u8) {
    if !core_limits::CODE_DIGITS.contains(&digits) {
        errors.add("digits", msg::is_out_of_range(), msg::use_code_digits());
    }
}

fn check_address(errors: &mut FieldErrors, material: &Material, channel: Channel) {
    if address_of(material, channel).is_none() {
        errors.add("address", msg::is_missing_or_malformed(), address::form(channel));
    }
}

fn address_of(material: &Material, channel: Channel) -> Option<String> {
    match material {
        Material::Address(typed) => address::normal(channel, typed, ""),
        Material::Drawn | Material::Seed(_) | Material::Yubikey { .. } | Material::Code(_) => None,
    }
}

fn hint(spec: &TokenSpec) -> Box<str> {
    let channel = spec.kind.channel();
    let address = channel.and_then(|channel| Some(address::hint(channel, &address_of(&spec.material, channel)?)));
    address.unwrap_or_default().into()
}

const fn code_digits(kind: TokenKind) -> usize {
    match kind {
        TokenKind::Temporary { .. } | TokenKind::Registration => TEMPORARY_DIGITS,
        _ => STATIC_DIGITS,
    }
}

pub(crate) fn phone_uri(id: TokenId, secret: &[u8]) -> Zeroizing<String> {
    Zeroizing::new(format!("quorate-phone:{id}?secret={}", *hexadecimal(secret)))
}

fn hexadecimal(bytes: &[u8]) -> Zeroizing<String> {
    Zeroizing::new(bytes.iter().map(|byte| format!("{byte:02x}")).collect())
}

/// As long as the output of the hash (RFC 6238, reference implementation; RFC 4226 section 4).
const fn recommended_seed_bytes(algorithm: OtpAlgorithm) -> usize {
    match algorithm {
        OtpAlgorithm::Sha1 => 20,
        OtpAlgorithm::Sha256 => 32,
        OtpAlgorithm::Sha512 => 64,
    }
}
