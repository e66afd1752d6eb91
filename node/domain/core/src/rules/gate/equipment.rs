//! Computers and listed devices. They prove no factor, but the rules that refuse a login apply to them.

use crate::{
    gate::{check_account, require},
    plan::{LoginContext, has_fitting_sid, plan},
    stored::{
        records::{AttributeKind, MacAddress, User},
        state::State,
    },
    values::outcome::Reason,
};

/// The Service-Type Call-Check, and those of a login to the device itself: Administrative, NAS-Prompt and their callback
/// forms (RFC 2865, section 5.6). Some switches send Login or Framed with a bypass.
const CALL_CHECK: [u32; 1] = [10];
const DEVICE_LOGINS: [u32; 4] = [6, 7, 9, 11];

/// The NAS-Port-Types Ethernet and Wireless-802.11 (RFC 2865, section 5.41).
const NETWORK_PORTS: [u32; 2] = [15, 19];

pub(super) fn check_computer(state: &State, context: &LoginContext<'_>) -> Result<(), Reason> {
    let allowed = context.client.radius().computer_directory;
    let is_allowed = |it: &&User| state.enabled_directory_of(it).is_some_and(|it| Some(it.id) == allowed);
    let computer = context.user.filter(|it| it.is_stand_in()).filter(is_allowed);
    let computer = computer.ok_or(Reason::UnknownComputer)?;
    let has_certificate = context.network.is_some_and(|it| it.certificate.is_some());
    require(has_certificate, Reason::CertificateUntrusted)?;
    require(has_fitting_sid(state, context, computer), Reason::SidMismatch)?;
    check_account(state, computer, context.now_ms)?;
    check_rules(state, context)
}

pub(super) fn check_bypass(state: &State, context: &LoginContext<'_>) -> Result<(), Reason> {
    let listed = context
        .bypass_address()
        .and_then(|it| context.client.radius().bypass_of(it));
    let stand_in = listed.ok_or(Reason::MacNotListed)?.stand_in();
    require(context.user == Some(&stand_in), Reason::MacNotListed)?;
    check_rules(state, context)
}

fn check_rules(state: &State, context: &LoginContext<'_>) -> Result<(), Reason> {
    require(context.client.enabled, Reason::ClientDisabled)?;
    state.check_isolation(context.client.id, context.user, context.now_ms)?;
    let plan = plan(state, context).ok_or(Reason::ApplicationDisabled)?;
    plan.check_without_factors(require(plan.application().approval.is_none(), Reason::NoApprover))
}

impl LoginContext<'_> {
    /// The MAC address that the network device has seen on a port. A user can type any name at a login prompt, so this
    /// is none unless the request says that it is about a network port.
    pub fn bypass_address(&self) -> Option<MacAddress> {
        let is_among = |kind, numbers: &[u32]| {
            let value = self.attribute(kind);
            numbers.iter().any(|number| value == Some(&number.to_be_bytes()[..]))
        };
        let (service, port) = (AttributeKind::ServiceType, AttributeKind::NasPortType);
        let is_port = is_among(port, &NETWORK_PORTS) && !is_among(service, &DEVICE_LOGINS);
        MacAddress::read(self.calling_station_id?).filter(|_| is_port || is_among(service, &CALL_CHECK))
    }
}
