//! Every kind of code, through every kind of client, in every situation, as one table: `matrix/logins.txt`. Each line
//! is one login in its own fresh cluster, with the reply to its last packet.
//!
//! `QUORATE_GOLDEN=write cargo test -p quorate-core --test all matrix` rewrites the table; review the difference.

use std::fmt::Write;

use quorate_core::Level;

use crate::{golden, script::World};

const KINDS: [&str; 13] = [
    "totp",
    "hotp",
    "yubikey",
    "recovery",
    "static",
    "temporary",
    "sms",
    "email",
    "link",
    // An approval after a code.
    "approval",
    "voice",
    "push",
    "qr",
];

/// How the code reaches the node.
#[derive(Clone, Copy)]
enum Way {
    /// The client has checked the password.
    Passcode,
    /// Password and code in one field.
    OneStep,
    /// The code in answer to a challenge.
    TwoStep,
    /// Code and password in one field.
    CodeFirst,
    /// The password in answer to a challenge.
    PasswordLast,
}

impl Way {
    fn is_two_step(self) -> bool {
        matches!(self, Way::TwoStep | Way::PasswordLast)
    }

    /// The input of each packet.
    fn fields(self, password: &str, code: &str) -> Vec<String> {
        match self {
            Way::Passcode => vec![code.to_owned()],
            Way::OneStep => vec![format!("{password}{code}")],
            Way::CodeFirst => vec![format!("{code}{password}")],
            Way::TwoStep => vec![password.to_owned(), code.to_owned()],
            Way::PasswordLast => vec![code.to_owned(), password.to_owned()],
        }
    }
}

const WAYS: [(Way, &str); 5] = [
    (Way::Passcode, "passcode"),
    (Way::OneStep, "one-step"),
    (Way::TwoStep, "two-step"),
    (Way::CodeFirst, "one-step, the password last"),
    (Way::PasswordLast, "two-step, the password last"),
];

/// A QR code needs a challenge, and never comes before the password.
fn ways(kind: &str) -> impl Iterator<Item = (Way, &'static str)> {
    let is_scanned = kind == "qr";
    WAYS.into_iter()
        .filter(move |(way, _)| !is_scanned || matches!(way, Way::TwoStep))
}

/// What is done before the login, how the login differs, and its name in the table.
struct Situation {
    name: &'static str,
    before: &'static [&'static str],
    login: Login,
}

