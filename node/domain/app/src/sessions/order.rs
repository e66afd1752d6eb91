//! The order in which a sign-in takes the password and the codes.
//!
//! The first form is shown before the user is known, so it follows the client's own application. A rule or a trusted
//! network can then choose another order.

use quorate_core::plan::{LoginContext, plan};
use quorate_credentials::fold_name;

use super::{Sessions, SignIn};
use crate::users::names::user_named_at;

impl Sessions {
    /// How many codes this sign-in takes before the password. `None` if it asks for no password.
    #[must_use]
    pub fn codes_before_password(&self, entry: &SignIn<'_>) -> Option<usize> {
        let state = self.deps.state();
        let client = state.client(entry.client)?;
        let user = user_named_at(&state, client, entry.user_name).map(|user| &**user);
        let name = state.meant_at(client, &fold_name(entry.user_name).ok()?);
        let address = entry.source.to_canonical().to_string();
        let context = LoginContext {
            user,
            name: Some(user.map_or(&name, |user| &user.name)),
            calling_station_id: Some(address.as_bytes()),
            location: self
                .deps
                .geography
                .look_up(entry.source.to_canonical())
                .location
                .if_known(),
            ..LoginContext::of_client(client, self.now_ms())
        };
        let plan = plan(&state, &context)?;
        plan.asks_for_password().then_some(plan.typed_before())
    }
}
