//! Which of their passkeys users can remove at a portal that has a passkey policy.

use quorate_core::Level;

use crate::script::World;

/// A portal that accepts only device-bound passkeys, where `alice` is signed in and has no token yet.
fn portal() -> World {
    let mut world = World::founded(Level::CURRENT);
    succeed(
        &mut world,
        &[
            "admin create-application door factors=password device-bound=yes",
            "admin create-client home application=door secrets=none networks=none modes=two ; create-portal home",
            "admin create-user alice password=pw",
        ],
    );
    assert_eq!(world.answer("login home alice pw request=desk"), "=> Access-Accept");
    succeed(&mut world, &["session begin alice/desk desk"]);
    world
}

fn succeed(world: &mut World, lines: &[&str]) {
    for line in lines {
        let said = world.answer(line);
        assert!(said.starts_with("done"), "{line}: {said}");
    }
}

#[test]
fn the_last_accepted_passkey_cannot_be_removed() {
    let mut world = portal();
    let (key, cloud) = (
        "passkey add key by=alice/desk synced=no",
        "passkey add cloud by=alice/desk synced=yes",
    );
    succeed(&mut world, &[key, cloud]);
    let removal = "my alice/desk remove key";
    assert_eq!(world.answer(removal), "refused: the object is still in use");
    succeed(&mut world, &["passkey add spare by=alice/desk synced=no", removal]);
}

#[test]
fn a_rejected_passkey_can_be_removed() {
    succeed(
        &mut portal(),
        &[
            "passkey add key by=alice/desk synced=no",
            "passkey add cloud by=alice/desk synced=yes",
            "my alice/desk remove cloud",
        ],
    );
}
