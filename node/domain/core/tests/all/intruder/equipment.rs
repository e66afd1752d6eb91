//! An intruder forges a listed MAC address, or has a computer's certificate. The gate admits that as equipment, but
//! never as the victim, and not after the client is closed.

use quorate_core::{
    Attribute, AttributeKind, ClientId, NetworkLogin, RadiusMethod, User, UserId,
    gate::{Basis, admit},
    plan::LoginContext,
};

use super::{
    coverage::Case,
    ensure,
    site::{Site, victim},
};
use crate::script::{World, words::id};

const PRINTER: &str = "00:11:22:aa:bb:cc";

pub fn check(site: &Site) -> Result<(), String> {
    let mut world = site.world.clone();
    world.answer("admin create-directory plant domain=plant");
    world.answer("sync plant pc1");
    world.answer(&format!(
        "admin create-client switch application=front methods=eap_tls computers=plant bypass={PRINTER}"
    ));
    let (Some(client), Some(account)) = (
        world.state.client(ClientId(id("switch"))),
        world.state.user(UserId(id("pc1"))),
    ) else {
        return Err("the switch or the computer cannot be created".into());
    };
    let printer = client.radius().mac_bypass.as_ref().unwrap()[0].stand_in();
    let computer = User::of_computer(account.name.clone(), *account.origin.clone().unwrap());
    let users = [User::clone(account), User::clone(world.state.user(victim()).unwrap())];
    for (case, stand_in) in [(Case::MacBypass, printer), (Case::Computer, computer)] {
        if is_admitted(&world, case, &stand_in) {
            site.layout.seen.add(case);
        }
        ensure(!users.iter().any(|user| is_admitted(&world, case, user)), || {
            format!("{case:?} is admitted as a user")
        })?;
        for line in [
            "admin disable-client switch",
            "admin create-application strict factors=password approvers=manager ; \
             create-rule strict position=0 client=switch then=strict",
            "admin change-client switch application=front",
            "admin create-rule closed position=0 client=switch then=refuse",
        ] {
            let mut world = world.clone();
            let is_done = world.answer(line).starts_with("done");
            ensure(is_done && !is_admitted(&world, case, &stand_in), || {
                format!("{case:?} is admitted after `{line}`")
            })?;
        }
    }
    Ok(())
}

fn is_admitted(world: &World, case: Case, user: &User) -> bool {
    let network = NetworkLogin {
        certificate: Some("CN=pc1".into()),
        ..NetworkLogin::new(RadiusMethod::EapTls)
    };
    let client = world.state.client(ClientId(id("switch"))).unwrap();
    let attributes = [Attribute {
        kind: AttributeKind::ServiceType,
        value: AttributeKind::ServiceType.value("10").unwrap(),
    }];
    let context = LoginContext {
        attributes: &attributes,
        calling_station_id: Some(PRINTER.as_bytes()),
        network: matches!(case, Case::Computer).then_some(&network),
        ..LoginContext::of_user(client, user, world.now_ms)
    };
    let basis = match case {
        Case::Computer => Basis::Computer(&context),
        _ => Basis::MacBypass(&context),
    };
    admit(&world.state, basis, world.now_ms).is_ok()
}