impl Situation {
    fn prepare(&self, world: &mut World) {
        for line in self.before {
            match *line {
                "unverified" => {}
                "lock" => (0..10).for_each(|_| world.run_line("fail gate alice WrongCode")),
                line => world.run_line(line),
            }
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Login {
    Plain,
    WrongCode,
    WrongPassword,
    /// A right login, then the same code in a new one.
    Twice,
    /// A right login, then the identical packet at another node.
    Repeated,
    /// A code from another user's token.
    OfAnother,
    /// A user who does not exist.
    Stranger,
}

const SITUATIONS: [Situation; 17] = [
    of("right", &[], Login::Plain),
    of("wrong code", &[], Login::WrongCode),
    of("wrong password", &[], Login::WrongPassword),
    of("the code a second time", &[], Login::Twice),
    of("the packet a second time", &[], Login::Repeated),
    of("somebody else's code", &[], Login::OfAnother),
    of("nobody of that name", &[], Login::Stranger),
    of("user disabled", &["admin disable-user alice"], Login::Plain),
    of("user locked", &["lock"], Login::Plain),
    of("token disabled", &["admin disable-token key"], Login::Plain),
    of("token lost", &["admin lose-token key"], Login::Plain),
    of("token not verified", &["unverified"], Login::Plain),
    of("token expired", &["wait 90000s"], Login::Plain),
    of("token deleted", &["admin delete-token key"], Login::Plain),
    of(
        "a temporary code instead",
        &["admin create-token spare kind=temporary user=alice suspends=yes lasts=3600s code=99887766"],
        Login::Plain,
    ),
    of("client disabled", &["admin disable-client gate"], Login::Plain),
    of("application disabled", &["admin disable-application app"], Login::Plain),
];

const fn of(name: &'static str, before: &'static [&'static str], login: Login) -> Situation {
    Situation { name, before, login }
}

#[test]
fn every_kind_of_code_in_every_way_and_situation_is_answered_as_the_table_says() {
    let mut table = String::from("# Kind, way and situation of a login, and the answer to its last packet.\n");
    for kind in KINDS {
        for (way, way_name) in ways(kind) {
            writeln!(table, "\n## {kind}, {way_name}").unwrap();
            for situation in &SITUATIONS {
                let answer = answer(kind, way, situation);
                writeln!(table, "{:<26}{answer}", situation.name).unwrap();
            }
        }
    }
    for (is_alone, way_name) in [(true, "alone"), (false, "after the password")] {
        writeln!(table, "\n## passkey, {way_name}").unwrap();
        // A passkey is in use from the moment that it is made.
        for situation in SITUATIONS.iter().filter(|situation| situation.before != ["unverified"]) {
            let answer = answer_to_passkey(is_alone, situation);
            writeln!(table, "{:<26}{answer}", situation.name).unwrap();
        }
    }
    let said = golden::expected("matrix/logins.txt", &table);
    let differs = said.lines().zip(table.lines()).find(|(said, came)| said != came);
    assert!(said == table, "expected and actual lines: {differs:#?}");
}

/// No code is ever valid twice, whatever its kind, unless it is reusable. This is checked against the table itself.
#[test]
fn nothing_but_what_is_right_is_accepted() {
    for kind in KINDS {
        for (way, _) in ways(kind) {
            for situation in &SITUATIONS {
                let accepted = answer(kind, way, situation) == "accept";
                let reusable = matches!(kind, "static" | "temporary");
                let may = match situation.login {
                    // Recovery codes stay usable when a temporary code suspends everything else.
                    Login::Plain => {
                        situation.before.is_empty() || (kind == "recovery" && situation.name.starts_with("a temporary"))
                    }
                    // The client has checked the password, so the node never sees it.
                    Login::WrongPassword => matches!(way, Way::Passcode),
                    Login::Twice => reusable,
                    Login::Repeated => true,
                    Login::WrongCode | Login::OfAnother | Login::Stranger => false,
                };
                assert!(may || !accepted, "{kind}: {}", situation.name);
            }
        }
    }
}

fn answer(kind: &str, way: Way, situation: &Situation) -> String {
    let is_by_link = matches!(kind, "link" | "approval");
    let (kind, approvers) = match kind {
        "approval" => ("totp", "approvers=chiefs"),
        kind => (kind, ""),
    };
    let mut world = World::founded(Level::FIRST);
    let (modes, factors) = match way {
        Way::Passcode => ("passcode", kind.to_owned()),
        Way::OneStep => ("one", format!("password,{kind}")),
        Way::TwoStep => ("two", format!("password,{kind}")),
        Way::CodeFirst => ("one", format!("{kind},password")),
        Way::PasswordLast => ("two", format!("{kind},password")),
    };
    let verified = match situation.before.contains(&"unverified") {
        true => "verified=no",
        false => "verified=yes",
    };
    let is_scanned = kind == "qr";
    if is_scanned {
        world.run_line("raise to=2");
    }
    let (token_kind, secrets) = if is_scanned { ("push", "none") } else { (kind, "secret") };
    if is_by_link {
        world.run_line("raise to=2");
        world.run_line("admin create-application door");
        world.run_line("admin create-client pages application=door modes=two secrets=none networks=none");
        world.run_line("admin create-portal home client=pages");
        world.run_line("admin create-user boss ; create-token post kind=email user=boss");
        world.run_line("admin set-local boss groups=chiefs");
    }
    world.run_line(&format!(
        "admin create-application app factors={factors} {approvers} ; \
         create-client gate modes={modes} secrets={secrets}"
    ));
    let token_kind = if kind == "link" { "email" } else { token_kind };
    // In scripts, written codes are the same for every user unless a code is given.
    let (others, others_typed) = match kind {
        "static" => ("code=445566", "445566"),
        "temporary" => ("code=44556677", "44556677"),
        _ => ("", "{other}"),
    };
    for (user, token, more) in [("alice", "key", ""), ("bob", "other", others)] {
        let created = format!(
            "admin create-user {user} password=pw ; \
             create-token {token} kind={token_kind} user={user} lasts=86400s {verified} {more}"
        );
        if token_kind == "push" {
            // A phone puts itself into use, and then has no end.
            world.run_line(&created.replace("verified=yes", ""));
            if verified == "verified=yes" {
                world.run_line(&format!("enrol-phone {token}"));
                world.run_line(&format!("admin change-token {token} lasts=86400s"));
            }
        } else {
            world.run_line(&created);
        }
    }
    situation.prepare(&mut world);
    let mut packet = Packet {
        user: "alice",
        password: "pw",
        code: "{key}",
        token: "key",
    };
    match situation.login {
        Login::Plain | Login::Twice | Login::Repeated => {}
        Login::WrongCode => packet.code = "{!key}",
        Login::WrongPassword => packet.password = "no",
        Login::OfAnother => (packet.token, packet.code) = ("other", others_typed),
        Login::Stranger => packet.user = "nobody",
    }
    let fields = log_in(&mut world, kind, way, &packet);
    // If there is no last field, not even the first login got as far as its code.
    if let (Login::Twice | Login::Repeated, Some(last)) = (situation.login, fields.last()) {
        let (conversation, request) = match situation.login {
            Login::Repeated => ("asked", "request=last node=2"),
            _ => ("again", "request=another"),
        };
        if let (Login::Twice, [first, _]) = (situation.login, &fields[..]) {
            world.run_line(&format!("login gate alice \"{first}\" save=again"));
        }
        let state = match way.is_two_step() {
            true => format!("state={conversation}"),
            false => String::new(),
        };
        world.run_line(&format!("login gate alice \"{last}\" {state} {request}"));
    }
    short(world.last_words())
}

/// The input of a login.
struct Packet<'a> {
    user: &'a str,
    password: &'a str,
    code: &'a str,
    /// The token whose code is sent, for kinds that are sent.
    token: &'a str,
}

fn is_challenged(world: &World) -> bool {
    world.last_words().starts_with("=> Access-Challenge")
}

/// Logs in, and returns the input of each packet.
fn log_in(world: &mut World, kind: &str, way: Way, packet: &Packet<'_>) -> Vec<String> {
    let (user, password, token) = (packet.user, packet.password, packet.token);
    if matches!(kind, "push" | "link") {
        return log_in_by_phone(world, if kind == "link" { "mail" } else { kind }, way, packet);
    }
    if kind == "qr" {
        return log_in_by_scan(world, packet);
    }
    let is_sent = matches!(kind, "sms" | "email" | "voice");
    // Requested before the code, because the code may be sent then.
    let is_asked = matches!(way, Way::TwoStep);
    if is_asked {
        world.run_line(&format!("login gate {user} {password} save=asked"));
        if !is_challenged(world) {
            return Vec::new();
        }
    }
    if is_sent && (!is_asked || token == "other") {
        world.run_line(&format!("send-code {token}"));
    }
    let known = world.holds(token) && (!is_sent || world.has_sent(token));
    let code = match known {
        true => world.fill_in_codes(packet.code),
        // A user without a token guesses.
        false => "123456".to_owned(),
    };
    let fields = way.fields(password, &code);
    if let ([first, _], false) = (&fields[..], is_asked) {
        world.run_line(&format!("login gate {user} \"{first}\" save=asked"));
        if !is_challenged(world) {
            return Vec::new();
        }
    }
    let state = if way.is_two_step() { "state=asked" } else { "" };
    world.run_line(&format!(
        "login gate {user} \"{}\" {state} request=last save=waiting approves=boss",
        fields[fields.len() - 1]
    ));
    if world.last_words().contains("needs approval") {
        world.run_line(&format!("login gate {user} ok state=waiting approves=boss"));
    }
    fields
}

/// The same with a phone, which needs no input except a keyword. A wrong code corresponds to a phone that denies, and
/// another user's code to a phone that is not asked.
fn log_in_by_phone(world: &mut World, keyword: &str, way: Way, packet: &Packet<'_>) -> Vec<String> {
    let Packet { user, password, .. } = packet;
    let phone = match (packet.token, packet.code) {
        ("other", _) => "",
        (_, "{!key}") => "phone=denies",
        _ => "phone=approves",
    };
    // After a challenge that shows the number, any input will do.
    let fields = way.fields(password, if matches!(way, Way::TwoStep) { "ok" } else { keyword });
    if let [first, _] = &fields[..] {
        world.run_line(&format!("login gate {user} \"{first}\" save=asked"));
        if !is_challenged(world) {
            return Vec::new();
        }
    }
    let state = if way.is_two_step() { "state=asked" } else { "" };
    let last = &fields[fields.len() - 1];
    world.run_line(&format!(
        "login gate {user} \"{last}\" {state} save=number request=last {phone}"
    ));
    if matches!(way, Way::PasswordLast) && is_challenged(world) {
        world.run_line(&format!("login gate {user} ok state=number {phone}"));
    }
    fields
}

/// A wrong code corresponds to a wrong signature. A passkey alone is not asked for a password.
fn answer_to_passkey(is_alone: bool, situation: &Situation) -> String {
    let mut world = World::founded(Level::FIRST);
    world.run_line("raise to=2");
    world.run_line("admin create-application app factors=password,passkey ; create-client gate modes=two secrets=none");
    for (user, token) in [("alice", "key"), ("bob", "other")] {
        world.run_line(&format!(
            "admin create-user {user} password=pw ; set-access {user} role=auditor"
        ));
        world.run_line(&format!("passkey add {token} by={user}"));
    }
    world.run_line("admin change-token key lasts=86400s");
    situation.prepare(&mut world);
    let (user, password, passkey) = match situation.login {
        Login::Plain | Login::Twice | Login::Repeated => ("alice", "pw", "key"),
        Login::WrongCode => ("alice", "pw", "key forged=yes"),
        Login::WrongPassword => ("alice", "no", "key"),
        Login::OfAnother => ("alice", "pw", "other"),
        Login::Stranger => ("nobody", "pw", "key"),
    };
    if !is_alone {
        world.run_line(&format!("login gate {user} {password} save=asked"));
        if !is_challenged(&world) {
            return short(world.last_words());
        }
    }
    let state = if is_alone { "" } else { "state=asked" };
    let login = format!("login gate {user} passkey={passkey} ceremony=one {state}");
    world.run_line(&format!("{login} request=first"));
    match situation.login {
        Login::Twice => world.run_line(&format!("{login} request=another")),
        Login::Repeated => world.run_line(&format!("{login} request=first node=2")),
        _ => {}
    }
    short(world.last_words())
}

/// The same with a QR code, which the phone of the packet's token scans.
fn log_in_by_scan(world: &mut World, packet: &Packet<'_>) -> Vec<String> {
    let (user, password, token) = (packet.user, packet.password, packet.token);
    world.run_line(&format!("login gate {user} {password} save=asked"));
    if world.qr.is_some() {
        let answer = if packet.code == "{!key}" { "denies" } else { "approves" };
        world.run_line(&format!("scan {token}"));
        world.run_line(&format!("phone {token} {answer}"));
        world.run_line(&format!("login gate {user} qr state=asked request=last"));
    }
    Way::TwoStep.fields(password, "qr")
}

/// Shortens `=> Access-Reject "Login failed." (wrong_code)` to `reject wrong_code`.
fn short(said: &str) -> String {
    let Some(decision) = said.strip_prefix("=> Access-") else {
        return said.trim_start_matches("=> ").to_owned();
    };
    let (verb, rest) = decision.split_once(' ').unwrap_or((decision, ""));
    let reason = match rest.rsplit_once('(') {
        Some((_, reason)) if verb != "Challenge" => reason.trim_end_matches(')'),
        _ => "",
    };
    format!("{} {reason}", verb.to_lowercase()).trim_end().to_owned()
}
