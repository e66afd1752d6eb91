//! Tests that need radclient.

mod radclient;
mod replies;
