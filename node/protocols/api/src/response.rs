//! Decodes the bodies of responses, for the command line and the console.

use serde::de::DeserializeOwned;

use crate::Endpoint;
use crate::described::Shape;
use crate::endpoints::{Visitor, visit_all};

/// Decodes the body of a response, and ignores unknown fields.
///
/// # Errors
/// If it is not the JSON of a `T`.
#[inline(never)]
pub fn decode<T: DeserializeOwned>(json: &[u8]) -> serde_json::Result<T> {
    serde_json::from_slice(json).or_else(|_| {
        // Slower, and only needed for a node of a later release.
        let _lenient = crate::shared::InResponse::enter();
        serde_json::from_slice(json)
    })
}

/// The addresses of [`decode`] for all responses. Nothing needs to call this: it makes the compiler generate the
/// decoders in this crate, and other crates then link to them instead of generating their own copies.
#[doc(hidden)]
pub fn decoders() -> Vec<*const ()> {
    let mut decoders = Decoders(Vec::new());
    visit_all(&mut decoders);
    decoders.0
}

struct Decoders(Vec<*const ()>);

impl Visitor for Decoders {
    fn visit<Req: Shape, Res: Shape + DeserializeOwned>(&mut self, _: &Endpoint<Req, Res>) {
        self.0.push(decode::<Res> as *const ());
    }
}
