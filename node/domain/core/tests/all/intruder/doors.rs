//! The clients of a site, and the ways to arrive at them.

use quorate_core::RadiusMethod::{self, EapTls, Pap, PeapGtc, TtlsPap};
use strum::IntoEnumIterator;

use super::dice::Dice;

pub const OUTSIDE: &str = "203.0.113.9";
pub const OFFICE: &str = "10.1.1.1";
pub const PAGES: &str = "secrets=none networks=none modes=two";
const FIRST_FACTOR: [&str; 2] = ["", "enrol-first=yes"];

/// Kinds of client, and the settings that give a kind a path of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::EnumIter)]
pub enum Shape {
    Vpn,
    Wifi,
    PasscodeOnly,
    MigrationUpstream,
    PasswordUpstream,
    Proxy,
    Ldap,
    Api,
    WebApplication,
    OpenIdConnect,
    Saml,
    Entra,
    Duo,
    SamlSubject,
    Machine,
    Portal,
    Console,
    Reset,
}

/// A client. Its application has the same name.
#[derive(Clone)]
pub struct Door {
    pub name: &'static str,
    pub shape: Shape,
    pub methods: Vec<RadiusMethod>,
    pub has_guest_network: bool,
}

/// What a request says about where it comes from, and how.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Visit {
    pub from: &'static str,
    pub country: &'static str,
    pub is_guest: bool,
    pub method: RadiusMethod,
}

impl Door {
    pub fn new(name: &'static str, shape: Shape) -> Self {
        Door {
            name,
            shape,
            methods: vec![Pap],
            has_guest_network: false,
        }
    }

    pub fn random(name: &'static str, shape: Shape, dice: &mut Dice) -> Self {
        let mut door = Door::new(name, shape);
        match shape {
            Shape::Wifi => {
                door.methods.retain(|_| !dice.one_in(3));
                door.methods
                    .extend((0..2).filter_map(|_| dice.choose(RadiusMethod::iter())));
                door.methods.extend(dice.choose([EapTls, TtlsPap, PeapGtc]));
                door.methods.sort();
                door.methods.dedup();
            }
            Shape::PasscodeOnly | Shape::MigrationUpstream => door.methods.push(TtlsPap),
            _ => {}
        }
        door.has_guest_network = matches!(shape, Shape::Wifi | Shape::MigrationUpstream) && !dice.one_in(3);
        door
    }

    /// The settings of its client.
    pub fn settings(&self, dice: &mut Dice, level: quorate_core::Level) -> String {
        let methods = Vec::from_iter(self.methods.iter().map(|it| it.into_str())).join(",");
        let web = format!("{PAGES} portal=home {}", dice.pick(&["", "sso=yes", "sso=yes"]));
        match self.shape {
            Shape::Vpn => dice
                .pick(&["modes=two", "modes=one,two", "modes=two domains=local"])
                .into(),
            Shape::Wifi => {
                let stations = dice.pick(&["", "stations=yes", "stations=yes"]);
                let certificate = dice.pick(&["", "certificate-alone=yes"]);
                format!("modes=one,two methods={methods} {stations} {certificate}")
            }
            Shape::PasscodeOnly => format!("modes=passcode methods={methods}"),
            Shape::MigrationUpstream => format!("modes=one,two methods={methods} migration-upstream=old"),
            Shape::PasswordUpstream => "modes=two password-upstream=old".into(),
            Shape::Proxy => "modes=two proxy-to=partner".into(),
            Shape::Ldap => "secrets=none modes=one ldap=yes binds-at=hq exempt=cn=backup".into(),
            Shape::WebApplication => format!("{web} return=https://{}.example.com/back", self.name),
            Shape::OpenIdConnect => format!("{web} protocol=oidc devices=yes offline=86400s"),
            Shape::Saml => format!("{web} protocol=saml key=saml"),
            Shape::Entra if level.has(quorate_core::LevelRule::EnrolmentAtExternalMfa) => {
                format!("{PAGES} portal=home protocol=entra {}", dice.pick(&FIRST_FACTOR))
            }
            Shape::Entra => format!("{PAGES} portal=home protocol=entra"),
            Shape::Duo => format!("{web} protocol=duo {}", dice.pick(&FIRST_FACTOR)),
            Shape::SamlSubject => format!(
                "{web} protocol=saml key=saml second-factor=yes {}",
                dice.pick(&FIRST_FACTOR)
            ),
            Shape::Machine => format!("{PAGES} machines=7 {}", dice.pick(&["", "without-code=yes"])),
            Shape::Api | Shape::Portal | Shape::Console | Shape::Reset => PAGES.into(),
        }
    }

