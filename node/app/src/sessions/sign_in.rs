//! Signing in: a login like any other, through the console's own client.

use std::sync::Arc;

use quorate_core::{Client, ClientId, Command, Level};

use super::{SessionRefused, Sessions};

impl Sessions {
    /// The console's client. It is created when it is first needed.
    ///
    /// # Errors
    /// [`SessionRefused::Ended`] if the cluster's level is too low for the console.
    pub async fn client(&self) -> Result<Arc<Client>, SessionRefused> {
        let mut state = self.confirmed_state().await?;
        if state.client(ClientId::CONSOLE).is_none() && state.level() >= Level::SECOND {
            state = self.commit(&Command::OpenConsole).await?;
        }
        state.client(ClientId::CONSOLE).cloned().ok_or(SessionRefused::Ended)
    }
}
