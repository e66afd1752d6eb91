//! An adapter for message gateways that accepts any settings, shows them as they are, and sends nothing.
//! It keeps the emails to [`MAIL_DOMAIN`], and fails for all other messages.

use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_app::*;
use quorate_core::{Channel, Gateway, GatewayId, Report};
use quorate_message::FieldError;
use tokio::time::Instant;

pub const MAIL_DOMAIN: &str = "@mail.test";

#[derive(Default)]
pub struct TestGateways {
    pub accepted: Mutex<Vec<Message>>,
}

#[async_trait]
impl Notifier for TestGateways {
    fn read(&self, asked: &GatewayRequest<'_>, previous: Option<&[u8]>) -> Result<ReadGateway, Vec<FieldError>> {
        NoGateways.read(asked, previous)
    }

    fn shown(&self, kept: &[u8]) -> ShownGateway {
        ShownGateway {
            settings: kept.to_vec(),
            ..ShownGateway::default()
        }
    }

    fn check_text(&self, asked: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>> {
        NoGateways.check_text(asked)
    }

    fn built_in_texts(&self) -> Vec<WrittenText> {
        Vec::new()
    }

    fn preview(
        &self,
        wording: &CustomTemplates,
        purpose: quorate_core::TextPurpose,
        channel: Channel,
        language: &str,
    ) -> Result<Preview, String> {
        NoGateways.preview(wording, purpose, channel, language)
    }

    async fn send(
        &self,
        _: &[Arc<Gateway>],
        _: &[GatewayId],
        _: &CustomTemplates,
        message: &Message,
        _: Instant,
    ) -> Delivery {
        let report = if message.address.ends_with(MAIL_DOMAIN) {
            self.accepted.lock().push(message.clone());
            Report::Sent { gateway: None }
        } else {
            Report::Failed
        };
        Delivery {
            report,
            attempts: 1,
            retry_after: None,
            is_recipient_refused: false,
        }
    }

    async fn test(&self, _: &[Arc<Gateway>], _: GatewayId, _: (Channel, &str), _: Instant) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Gateway) -> GatewayStanding {
        GatewayStanding::default()
    }
}
