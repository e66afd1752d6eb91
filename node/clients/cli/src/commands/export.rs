//! `quorate user export` and `quorate token export`.
//!
//! A node records everything in the audit before it exports it. The export is written here in a standard format, to
//! standard output or to a new file that only its owner can read. Clear-text secrets are only written to a terminal on
//! request, because its scrollback keeps them. Keys and passwords come from files and standard input, never from the
//! command line, which everyone on the machine can read.

use std::{
    collections::BTreeSet,
    io::{IsTerminal, Write},
    path::PathBuf,
};

use clap::{Args, ValueEnum};
use quorate_api::{ExportTokens, ExportUsers, endpoints};
use quorate_import::exported;
use quorate_import::formats::{Hashes, ImportedToken, Protection, ldif, oath_csv, pskc, shared_key, users_csv};
use quorate_message::counted;
use zeroize::Zeroizing;

use crate::{
    api::Api,
    exit::{Done, Failure, OrFail},
    limits, otpauth,
    output::{now_ms, say_aside},
    terminal,
};

/// Where to write the export.
#[derive(Debug, Args)]
struct Destination {
    /// Write to this new file, readable only by its owner [default: standard output]
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Allow writing unencrypted secrets to a terminal
    #[arg(long)]
    to_terminal: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum UserFormat {
    /// CSV with a header row, which `quorate import` can read
    Csv,
    /// Users and groups as LDAP entries
    Ldif,
}

/// `quorate user export`.
#[derive(Debug, Args)]
pub struct UserExport {
    /// Format of the export
    #[arg(long, value_enum, default_value_t = UserFormat::Csv)]
    format: UserFormat,
    /// LDIF: base DN of the entries, such as dc=example,dc=org
    #[arg(long, value_name = "DN", required_if_eq("format", "ldif"))]
    base: Option<String>,
    /// CSV: include the hashes of local passwords. Anyone who has them can try to crack weak passwords. Requires the
    /// super_admin role
    #[arg(long)]
    password_hashes: bool,
    #[command(flatten)]
    to: Destination,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum TokenFormat {
    /// RFC 6030, encrypted
    Pskc,
    /// One URI per token, unencrypted
    Otpauth,
    /// OATH CSV, unencrypted
    Csv,
}

/// `quorate token export`.
#[derive(Debug, Args)]
pub struct TokenExport {
    /// Format of the export
    #[arg(long, value_enum, default_value_t = TokenFormat::Pskc)]
    format: TokenFormat,
    /// Only export this user's tokens
    #[arg(long)]
    user: Option<String>,
    /// PSKC: encrypt with the password in this file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["password_stdin", "key_file"])]
    password_file: Option<PathBuf>,
    /// PSKC: encrypt with a password from standard input
    #[arg(long, conflicts_with = "key_file")]
    password_stdin: bool,
    /// PSKC: encrypt with the AES key in this file: 16, 24 or 32 bytes, in hexadecimal, in Base64 or as raw bytes
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    #[command(flatten)]
    to: Destination,
}

impl UserExport {
    pub async fn perform(&self, api: &Api) -> Done {
        if self.format == UserFormat::Ldif && self.password_hashes {
            return Err(Failure::refused("LDIF exports cannot include password hashes").advise("use --format csv"));
        }
        self.to.check(self.password_hashes)?;
        crate::version::warn_if_older(api).await;
        let (mut users, mut after, mut foreign) = (Vec::new(), None, 0);
        loop {
            let asked = ExportUsers {
                after,
                password_hashes: self.password_hashes,
            };
            let said = api.tell(endpoints::EXPORT_USERS, &[], &asked).await?;
            users.extend(said.users.iter().map(exported::user));
            foreign += said.users.iter().filter(|user| user.foreign_password).count();
            after = said.next;
            if after.is_none() {
                break;
            }
        }
        let hashes = match self.password_hashes {
            true => Hashes::Written,
            false => Hashes::LeftOut,
        };
        let text = match self.format {
            UserFormat::Csv => users_csv(&users, hashes),
            UserFormat::Ldif => Zeroizing::new(ldif(&users, self.base.as_deref().unwrap_or_default())),
        };
        self.to.write(text.as_bytes())?;
        say_aside(format!("Exported {}.", counted(users.len(), "user")));
        if self.format == UserFormat::Ldif && users.iter().any(|user| user.ends_s.is_some()) {
            say_aside("Omitted the end dates: only CSV supports them.");
        }
        if self.format == UserFormat::Ldif
            && users
                .iter()
                .any(|it| it.mfa_required || it.mail_self_enrolled || it.mobile_self_enrolled)
        {
            say_aside("Omitted who requires MFA, and which addresses are self-enrolled: only CSV supports that.");
        }
        if self.password_hashes && foreign > 0 {
            say_aside(format!(
                "Omitted {}: hashes imported from another product cannot be exported.\n\
                 Each is replaced at its user's next login.",
                counted(foreign, "password")
            ));
        }
        Ok(())
    }
}

impl TokenExport {
    pub async fn perform(&self, api: &Api) -> Done {
        let protection = self.protection()?;
        self.to.check(protection.is_none())?;
        crate::version::warn_if_older(api).await;
        let issuer = api.ask(endpoints::SHOW_POLICY, &[]).await?.issuer;
        let (mut tokens, mut all, mut without_seed, mut after) = (Vec::new(), 0, 0, None);
        let mut has_self_enrolled = false;
        loop {
            let asked = ExportTokens {
                user: self.user.clone(),
                after,
            };
            let said = api.tell(endpoints::EXPORT_TOKENS, &[], &asked).await?;
            for one in &said.tokens {
                let odd = || Failure::failed(format!("cannot read the node's answer about {}", one.id));
                tokens.push(exported::token(one, &issuer).ok_or_else(odd)?);
                has_self_enrolled |= one.ceiling.is_some();
            }
            all += said.tokens.len();
            without_seed += said.left_out;
            after = said.next;
            if after.is_none() {
                break;
            }
        }
        let (text, written) = self.written(tokens, protection.as_ref())?;
        self.to.write(text.as_bytes())?;
        say_aside(format!("Exported {}.", counted(written, "token")));
        if has_self_enrolled {
            say_aside("warning: other products ignore that some of these tokens were enrolled with only a password");
        }
        if all > written {
            let why = "only PSKC supports Yubico OTP,\ndisabled tokens, and tokens that are not valid yet";
            say_aside(format!("Omitted {}: {why}.", counted(all - written, "token")));
        }
        if without_seed > 0 {
            say_aside(format!(
                "Omitted {}: suspended tokens, and kinds that other products cannot import\n\
                 (phones, passkeys, recovery, static and temporary codes, addresses).",
                counted(without_seed, "token")
            ));
        }
        Ok(())
    }

