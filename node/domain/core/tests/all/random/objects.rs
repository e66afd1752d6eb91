//! The objects that exist before the first random command.

use quorate_core::{change::*, command::*, *};

use super::{Dice, FOB, MOBILE, SHEET, rules};

/// Two applications, a client for each mode, users 1 to 3 with a token each, and two rules.
pub fn objects() -> Vec<Change> {
    let mut dice = Dice::new(&[]);
    let mut changes = Vec::new();
    for (id, factors) in [
        (0, vec![Factor::Password, Factor::ANY_CODE]),
        (1, vec![Factor::Password]),
    ] {
        changes.push(ApplicationId(id).create(ApplicationSettings {
            name: format!("application {id}").into(),
            factors: factors.into(),
            ..ApplicationSettings::default()
        }));
    }
    for id in 0..3 {
        let modes = Modes {
            one_step: id == 0,
            two_step: id < 2,
            passcode_only: id == 2,
        };
        let (name, application) = (format!("client {id}").into(), ApplicationId(u64::from(id == 1)));
        let settings = ClientSettings {
            name,
            modes,
            application,
            retry_timeout_ms: 1,
            retry_tries: 1,
            entrance: rules::entrance_of(id),
            cut: PasscodeSplit::default(),
            ..dice.settings()
        };
        changes.push(ClientId(id).create(settings));
    }
    for id in 1..4 {
        let name = UserName::new("", &format!("user {id}"));
        let password = Some(Sealed::from(vec![1; 8]));
        changes.push(Change::CreateUser(CreateUser {
            id: UserId(id),
            name,
            display_name: "".into(),
            password,
            must_change_password: false,
            foreign_password: id == 0,
            chooses_password: None,
        }));
        let kind = [TokenKind::DEFAULT, FOB, SHEET][id as usize - 1];
        changes.push(Change::CreateToken(token(TokenId(id), UserId(id), kind)));
    }
    changes.extend(rules::objects());
    // Otherwise no login with a phone would be accepted.
    changes.push(Change::CreateToken(CreateToken {
        hint: "67".into(),
        ..token(TokenId(4), UserId(1), MOBILE)
    }));
    // This phone is enrolled by `enrolment`.
    changes.push(Change::CreateToken(CreateToken {
        verified: false,
        expires_ms: Some(crate::script::START_MS + 3_600_000),
        ..token(PHONE, UserId(2), TokenKind::Push)
    }));
    changes
}

fn token(id: TokenId, user: UserId, kind: TokenKind) -> CreateToken {
    CreateToken {
        id,
        user,
        name: "".into(),
        kind,
        secret: Sealed::from(vec![1; 8]),
        verified: true,
        counter: 0,
        expires_ms: None,
        valid_from_ms: None,
        hint: "".into(),
        drift: None,
        ceiling: None,
    }
}

/// The phone of user 2.
pub const PHONE: TokenId = TokenId(5);

/// Enrols that phone.
pub fn enrolment(state: &State) -> Command {
    Command::EnrolPhone(EnrolPhone {
        request: Fingerprint([250; 16]),
        token: PHONE,
        token_revision: state.token(PHONE).map_or(Revision(0), |token| token.revision),
        key: Sealed::from(vec![1; 8]),
        node: NodeId(1),
    })
}
