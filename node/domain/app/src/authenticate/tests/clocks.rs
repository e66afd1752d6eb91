//! A phone whose clock is off, and codes at the edge of their window.

use quorate_core::{Level, Used};

use super::*;

impl Gateway {
    /// How many timesteps the clock of Alice's phone was off when a code was last refused.
    fn clock_off(&self) -> Option<i8> {
        let state = self.world.replica.leader();
        let token = state.tokens_of(self.alice).next().unwrap();
        match token.used {
            Used::Time { off, .. } => off,
            _ => None,
        }
    }
}

#[tokio::test]
async fn a_clock_that_is_off_explains_a_reject_and_changes_nothing_else() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    for (count, offset) in (1..).zip([-14, 14, 120]) {
        let answer = gateway.enter_code(offset).await;
        assert_eq!(answer, rejected(Reason::ClockOff));
        assert_eq!(gateway.clock_off().map(i64::from), Some(offset));
        assert_eq!(gateway.user().code_failures, count, "it is still a guess");
    }
    assert_eq!(gateway.enter_code(-121).await, rejected(Reason::WrongCode));
    assert_eq!(gateway.enter_code(0).await, Decision::ACCEPT);
    assert_eq!(gateway.clock_off(), None);
}

#[tokio::test]
async fn a_locked_user_learns_nothing_from_a_clock() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    for guess in 0..Policy::default().max_code_failures {
        gateway.enter_code(-15 - i64::from(guess)).await;
    }
    for offset in [-14, 0] {
        let answer = gateway.enter_code(offset).await;
        assert_eq!(answer, rejected(Reason::Locked), "{offset}");
    }
}

#[tokio::test]
async fn a_cluster_of_the_first_level_knows_only_wrong_codes() {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    let answer = gateway.enter_code(-14).await;
    assert_eq!(answer, rejected(Reason::WrongCode));
    assert_eq!(gateway.clock_off(), None);
}

#[tokio::test]
async fn a_flood_is_not_compared_with_clocks() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    for _ in 0..crate::limits::CLOCK_SEARCHES.burst {
        gateway.ask("nobody", "123456").await;
    }
    let late = gateway.code(-14);
    assert_eq!(gateway.ask("alice", &late).await, rejected(Reason::WrongCode));
    gateway.world.clock.advance_ms(1_000);
    assert_eq!(gateway.enter_code(-15).await, rejected(Reason::ClockOff));
}

/// Alice's code is received in the last second in which it is valid, and is evaluated after this delay.
async fn last_moment_code(level: Level, delay_ms: u64) -> Decision {
    let gateway = Gateway::new(PASSCODE_ONLY).await;
    gateway.world.raise_level_to(level);
    gateway.world.clock.advance_ms(29_000);
    let packet = gateway.packet("alice", &gateway.code(-1), None);
    gateway.world.clock.advance_ms(delay_ms);
    gateway.node.authenticate(packet).await.decision
}

#[tokio::test]
async fn a_code_that_leaves_its_window_while_the_login_waits_is_accepted_from_level_4() {
    assert_eq!(
        last_moment_code(Level::THIRD, 2_000).await,
        rejected(Reason::CodeExpired)
    );
    assert_eq!(last_moment_code(Level::FOURTH, 2_000).await, Decision::ACCEPT);
    assert_eq!(
        last_moment_code(Level::FOURTH, 10_001).await,
        Decision::Silent(Silence::Late)
    );
}

#[tokio::test]
async fn a_node_whose_clock_is_ahead_cannot_use_a_future_timestep() {
    let gateway = Gateway::current(PASSCODE_ONLY).await;
    gateway.world.clock.advance_ms(29_000);
    let mut packet = gateway.packet("alice", &gateway.code(2), None);
    packet.received_ms += 2_000;
    let answer = gateway.node.authenticate(packet).await;
    assert_eq!(answer.decision, rejected(Reason::CodeExpired));
}
