//! Message gateways. Their settings are passed through unchanged; the adapter interprets them.

use std::collections::BTreeSet;

use quorate_api::{
    CodedMessage, Examination, Gateway, GatewayHealth, GatewaySettings, GatewayStanding, GatewayState, TestGateway,
};
use quorate_app::{Draft, Edit, FieldErrors};
use quorate_core::{Channel, GatewayId, State};
use quorate_message::msg;
use serde_json::Value;
use zeroize::Zeroizing;

use super::read::{check_one_of, domain, patched, set};
use super::{Order, Served};
use crate::admin::{examination, field_problem};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

impl Served for Gateway {
    type Id = GatewayId;

    const ORDER: Order = Order::Priority;

    fn initial(_: &State, _: &GatewaySettings) -> quorate_core::GatewaySettings {
        Default::default()
    }

    fn read(site: &Site, asked: GatewaySettings, edit: &mut Edit<GatewayId>) -> Result<(), Failure> {
        check_one_of(asked.settings.as_ref(), asked.settings_patch.as_ref())?;
        let Draft { settings, errors } = &mut edit.draft;
        set(&mut settings.name, asked.name);
        set(&mut settings.priority, asked.priority);
        set(&mut settings.at_once, asked.at_once.map(Some));
        set(&mut settings.daily_limit, asked.daily_limit.map(Some));
        if let Some(texts) = asked.domains {
            let domains = BTreeSet::from_iter(texts.iter().map(|text| domain(site, text)));
            settings.domains = domains.into_iter().collect();
        }
        // New settings may support other channels; by default all that they support are then used.
        let usual = asked.settings.as_ref().map(|_| Vec::new());
        let labels = asked.channels.or(usual);
        set(&mut settings.channels, labels.map(|labels| channels(errors, &labels)));
        let objects = &site.administrator.configured;
        let adapter = match (asked.settings_patch, edit.previous()) {
            (Some(patch), Some(gateway)) => Some(patched(parse(&objects.gateway_shown(gateway)?.settings)?, patch)),
            (Some(patch), None) => Some(patched(Value::Null, patch)),
            (None, _) => asked.settings,
        };
        let adapter = adapter.as_ref().map(bytes);
        objects.set_gateway_adapter(edit, adapter.as_ref().map(|bytes| bytes.as_slice()))?;
        Ok(())
    }

    fn shape(site: &Site, gateway: &quorate_core::Gateway) -> Result<Self, Failure> {
        let shown = site.administrator.configured.gateway_shown(gateway)?;
        let settings = parse(&shown.settings)?;
        let standing = site.administrator.configured.gateway_standing(gateway);
        let state = site.replica.state();
        Ok(Gateway {
            id: gateway.id.to_string(),
            name: gateway.name.to_string(),
            channels: gateway.channels.iter().map(|one| one.into_str().to_owned()).collect(),
            domains: Vec::from_iter(gateway.domains.iter().map(|it| state.domain_name(*it))),
            priority: gateway.priority,
            at_once: gateway.at_once,
            daily_limit: gateway.daily_limit,
            sent_in_last_day: gateway
                .daily_limit
                .map(|_| state.messages_by_hour(gateway.id, site.clock.now_ms()).sum()),
            enabled: gateway.enabled,
            settings,
            warnings: shown.warnings.into_iter().map(field_problem).collect(),
            standing: GatewayStanding {
                well: standing.well,
                said: standing.said.as_deref().unwrap_or_default().to_owned(),
                said_message: standing.said.as_ref().and_then(CodedMessage::of),
                sent: standing.sent,
                failed: standing.failed,
                unknown: standing.unknown,
                rate_limited: standing.rate_limited,
            },
            revision: gateway.revision.0,
        })
    }
}

pub(crate) async fn test(call: Call<TestGateway>) -> Answer<Examination> {
    let gateway = call.object::<GatewayId>()?;
    let label = call.body.channel.as_ref();
    let channel = label.map(|label| channel("channel", label)).transpose()?;
    let objects = &call.site.administrator.configured;
    let steps = objects.test_gateway(&gateway, channel, &call.body.address).await?;
    Ok(Reply::plain(examination(steps)))
}

/// A summary of all gateways.
pub(crate) fn health(site: &Site) -> Vec<GatewayHealth> {
    let state = site.replica.state();
    let now_ms = site.clock.now_ms();
    state.gateways().map(|gateway| summary(site, gateway, now_ms)).collect()
}

fn summary(site: &Site, gateway: &quorate_core::Gateway, now_ms: u64) -> GatewayHealth {
    let standing = site.administrator.configured.gateway_standing(gateway);
    // If this node cannot decrypt the settings, it still has to show the cluster's status.
    let shown = site.administrator.configured.gateway_shown(gateway);
    let state = if !gateway.enabled {
        GatewayState::Disabled
    } else if standing.backing_off_ms.is_some() {
        GatewayState::BackingOff
    } else if !standing.well {
        GatewayState::Down
    } else if standing.sent + standing.failed + standing.unknown == 0 {
        GatewayState::Unasked
    } else {
        GatewayState::Up
    };
    let (last_error, last_error_ms) = match standing.last_error {
        Some((said, ago_ms)) => (Some(said), Some(now_ms.saturating_sub(ago_ms))),
        None => (standing.said, None),
    };
    GatewayHealth {
        name: gateway.name.to_string(),
        kind: shown.map(|shown| shown.kind).unwrap_or_default(),
        channels: gateway.channels.iter().map(|one| one.into_str().to_owned()).collect(),
        state,
        backing_off_ms: standing.backing_off_ms,
        last_error: last_error.as_deref().unwrap_or_default().to_owned(),
        last_error_message: last_error.as_ref().and_then(CodedMessage::of),
        last_error_ms,
    }
}

fn channels(errors: &mut FieldErrors, labels: &[String]) -> Box<[Channel]> {
    let numbered = labels.iter().enumerate();
    let read = numbered.filter_map(|(place, label)| {
        let channel = label.parse::<Channel>().ok();
        if channel.is_none() {
            let field = format!("channels[{place}]");
            errors.add(field, msg::is_not_a_channel(), msg::use_channel());
        }
        channel
    });
    read.collect()
}

pub(crate) fn channel(field: &str, label: &str) -> Result<Channel, Failure> {
    label
        .parse::<Channel>()
        .map_err(|_| Failure::field(field, msg::is_not_a_channel(), msg::use_channel()))
}

fn bytes(settings: &Value) -> Zeroizing<Vec<u8>> {
    Zeroizing::new(settings.to_string().into_bytes())
}

fn parse(settings: &[u8]) -> Result<Value, Failure> {
    serde_json::from_slice(settings)
        .map_err(|error| Failure::internal(format!("cannot read the settings of a gateway: {error}")))
}
