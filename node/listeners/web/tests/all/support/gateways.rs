//! An adapter for message gateways that accepts any settings, shows them as they are, and sends nothing.

use std::sync::Arc;

use async_trait::async_trait;
use quorate_app::*;
use quorate_core::{Channel, Gateway, GatewayId};
use quorate_message::FieldError;
use tokio::time::Instant;

pub struct IdleGateways;

#[async_trait]
impl Notifier for IdleGateways {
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
        gateways: &[Arc<Gateway>],
        wording: &CustomTemplates,
        message: &Message,
        deadline: Instant,
    ) -> Delivery {
        NoGateways.send(gateways, wording, message, deadline).await
    }

    async fn test(&self, _: &[Arc<Gateway>], _: GatewayId, _: (Channel, &str), _: Instant) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Gateway) -> GatewayStanding {
        GatewayStanding::default()
    }
}
