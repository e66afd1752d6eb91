//! `quorate user`: users, their passwords, PINs and roles.

use clap::{Args, Subcommand};
use quorate_api::{
    ChangeOwnPassword, ChangeUser, Confidential, CreateUser, IsolatedLocks, PageQuery, SetPassword, SetPin, User,
    UserQuery, endpoints,
};
use quorate_message::utc;
use zeroize::Zeroizing;

use crate::{
    Context,
    api::{Api, Connection},
    commands::{
        credentials, device,
        export::UserExport,
        kept_restrictions,
        policy::warn_of_unprotected_admin,
        rating::RiskCommand,
        role::{self, Access, RoleArg},
        session,
    },
    confirm::Confirm,
    exit::{Done, Failure},
    listing::Listing,
    lockouts::LockoutOptions,
    objects::scope::scoped_role,
    options::{filled, given},
    output::{Table, duration, enabled_until, facts, now_ms, or_dash, quoted, yes_no},
    terminal, times,
};

const PASSWORD_INSTEAD: &str = "in a script: --password-stdin, or --no-password";
const PIN_INSTEAD: &str = "in a script: --stdin, or --remove";
const OWN_INSTEAD: &str = "in a script: --stdin (first line: current password, second line: new password)";

/// Manage users
#[derive(Debug, Args)]
#[command(after_help = "\
Specify a user by name or by ID (u-…).

Examples:
  quorate user create alice --display-name \"Alice Example\"
  quorate user create carol --email carol@example.org
  pwgen 16 1 | quorate user create bob --password-stdin
  quorate user disable alice       # takes effect on all nodes immediately
  quorate user unlock alice        # after too many wrong codes
  quorate user allow-enrolment bob # after a directory removed his phone number
  quorate user list --json | jq '.[] | select(.locked_until_ms)'")]
pub struct UserCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List users by name
    List {
        #[command(flatten)]
        listing: Listing,
        /// Only the members of this group
        #[arg(long)]
        group: Option<String>,
        /// Only users without a usable token, including those whose tokens are all lost, disabled or unverified
        #[arg(long)]
        without_token: bool,
        /// List the credentials of staff who have one that is unconfirmed or of unknown origin
        #[arg(long, conflicts_with = "without_token")]
        unconfirmed: bool,
        /// Only users whose accounts end within seven days
        #[arg(long)]
        ending: bool,
    },
    /// Show a user
    Show { user: String },
    /// Create a user. Prompts for the password, unless you give an email address
    #[command(alias = "add")]
    Create {
        name: String,
        #[arg(long, default_value = "", hide_default_value = true)]
        display_name: String,
        /// Address for invitations. Without a password option, the user is invited now, and chooses a password
        #[arg(long, value_name = "ADDRESS")]
        email: Option<String>,
        /// Add the user to this local group; repeat for more
        #[arg(long)]
        group: Vec<String>,
        /// Role of the user
        #[arg(long, value_enum)]
        role: Option<RoleArg>,
        /// Limit the role to the users in this scope; repeat for more
        #[arg(long, value_name = "SCOPE")]
        scope: Vec<String>,
        /// End the account at this time: a duration such as 90d, or a date in UTC
        #[arg(long, value_name = "WHEN")]
        ends: Option<String>,
        #[command(flatten)]
        password: Password,
        /// Require a new password at the first login
        #[arg(long)]
        must_change_password: Option<bool>,
    },
    /// Change a user's names, groups, contacts or password
    #[command(after_help = "\
Examples:
  quorate user set alice --display-name \"Alice Changed\"
  quorate user set alice --group staff --group vpn
  quorate user set alice --language de
  quorate user set alice --password             # prompts for it
  quorate user set alice --no-password          # removes it
  quorate user set alice --password --must-change-password")]
    #[command(alias = "change")]
    Set(Box<UserChange>),
    /// Change a password as the user would. Prompts for the current and the new password
    #[command(after_help = "\
