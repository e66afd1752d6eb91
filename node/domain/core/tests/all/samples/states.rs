//! States with a row in every table.

use quorate_core::{Level, State};

use crate::script::World;

/// A state with something in every table that the second level has added.
pub fn state_of_second_level() -> State {
    let mut world = World::founded(Level::SECOND);
    world.run_lines(&[
        "admin create-reply-rule staff groups=staff set=Tunnel-Private-Group-Id:1=20 accept=Welcome",
        "admin create-user ada ; set-access ada role=admin ; set-console url=https://mfa.example.org",
        "session link ada used",
        "session begin ada/desk used",
        "session form ada/desk form request",
        "session link ada unused",
        "admin create-application door ; create-client web application=door secrets=none networks=none",
        "admin create-geo-profile home allow=CH ; create-syslog-profile soc ; create-portal web geo=home syslog=soc",
    ]);
    world.state
}

/// A state with something in every table of the first level.
pub fn state() -> State {
    let mut world = World::founded(Level::FIRST);
    world.run_lines(&[
        "fill 8192 step=130000",
        "sign 1",
        "admin set-retention age=86400s",
        "admin create-application app ; create-client vpn ; create-api-token script",
        "admin create-user alice password=pw ; create-token phone user=alice",
        "join-token ticket",
        "spend ticket",
        "admin create-token fob kind=hotp ; create-token sheet kind=recovery user=alice ; \
         create-token left kind=temporary user=alice lasts=86400s",
        "admin create-token key kind=yubikey user=alice ; create-token pad kind=static user=alice",
        "admin create-directory hq domain=example.org",
        "admin change-directory hq name=hq aliases=corp remember=24",
        "sync hq carol groups=staff,vpn",
        "remember hq carol pw",
        "admin set-password alice password=pw2 must-change=yes",
        "consume vpn alice phone conversation=talk",
        "fail vpn alice WrongPassword",
        "fail vpn alice WrongCode",
        "admin create-token mobile kind=sms user=alice hint=67 ; create-gateway provider",
        "send-code mobile",
        "admin create-user erin password=pw ; create-token handset kind=push user=erin",
        "enrol-phone handset",
        "login vpn erin pw",
        "phone handset approves",
        "admin create-rule admins position=10 then=app groups=admins user=adm-* ; \
         set-local alice groups=staff language=de",
        "admin set-text sms de text=\"Code {code}\" ; set-text email pt-br subject=Code text={code} ; \
         set-default-language tr",
        "admin create-user dan password=pw ; create-token dongle user=dan",
        "consume vpn dan dongle request=entered browser=yes",
        "trust laptop after=entered",
        "wait 30s",
        "consume vpn dan dongle browser=yes",
        "try moved 600s change-rule admins position=5 then=refuse",
        "try fresh 600s create-rule fresh",
        "try weak 600s set-policy failures=9",
        "try elsewhere 600s change-client vpn networks=10.0.0.0/8",
        "try less 600s change-application app factors=password",
        "try down 600s disable-directory hq",
    ]);
    world.state
}
