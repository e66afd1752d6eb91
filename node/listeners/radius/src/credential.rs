//! What a login presents in a single packet: PAP, CHAP or MS-CHAPv2.

use std::mem::take;

use quorate_core::login::Credential;
use quorate_core::{Client, Failure, NetworkLogin, RadiusMethod};
use quorate_radius::{AccessRequest, Protocol};

/// Takes the credential out of a request. An EAP request gets here only if its client allows no EAP method.
pub(crate) fn take_credential(request: &mut AccessRequest, client: &Client) -> (Credential, Option<NetworkLogin>) {
    let (method, failure) = match request.protocol {
        Protocol::Pap => return (Credential::Typed(take(&mut request.password)), None),
        Protocol::Absent => return (Credential::Absent, None),
        Protocol::Eap => return (Credential::Refused(Failure::EapUsed), None),
        Protocol::Chap => (RadiusMethod::Chap, Failure::ChapUsed),
        Protocol::MsChap => (RadiusMethod::Mschapv2, Failure::MsChapUsed),
    };
    match request
        .response
        .take()
        .filter(|_| client.radius().methods.contains(&method))
    {
        Some(response) => (
            Credential::Response(Box::new(response)),
            Some(NetworkLogin::new(method)),
        ),
        None => (Credential::Refused(failure), None),
    }
}