The current password must be correct. After several wrong attempts, the user has
to wait, as in a login. In a script, use --stdin with the current password on
the first line and the new password on the second.")]
    Password {
        user: String,
        /// Read both passwords from standard input, one per line
        #[arg(long)]
        stdin: bool,
    },
    /// Set or remove the PIN that a user types before every code
    #[command(after_help = "\
Examples:
  quorate user pin alice                  # prompts for it
  quorate user pin alice --stdin < pin.txt
  quorate user pin alice --remove")]
    Pin {
        user: String,
        /// Read the PIN from standard input
        #[arg(long, conflicts_with = "remove")]
        stdin: bool,
        /// Remove the PIN
        #[arg(long)]
        remove: bool,
        #[command(flatten)]
        lockouts: LockoutOptions,
    },
    /// Change a user's role and scopes, whether MFA is required, and whether browsers may be trusted
    #[command(after_help = "\
A higher role or further scopes confirm the user's credentials. The output
lists them.

Examples:
  quorate user access alice --role helpdesk
  quorate user access alice --scope clinic --scope labs
  quorate user access alice --mfa required --trust denied")]
    Access {
        user: String,
        #[command(flatten)]
        access: Access,
        #[command(flatten)]
        lockouts: LockoutOptions,
    },
    /// Let a user's present password, address and tokens open the user's role
    #[command(after_help = "\
Check with the user first, and remove anything that they do not recognise.

Examples:
  quorate user list --unconfirmed
  quorate user confirm-credentials alice@example.org")]
    ConfirmCredentials {
        user: String,
        #[command(flatten)]
        confirm: Confirm,
    },
    /// Delete a user and the user's tokens
    Delete {
        user: String,
        #[command(flatten)]
        confirm: Confirm,
    },
    /// List the restrictions of deleted directory users, which apply again if the users return
    KeptRestrictions {
        #[command(flatten)]
        listing: Listing,
    },
    /// Lift the restrictions of a deleted directory user
    LiftRestrictions {
        /// The ID that `kept-restrictions` shows
        id: String,
    },
    /// Disable a user. All of the user's logins are rejected immediately
    Disable { user: String },
    /// Enable a disabled user
    Enable { user: String },
    /// Unlock a user before the lockout ends. On an isolated node, root can unlock the user at that node
    Unlock { user: String },
    #[command(flatten)]
    Risk(RiskCommand),
    /// Allow a user to enrol a first token again, after a directory, a deletion or a restore removed the only factor
    #[command(after_help = "\
Verify the user's identity first. If users may enrol with only a password,
anyone who knows this user's password can then enrol a token.

Examples:
  quorate user allow-enrolment alice@example.org")]
    AllowEnrolment { user: String },
    /// List a user's trusted browsers, in which the user does not have to enter a code
    Devices {
        user: String,
        #[command(flatten)]
        listing: Listing,
    },
    /// Revoke a trusted browser. Its next sign-in requires a code again
    RevokeDevice { device: String },
    /// Revoke all trusted browsers of a user
    RevokeDevices { user: String },
    /// List a user's sessions in browsers, with their clients
    Sessions {
        user: String,
        #[command(flatten)]
        listing: Listing,
    },
    /// End a user's sessions at login pages, portals and the console
    SignOut {
        user: String,
        /// End only the session with this ID
        #[arg(long, value_name = "ID")]
        session: Option<String>,
    },
    /// Export all users as CSV or LDIF. Each exported user is recorded in the audit log
    #[command(after_help = "\
Examples:
  quorate user export --output users.csv
  quorate user export --format ldif --base dc=example,dc=org > users.ldif
  quorate user export --password-hashes -o users.csv  # for another Quorate")]
    Export(UserExport),
}

