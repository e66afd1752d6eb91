//! The adapter settings of message gateways, their state, and test messages.
//!
//! As with directories, these settings are opaque bytes here. They are sealed as a whole because they include the
//! passwords of providers and email servers.

use quorate_core::{Channel, Gateway, GatewayId, GatewaySettings, Level, LevelRule};
use quorate_message::msg;
use strum::IntoEnumIterator;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{ConfiguredObjects, Edit};
use crate::administer::AdminError;
use crate::clients::fields::Draft;
use crate::limits;
use crate::ports::{ExaminedStep, GatewayRequest, GatewayStanding, ReadGateway, ShownGateway};
use crate::users::address;

impl ConfiguredObjects {
    /// Has the adapter read its settings, and seals them. `None` keeps the stored settings. A gateway without channels
    /// gets all that the adapter supports. Secrets that are left out are kept, unless [`Self::check_redirected`]
    /// refuses their new destination.
    ///
    /// # Errors
    /// [`AdminError::Seal`].
    pub fn set_gateway_adapter(&self, edit: &mut Edit<GatewayId>, adapter: Option<&[u8]>) -> Result<(), AdminError> {
        edit.keeps_secrets = adapter.is_none();
        let previous = edit.previous().map(|stored| self.open_adapter(stored)).transpose()?;
        let previous = previous.as_ref().map(|bytes| bytes.as_slice());
        let unchanged = previous.map(|stored| self.notifier.shown(stored).settings);
        let adapter = adapter.or(unchanged.as_ref().map(|bytes| &bytes[..])).unwrap_or(b"{}");
        let read = self.read_adapter(&mut edit.draft, adapter, previous);
        self.check_redirected(edit, read.redirected);
        // A new gateway has its provider's limit, unless another one was asked for. 0 asks for none.
        let is_new_at = |level| previous.is_none() && self.submitter.state().level() >= level;
        let (at_once, daily_limit) = (
            is_new_at(Level::SECOND).then_some(read.at_once).flatten(),
            is_new_at(LevelRule::DailyLimits.level())
                .then_some(read.daily_limit)
                .flatten(),
        );
        let sealed = self.reseal(edit, &edit.draft.settings.adapter, &read.kept);
        let settings = &mut edit.draft.settings;
        settings.at_once = settings.at_once.or(at_once).filter(|messages| *messages > 0);
        settings.daily_limit = settings.daily_limit.or(daily_limit).filter(|messages| *messages > 0);
        settings.channels = read.channels.into();
        settings.adapter = sealed;
        settings.adapter_level = read.level;
        settings.outline = self.outline(&self.notifier.shown(&read.kept).settings);
        Ok(())
    }

    fn open_adapter(&self, gateway: &Gateway) -> Result<Zeroizing<Vec<u8>>, AdminError> {
        self.open(gateway.id, &gateway.adapter)
    }

    fn read_adapter(&self, draft: &mut Draft<GatewaySettings>, adapter: &[u8], previous: Option<&[u8]>) -> ReadGateway {
        let Draft { settings, errors } = draft;
        let asked = GatewayRequest {
            name: &settings.name,
            channels: (!settings.channels.is_empty()).then_some(&settings.channels),
            priority: settings.priority,
            settings: adapter,
        };
        self.notifier.read(&asked, previous).unwrap_or_else(|found| {
            errors.extend(found);
            // A placeholder for the invalid settings, so that all other fields are checked too.
            ReadGateway {
                channels: Channel::iter().collect(),
                kept: Zeroizing::new(adapter.to_vec()),
                at_once: None,
                daily_limit: None,
                level: None,
                redirected: Vec::new(),
            }
        })
    }

    /// The settings of a gateway without its secrets, with warnings about unwise ones.
    ///
    /// # Errors
    /// [`AdminError::Seal`].
    pub fn gateway_shown(&self, gateway: &Gateway) -> Result<ShownGateway, AdminError> {
        Ok(self.notifier.shown(&self.open_adapter(gateway)?))
    }

    /// The status of a gateway, as seen by this node.
    #[must_use]
    pub fn gateway_standing(&self, gateway: &Gateway) -> GatewayStanding {
        self.notifier.standing(gateway)
    }

    /// Sends a test message without a code through a gateway. The provider charges for it as usual.
    ///
    /// # Errors
    /// [`AdminError::Invalid`] if the address is not valid or the gateway does not carry the channel.
    pub async fn test_gateway(
        &self,
        gateway: &Gateway,
        channel: Option<Channel>,
        typed: &str,
    ) -> Result<Vec<ExaminedStep>, AdminError> {
        let carried = channel.or(gateway.channels.first().copied());
        let Some(channel) = carried.filter(|channel| gateway.channels.contains(channel)) else {
            let hint = msg::use_gateway_channel();
            return Err(AdminError::field("channel", msg::is_not_supported_by_gateway(), hint));
        };
        let Some(address) = address::normal(channel, typed, &address::policy_country(&self.submitter.state())) else {
            let hint = address::form(channel);
            return Err(AdminError::field("address", msg::is_not_an_address_for_channel(), hint));
        };
        let deadline = Instant::now() + limits::CARRY_DEADLINE;
        let gateways: Vec<_> = self.submitter.state().gateways().cloned().collect();
        let recipient = (channel, address.as_str());
        Ok(self.notifier.test(&gateways, gateway.id, recipient, deadline).await)
    }
}
