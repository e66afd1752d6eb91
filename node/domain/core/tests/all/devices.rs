//! Properties of trusted devices for any content of the log, computed independently of the code that decides.

use std::collections::BTreeMap;

use proptest::{collection::vec, prelude::*};
use quorate_core::{
    Change, Command, DeviceDigest, DeviceId, Evaluation, Fingerprint, Mfa, Outcome, Revision, Role, State, Trust,
    UserId,
    command::{Administer, TrustDevice},
    limits,
};

use crate::{
    properties::{FIRST_ACCEPT, founded, run},
    random::seeded_bytes,
    script::last_login,
    share_of,
};

/// What was proven when a device was trusted, and by which user.
struct Trusted {
    user: UserId,
    digest: DeviceDigest,
    password: Revision,
    rights: (Role, Mfa, Trust),
    at_ms: u64,
    lasts_ms: u64,
}

/// What the log has contained so far.
#[derive(Default)]
struct Model {
    /// Logins from a browser that were accepted with a code, with the user's revision at that time.
    logins: BTreeMap<Fingerprint, (UserId, Revision, u64)>,
    devices: BTreeMap<DeviceId, Trusted>,
    records: u64,
    by_device: usize,
    faults: Vec<String>,
}

impl Model {
    fn see(&mut self, command: &Command, outcome: &Outcome, state: &State) {
        let is_new = state.audit().next_seq() > self.records;
        self.records = state.audit().next_seq();
        match (command, outcome) {
            (Command::Administer(administer), Outcome::Done { .. }) if is_new => self.administered(administer),
            (Command::TrustDevice(trust), Outcome::Done { .. }) if is_new => self.trusted(trust, state),
            (Command::ConsumeCode(consume), &FIRST_ACCEPT) => {
                self.accepted(&consume.judged, state);
                if consume.judged.browser.is_some() {
                    let user = consume.judged.user.unwrap().0;
                    let revision = state.user(user).unwrap().revision;
                    let login = (user, revision, state.stamp().ms);
                    self.logins.insert(consume.judged.fingerprint, login);
                }
            }
            (Command::AcceptSingleFactor(accept), &FIRST_ACCEPT) => self.accepted(&accept.judged, state),
            _ => (),
        }
    }

    /// A device that was revoked stays revoked.
    fn administered(&mut self, administer: &Administer) {
        for change in &administer.changes {
            match change {
                Change::RevokeDevice(revoke) => drop(self.devices.remove(&revoke.device)),
                Change::RevokeDevices(revoke) => self.devices.retain(|_, device| device.user != revoke.user),
                Change::DisableUser(disable) => self.devices.retain(|_, device| device.user != disable.user),
                Change::DeleteUser(delete) => self.devices.retain(|_, device| device.user != delete.user),
                Change::SetPin(set) => self.devices.retain(|_, device| device.user != set.user),
                _ => (),
            }
        }
    }

    /// One device per login that was accepted with a code, soon after it, and only if the user has not changed since.
    fn trusted(&mut self, trust: &TrustDevice, state: &State) {
        let now_ms = state.stamp().ms;
        let Some((user, revision, at_ms)) = self.logins.remove(&trust.login) else {
            return self.faults.push("trusted without a login with a code".into());
        };
        let user = state.user(user).unwrap();
        let rule = state.policy().role(user.role);
        if user.revision != revision || now_ms >= at_ms + limits::TRUST_OFFER_MS || !user.may_trust(state.policy()) {
            self.faults.push("trusted after a login that is no longer valid".into());
        }
        let is_evicted = |former: &quorate_core::DeviceClaim| {
            state.device(former.device).map(|found| found.claim()) != Some(*former)
        };
        if let Some(former) = trust.former.filter(|former| former.device != trust.device) {
            if !is_evicted(&former) {
                self.faults.push("two users trust one browser".into());
            }
            let known = self.devices.get(&former.device);
            if known.is_some_and(|device| device.digest == former.digest) {
                self.devices.remove(&former.device);
            }
        }
        let trusted = Trusted {
            user: user.id,
            digest: trust.digest,
            password: user.password_revision,
            rights: (user.role, user.mfa, user.trust),
            at_ms: now_ms,
            lasts_ms: rule.trust_ms,
        };
        self.devices.insert(trust.device, trusted);
    }

    /// A login that is accepted with a device needs one that this user has trusted, with the user unchanged since, and
    /// the password.
    fn accepted(&mut self, judged: &Evaluation, state: &State) {
        let login = last_login(state).expect("an accept is the last record");
        let Some(id) = login.device else { return };
        self.by_device += 1;
        let user = state.user(judged.user.unwrap().0).unwrap();
        let shown = judged.browser.and_then(|browser| browser.device);
        let is_good = self.devices.get(&id).is_some_and(|device| {
            device.user == user.id
                && shown.is_some_and(|shown| shown.device == id && shown.digest == device.digest)
                && device.password == user.password_revision
                && device.rights == (user.role, user.mfa, user.trust)
                && state.stamp().ms < device.at_ms.saturating_add(device.lasts_ms)
        });
        if !is_good || !user.enabled || !user.may_trust(state.policy()) || judged.password_revision.is_none() {
            self.faults.push(format!("accepted with device {id}"));
        }
    }
}

fn seen(bytes: &[u8]) -> Model {
    let mut state = founded();
    let mut model = Model {
        records: state.audit().next_seq(),
        ..Model::default()
    };
    run(&mut state, bytes, &mut |command, outcome, state| {
        model.see(command, outcome, state)
    });
    model
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(share_of(300)))]

    #[test]
    fn a_device_stands_for_codes_that_its_user_has_proven_and_only_as_long_as_that_says_something(
        bytes in vec(any::<u8>(), 0..6_000),
    ) {
        let model = seen(&bytes);
        prop_assert!(model.faults.is_empty(), "{:?}", model.faults);
    }
}

/// The property proves nothing if no login uses a device.
#[test]
fn random_commands_come_to_accepts_by_devices() {
    let by_device: usize = (0..300).map(|seed| seen(&seeded_bytes(seed, 4_000)).by_device).sum();
    assert!(by_device > 5, "{by_device}");
}