#[derive(Debug, Args)]
struct UserChange {
    user: String,
    #[arg(long)]
    name: Option<String>,
    #[arg(long)]
    display_name: Option<String>,
    /// End the account at this time: a duration such as 90d, a date in UTC, or never
    #[arg(long, value_name = "WHEN")]
    ends: Option<String>,
    /// Replace the user's groups in Quorate; repeat for more, "" for none. Groups from a directory are not affected
    #[arg(long)]
    group: Vec<String>,
    /// Allow the user to log in without a token until this time, in applications that permit it: a duration such as
    /// 30d, a date in UTC, or never. It extends an application's date by at most 90 days
    #[arg(long, value_name = "WHEN")]
    enrol_by: Option<String>,
    /// Manager who approves the user's logins; overrides the manager from a directory; "" for none
    #[arg(long, value_name = "USER")]
    manager: Option<String>,
    /// Attribute for claims and SAML attributes, such as email, upn, given_name or surname; repeat for more; NAME=
    /// removes it
    #[arg(long, value_name = "NAME=VALUE", value_parser = crate::options::pair("given_name=Alice"))]
    attribute: Vec<(String, String)>,
    /// Language of messages to the user, unless a directory sets one: de, pt-BR; "" for none
    #[arg(long, value_name = "TAG")]
    language: Option<String>,
    /// Mobile number of a directory user, written to the directory; "" removes it
    #[arg(long)]
    mobile: Option<String>,
    /// Address for invitations, or a directory user's address, which is written to the directory; "" removes it
    #[arg(long, visible_alias = "email", value_name = "ADDRESS")]
    mail: Option<String>,
    /// Prompt for a new password. For a directory user, it is set in the directory
    #[arg(long)]
    password: bool,
    #[command(flatten)]
    other: Password,
    /// Require a new password at the next login; `=false` cancels that
    #[arg(long)]
    must_change_password: Option<bool>,
    #[command(flatten)]
    lockouts: LockoutOptions,
}

/// Where the password comes from, if not from the terminal.
#[derive(Debug, Args)]
struct Password {
    /// Read the password from standard input
    #[arg(long, conflicts_with = "no_password")]
    password_stdin: bool,
    /// Set no local password; the user cannot log in where one is required
    #[arg(long)]
    no_password: bool,
}