    /// `None` for an unencrypted format.
    fn protection(&self) -> Done<Option<Key>> {
        let given = self.password_file.is_some() || self.password_stdin || self.key_file.is_some();
        if self.format != TokenFormat::Pskc {
            let unencrypted = Failure::refused("this format is unencrypted");
            let unencrypted = unencrypted.advise("a password or key can only be used with --format pskc");
            return if given { Err(unencrypted) } else { Ok(None) };
        }
        if let Some(file) = &self.key_file {
            let bytes = terminal::bytes_from(file, limits::KEY_FILE_BYTES)?;
            let key = shared_key(bytes.trim_ascii_end()).or_else(|_| shared_key(&bytes));
            return key
                .map(|key| Some(Key::Shared(key)))
                .map_err(|error| Failure::refused(format!("{}: {error}", file.display())));
        }
        let password = match &self.password_file {
            Some(file) => terminal::secret_from(file, "password")?,
            None if self.password_stdin => terminal::secret_from_stdin("password")?,
            None => terminal::ask_new_password("in a script: --password-file, --password-stdin or --key-file")?,
        };
        Ok(Some(Key::Password(password)))
    }

    /// The content of the file, and how many tokens are in it.
    fn written(&self, tokens: Vec<ImportedToken>, key: Option<&Key>) -> Done<(Zeroizing<String>, usize)> {
        if let Some(key) = key {
            let protection = match key {
                Key::Shared(key) => Protection::Key(key),
                Key::Password(password) => Protection::Password(password),
            };
            let mut entropy =
                |bytes: &mut [u8]| getrandom::fill(bytes).expect("invariant: the system gives randomness");
            let document =
                pskc(&tokens, &protection, &mut entropy).map_err(|error| Failure::refused(error.to_string()))?;
            let written = tokens.len() - document.left_out.len();
            return Ok((Zeroizing::new(document.xml), written));
        }
        // Neither format can express that a token is disabled or not valid yet.
        let now_s = (now_ms() / 1_000) as i64;
        let is_in_use =
            |token: &ImportedToken| token.enabled && token.valid_from_s.is_none_or(|from_s| from_s <= now_s);
        let tokens: Vec<ImportedToken> = tokens.into_iter().filter(is_in_use).collect();
        if self.format == TokenFormat::Csv {
            let table = oath_csv(&tokens);
            return Ok((table.text, tokens.len() - table.left_out.len()));
        }
        let mut owners = BTreeSet::new();
        let uris = tokens.iter().filter_map(|token| {
            let is_further = token.owner.as_ref().is_some_and(|owner| !owners.insert(owner));
            otpauth::of_token(token, is_further)
        });
        let uris: Vec<Zeroizing<String>> = uris.collect();
        let mut text = Zeroizing::new(String::with_capacity(uris.len() * 256));
        for uri in &uris {
            text.push_str(uri);
            text.push('\n');
        }
        Ok((text, uris.len()))
    }
}

/// What a file is encrypted with.
enum Key {
    Shared(Zeroizing<Vec<u8>>),
    Password(Zeroizing<String>),
}

impl Destination {
    /// Must run before anything is requested, because every export is audited.
    fn check(&self, in_clear: bool) -> Done {
        if let Some(file) = self.output.as_deref().filter(|file| file.exists()) {
            return Err(Failure::refused(format!("{} already exists", file.display())));
        }
        let seen = self.output.is_none() && std::io::stdout().is_terminal();
        if in_clear && seen && !self.to_terminal {
            let failure = Failure::refused("these secrets are not encrypted, and a terminal may keep them");
            return Err(failure.advise("use --output FILE, or --to-terminal to show them anyway"));
        }
        Ok(())
    }

    fn write(&self, text: &[u8]) -> Done {
        if let Some(file) = &self.output {
            return terminal::write_private(file, text);
        }
        let mut out = std::io::stdout().lock();
        let written = out.write_all(text).and_then(|()| out.flush());
        written.or_fail("cannot write to standard output")
    }
}
