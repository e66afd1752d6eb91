//! The sessions that RADIUS devices report.

use crate::declare::messages;

messages! {
    cannot_be_disconnected() = "cannot be disconnected";
    set_disconnect_port() = "set the client's disconnect port, and include the device's address in its networks";
}