impl UserCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let user = match self.action {
            Action::Export(export) => return export.perform(&api).await,
            Action::Devices { user, listing } => return device::list(&api, &user, &listing).await,
            Action::RevokeDevice { device } => return device::revoke(&api, context, &device).await,
            Action::RevokeDevices { user } => return device::revoke_all(&api, context, &user).await,
            Action::KeptRestrictions { listing } => return kept_restrictions::list(&api, &listing).await,
            Action::LiftRestrictions { id } => return kept_restrictions::lift(&api, context, &id).await,
            Action::Sessions { user, listing } => return session::list(&api, &user, &listing).await,
            Action::Risk(command) => return command.run(&api, context).await,
            Action::SignOut { user, session } => return session::end(&api, context, &user, session).await,
            Action::List {
                listing,
                group,
                without_token,
                unconfirmed,
                ending,
            } => {
                let query = |page: PageQuery| UserQuery {
                    limit: page.limit,
                    after: page.after,
                    without_token: without_token.then_some(true),
                    unconfirmed: unconfirmed.then_some(true),
                    ending: ending.then_some(true),
                    group: group.clone(),
                };
                let none = match without_token {
                    _ if ending => "No such account ends within seven days.",
                    _ if group.is_some() => "No matches. To check the group's name: quorate group list",
                    true => "Every user has a usable token.",
                    false => "No users yet. Create one: quorate user create NAME",
                };
                let table = |users: &[User]| match unconfirmed {
                    true => credentials::table(users, "No credentials of staff need a review."),
                    false => table(users).render(none),
                };
                return listing.show_by(&api, endpoints::LIST_USERS, &[], query, table).await;
            }
            Action::Delete { user, confirm } => {
                confirm.ask(&format!("User {user} and all of this user's tokens will be deleted."))?;
                api.order(endpoints::DELETE_USER, &[&user]).await?;
                context.done(format!("Deleted user {user}."));
                return Ok(());
            }
            Action::Access { user, access, lockouts } => {
                let changed = api
                    .tell_carefully(endpoints::CHANGE_ACCESS, &[&user], &access.into(), &lockouts)
                    .await?;
                let Some(changed) = changed else { return Ok(()) };
                warn_of_unprotected_admin(&api, &changed).await;
                changed
            }
            Action::ConfirmCredentials { user, confirm } => credentials::confirm(api, &user, &confirm).await?,
            Action::Show { user } => api.ask(endpoints::SHOW_USER, &[&user]).await?,
            Action::Disable { user } => api.ask(endpoints::DISABLE_USER, &[&user]).await?,
            Action::Enable { user } => api.ask(endpoints::ENABLE_USER, &[&user]).await?,
            Action::Password { user, stdin } => {
                let change = own_change(stdin)?;
                api.tell(endpoints::CHANGE_OWN_PASSWORD, &[&user], &change).await?
            }
            Action::Pin {
                user,
                stdin,
                remove,
                lockouts,
            } => {
                let pin = pin(stdin, remove)?;
                let changed = api
                    .tell_carefully(endpoints::SET_PIN, &[&user], &SetPin { pin }, &lockouts)
                    .await?;
                let Some(changed) = changed else { return Ok(()) };
                changed
            }
            Action::AllowEnrolment { user } => api.ask(endpoints::ALLOW_ENROLMENT, &[&user]).await?,
            Action::Unlock { user } => api.ask(endpoints::UNLOCK_USER, &[&user]).await?,
            Action::Create {
                name,
                display_name,
                email,
                group,
                role,
                scope,
                ends,
                password,
                must_change_password,
            } => {
                let password = password.given()?;
                let chooses_password = password.is_none() && email.is_some();
                let password = match password {
                    Some(given) => given,
                    None if chooses_password => None,
                    None => Some(ask_password(&api).await?),
                };
                let create = CreateUser {
                    name,
                    display_name,
                    password,
                    email,
                    chooses_password,
                    groups: group,
                    role: role.map(Into::into),
                    scopes: given(scope).map(filled),
                    ends_ms: times::end_ms(ends.as_deref())?,
                    must_change_password: must_change_password.unwrap_or_default(),
                };
                let created = api.tell(endpoints::CREATE_USER, &[], &create).await?;
                context.format.show(&created, |user| text(user) + &next_step(user));
                warn_of_unprotected_admin(&api, &created).await;
                if chooses_password {
                    super::invitation::send_first(&api, &created.name).await?;
                }
                return Ok(());
            }
            Action::Set(change) => match change.perform(&api).await? {
                Some(changed) => changed,
                None => return Ok(()),
            },
        };
        context.format.show(&user, text);
        Ok(())
    }
}

impl UserChange {
    /// The changed user, or `None` after a preview.
    async fn perform(self, api: &Api) -> Done<Option<User>> {
        let new_password = match (self.other.given()?, self.password) {
            (None, true) => Some(Some(ask_password(api).await?)),
            (given, _) => given,
        };
        let sets_password = matches!(new_password, Some(Some(_)));
        let change = ChangeUser {
            name: self.name,
            display_name: self.display_name,
            ends_ms: self.ends.as_deref().map(times::deadline_ms).transpose()?,
            groups: given(self.group).map(filled),
            // A new password sets the flag itself.
            must_change_password: self.must_change_password.filter(|_| !sets_password),
            enrol_by_ms: self.enrol_by.as_deref().map(times::deadline_ms).transpose()?,
            manager: self.manager,
            attributes: crate::options::grouped(self.attribute),
            language: self.language,
            mobile: self.mobile,
            mail: self.mail,
        };
        let mut changed = None;
        if change != ChangeUser::default() || new_password.is_none() {
            changed = api
                .tell_carefully(endpoints::CHANGE_USER, &[&self.user], &change, &self.lockouts)
                .await?;
        }
        // These are two changes, and a preview shows each of them.
        let Some(password) = new_password else {
            return Ok(changed);
        };
        // The name may just have changed, so the ID is used.
        let id = changed.map_or(self.user, |user| user.id);
        let set = SetPassword {
            must_change_password: password.is_some() && self.must_change_password == Some(true),
            password,
        };
        api.tell_carefully(endpoints::SET_PASSWORD, &[&id], &set, &self.lockouts)
            .await
    }
}

