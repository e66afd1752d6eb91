//! The portals, as people meet them: at a public address, on a small screen, while nodes die.

mod entrance;
mod inbox;
mod stage;

use self::stage::Portal;

type Scenario = crate::harness::Scenario<Portal>;

#[test]
fn portals() {
    let subjects: &[&[Scenario]] = &[
        // They share the stage, and none depends on another.
        entrance::SCENARIOS,
    ];
    crate::harness::play(subjects);
}