    /// Applications that exercise what is special about this shape.
    pub fn typical_applications(&self) -> &'static [&'static str] {
        match self.shape {
            Shape::Wifi => &["factors=password,code", "factors=password risk=staff extra=code"],
            Shape::OpenIdConnect => &[
                "factors=password,code",
                "factors=password approvers=manager",
                "factors=password on-request=totp|sms|passkey",
            ],
            Shape::Portal => &["factors=password"],
            Shape::Saml => &[
                "factors=password,code",
                "factors=password,push",
                "factors=password,totp on-request=passkey",
            ],
            Shape::Duo | Shape::SamlSubject => &["factors=password,code", "factors=password,code enrol=password"],
            Shape::WebApplication => &[
                "factors=password,code",
                "factors=password,push",
                "factors=password,totp,passkey",
            ],
            _ => &["factors=password,code"],
        }
    }

    /// Whether its device or server lets no one name a user without the password.
    pub fn demands_password(&self, method: RadiusMethod) -> bool {
        match self.shape {
            Shape::Entra | Shape::Duo | Shape::SamlSubject | Shape::Machine => true,
            Shape::PasscodeOnly => !method.uses_tls(),
            _ => false,
        }
    }

    pub fn has_prompts(&self, method: RadiusMethod) -> bool {
        method.has_prompts() && !matches!(self.shape, Shape::PasscodeOnly | Shape::Ldap)
    }

    /// Whether the intruder tries every way in. Without prompts, it does not join several codes in one field.
    pub fn is_searched_fully(&self) -> bool {
        !matches!(self.shape, Shape::Wifi | Shape::PasscodeOnly | Shape::Ldap)
    }

    pub fn has_sessions(&self) -> bool {
        self.is_web_application() || self.controls_account() || self.names_user()
    }

    /// Whether another identity provider sends the user here, after the password.
    pub fn names_user(&self) -> bool {
        matches!(self.shape, Shape::Entra | Shape::Duo | Shape::SamlSubject)
    }

    pub fn is_web_application(&self) -> bool {
        matches!(self.shape, Shape::WebApplication | Shape::OpenIdConnect | Shape::Saml)
    }

    pub fn controls_account(&self) -> bool {
        matches!(self.shape, Shape::Portal | Shape::Console)
    }

    pub fn has_browser(&self) -> bool {
        self.has_sessions() || matches!(self.shape, Shape::Api | Shape::Reset)
    }
}

impl Visit {
    pub const PLAIN: Visit = Visit {
        from: OUTSIDE,
        country: "DE",
        is_guest: false,
        method: Pap,
    };

    /// The words of a login. Like `weakest`, they assume that a risk policy rates it Safe.
    pub fn words(self) -> String {
        let mut words = format!("station={} in={} rated=safe", self.from, self.country);
        if self.is_guest {
            words.push_str(" with=Called-Station-Id:ap:guests");
        }
        if self.method != Pap {
            words.extend([" method=", self.method.into_str()]);
        }
        words
    }

    /// The same from another device in the same network, which no client remembers.
    pub fn by_neighbour(self) -> Visit {
        let from = if self.from == OFFICE {
            "10.1.1.2"
        } else {
            "203.0.113.10"
        };
        Visit { from, ..self }
    }
}