async fn ask_password(api: &Api) -> Done<Confidential> {
    if terminal::is_interactive()
        && let Ok(policy) = api.ask(endpoints::SHOW_POLICY, &[]).await
    {
        let rules = crate::output::facts(&super::password_rules::lines(&policy.passwords));
        crate::output::remark(format!("Rules for local passwords:\n{rules}"));
    }
    terminal::ask_new_password(PASSWORD_INSTEAD).map(|password| Confidential::new(password.as_str()))
}

fn pin(stdin: bool, remove: bool) -> Done<Option<Confidential>> {
    if remove {
        return Ok(None);
    }
    let pin = match stdin {
        true => terminal::secret_from_stdin("PIN")?,
        false => terminal::ask_secret("PIN", PIN_INSTEAD)?,
    };
    Ok(Some(Confidential::new(pin.as_str())))
}

fn own_change(stdin: bool) -> Done<ChangeOwnPassword> {
    let both = match stdin {
        true => terminal::secret_from_stdin("passwords")?,
        false => {
            let old = terminal::ask_secret("Current password", OWN_INSTEAD)?;
            Zeroizing::new(format!("{}\n{}", *old, *terminal::ask_new_password(OWN_INSTEAD)?))
        }
    };
    let Some((old, new)) = both.split_once('\n') else {
        return Err(Failure::refused("standard input has only one line").advise(OWN_INSTEAD));
    };
    Ok(ChangeOwnPassword {
        old_password: Confidential::new(old.trim_end_matches('\r')),
        new_password: Confidential::new(new),
    })
}

impl Password {
    /// `None` if no option was given, `Some(None)` for no password at all.
    fn given(&self) -> Done<Option<Option<Confidential>>> {
        let password = terminal::secret_if(self.password_stdin, "password")?;
        Ok((self.password_stdin || self.no_password).then_some(password))
    }
}

/// How a new user gets a second factor.
fn next_step(user: &User) -> String {
    if user.chooses_password {
        return String::new();
    }
    let name = quoted(&user.name);
    // A portal asks for the password.
    let invitation = match user.has_password {
        true => format!("link {name}   # the user enrols at a portal"),
        false => format!("send {name}   # a code to enrol with during a login"),
    };
    format!(
        "\n\nNext, give the user a second factor:\n  \
         quorate invitation {invitation}\n  \
         quorate token create {name}      # or show a QR code here"
    )
}

fn table(users: &[User]) -> Table<&User> {
    Table::of(users)
        .column("USER", |user| &user.name)
        .column("ID", |user| &user.id)
        .column("ROLE", |user| scoped_role(user.role, user.scopes.as_ref()))
        .column("STATE", state_text)
        .column("LOCKED", |user| locked(locks(user).locked_until_ms))
        .column("PASSWORD", |user| yes_no(user.has_password))
        .column("TOKENS", |user| user.usable_tokens.unwrap_or(user.tokens))
        .column("DISPLAY NAME", |user| or_dash(&user.display_name))
}

/// The wrong codes and locks that count at the responding node.
fn locks(user: &User) -> IsolatedLocks {
    user.in_isolation.clone().unwrap_or(IsolatedLocks {
        code_failures: user.code_failures,
        locked_until_ms: user.locked_until_ms,
        passwordless_locked_until_ms: user.passwordless_locked_until_ms,
        machines_locked_until_ms: user.machines_locked_until_ms,
    })
}

/// How long a lockout still lasts.
fn locked(until_ms: Option<u64>) -> String {
    match until_ms.unwrap_or(0).saturating_sub(now_ms()) {
        0 => "no".to_owned(),
        left_ms => format!("for {}", duration(left_ms)),
    }
}

fn state_text(user: &User) -> String {
    match (user.enabled, user.disabled_in_directory) {
        (_, false) => enabled_until(user.enabled, user.access_ends_ms),
        (true, true) => "disabled in the directory".to_owned(),
        (false, true) => "disabled in Quorate and in the directory".to_owned(),
    }
}

fn password_text(user: &User) -> String {
    if user.chooses_password {
        return "not yet; the user chooses it at the invitation".to_owned();
    }
    let Some(changed_ms) = user.password_changed_ms else {
        return yes_no(false);
    };
    let now_ms = now_ms();
    let mut age = format!("yes, set {} ago", duration(now_ms.saturating_sub(changed_ms)));
    if user.foreign_password {
        age += ", imported hash until the next login";
    }
    match (user.must_change_password, user.password_expires_ms) {
        (true, _) => format!("{age}; must be changed at the next login"),
        (false, None) => age,
        (false, Some(end_ms)) if end_ms <= now_ms => format!("{age}; expired"),
        (false, Some(end_ms)) => format!("{age}; expires in {}", duration(end_ms - now_ms)),
    }
}

fn role_text(user: &User) -> String {
    let role = scoped_role(user.role, user.scopes.as_ref());
    match user.role_mappings.is_empty() {
        true => role,
        false => format!("{role}, from role mapping {}", user.role_mappings.join(", ")),
    }
}

fn text(user: &User) -> String {
    let locks = locks(user);
    let mut lines = vec![
        ("user", user.name.clone()),
        ("id", user.id.clone()),
        ("display name", or_dash(&user.display_name)),
        ("role", role_text(user)),
        ("state", state_text(user)),
        ("second factor locked", locked(locks.locked_until_ms)),
        ("wrong codes in a row", locks.code_failures.to_string()),
        ("MFA required", role::mfa(user.mfa, user.mfa_needed)),
        ("may trust devices", role::trust(user.trust, user.may_trust)),
        ("local password", password_text(user)),
        ("PIN", yes_no(user.has_pin)),
        (
            "tokens",
            match (user.tokens, user.usable_tokens.unwrap_or(user.tokens)) {
                (0, _) => format!("none; create one: quorate token create {}", quoted(&user.name)),
                (all, usable) if all == usable => all.to_string(),
                (all, usable) => format!("{usable} of {all} usable; see quorate token list {}", user.name),
            },
        ),
        ("groups in Quorate", or_dash(&user.groups.join(", "))),
        ("directory groups", or_dash(&user.directory_groups.join(", "))),
        ("language", or_dash(&user.language)),
        (
            "attributes",
            or_dash(
                &Vec::from_iter(
                    user.attributes
                        .iter()
                        .map(|(name, values)| format!("{name}={}", values.join(","))),
                )
                .join(" "),
            ),
        ),
        ("manager", or_dash(user.manager.as_deref().unwrap_or_default())),
    ];
    lines.extend(
        user.deadline_ms
            .map(|at_ms| ("enrolment deadline", format!("{} UTC", utc(at_ms)))),
    );
    if let Some(ends_ms) = user.ends_ms {
        let note = user
            .access_ends_ms
            .map_or("; does not apply to the last super admin", |_| "");
        lines.push(("end date", format!("{} UTC{note}", utc(ends_ms))));
    }
    let remaining = |until_ms: u64| format!("for another {}", duration(until_ms.saturating_sub(now_ms())));
    let waits = [
        ("passwordless locked", locks.passwordless_locked_until_ms),
        ("locked at machines", locks.machines_locked_until_ms),
        ("new address waits", user.address_wait_until_ms),
    ];
    for (name, until_ms) in waits {
        lines.extend(until_ms.map(|until_ms| (name, remaining(until_ms))));
    }
    if user.in_isolation.is_some() {
        let note = "this node is isolated, so these locks and wrong codes are its own";
        lines.push(("isolation", note.to_owned()));
    }
    if user.had_factor {
        let undo = format!("yes; to undo: quorate user allow-enrolment {}", user.name);
        lines.push(("enrolment blocked", undo));
    }
    lines.extend(user.credentials.iter().map(|it| ("credential", credentials::line(it))));
    lines.push(("revision", user.revision.to_string()));
    facts(&lines)
}
