//! The address data on the nodes: its status, refreshes and lookups.

use data_encoding::HEXLOWER;
use quorate_api::address_sources::*;
use quorate_api::{CodedMessage, Nothing};
use quorate_app::nodes::{AddressSurvey, CopyState, SourceState};
use quorate_app::{Coverage, Member};
use quorate_core::AddressSourceId;
use quorate_message::msg;

use super::configured::{self, Served};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<AddressData> {
    let (site, state) = (&call.site, call.site.replica.state());
    let survey = site.nodes.address_survey().await;
    let sources = state.address_sources().filter(|source| source.enabled).map(|source| {
        let status = status(site, &survey, source);
        AddressSource::shape(site, source).map(|shown| AddressSource { status, ..shown })
    });
    let nodes = survey.nodes.iter().filter_map(|(member, report)| {
        let report = report.as_ref()?;
        let geo_file = report.geo_file.clone().unwrap_or_default();
        Some(NodeAddressData {
            node: member.name.clone(),
            available: coverage(report.coverage),
            geo_file_sha256: geo_file.digest.map(|digest| HEXLOWER.encode(&digest)),
            geo_file_problem: geo_file.problem,
        })
    });
    let clients = state.risk().clients_without_address(site.clock.now_ms());
    Ok(Reply::plain(AddressData {
        sources: sources.collect::<Result<_, _>>()?,
        needed: coverage(survey.needed(&state)),
        nodes: nodes.collect(),
        clients_without_address: clients
            .filter_map(|id| Some(state.client(id)?.name.to_string()))
            .collect(),
    }))
}

pub(crate) async fn refresh(call: Call<Nothing>) -> Answer<AddressSource> {
    let source = call.object::<AddressSourceId>()?;
    call.site.nodes.refresh_address_source(call.actor, source).await?;
    configured::show(call).await
}

pub(crate) async fn look_up(call: Call<LookUpAddress>) -> Answer<AddressFacts> {
    let unreadable = |_| Failure::field("address", msg::is_invalid(), msg::use_ip_address());
    let address = call.body.address.trim().parse().map_err(unreadable)?;
    let geography = call.site.administrator.geo.geography();
    let found = geography.look_up(address);
    Ok(Reply::plain(AddressFacts {
        place: geography.locate(address).map(|place| place.to_string()),
        latitude: found.coordinates.map(|it| f64::from(it.latitude) / 100.0),
        longitude: found.coordinates.map(|it| f64::from(it.longitude) / 100.0),
        asn: found.location.asn,
        lists: found.lists.iter().map(|kind| kind.into_str().to_owned()).collect(),
        incomplete: found.is_incomplete,
    }))
}

/// None for a list without a file or URL, which is the same on every node.
pub(super) fn status(
    site: &Site,
    survey: &AddressSurvey,
    source: &quorate_core::AddressSource,
) -> Option<AddressSourceStatus> {
    let warning = survey.newest_report(source.id).and_then(|it| it.summary.warning());
    source.is_fetched().then(|| AddressSourceStatus {
        state: match survey.state(source, site.clock.now_ms()) {
            SourceState::Current => AddressSourceState::Current,
            SourceState::Updating => AddressSourceState::Updating,
            SourceState::Missing => AddressSourceState::Missing,
            SourceState::Different => AddressSourceState::Different,
            SourceState::Failed => AddressSourceState::Failed,
        },
        warning: warning.as_ref().and_then(CodedMessage::of),
        nodes: Vec::from_iter(survey.nodes.iter().map(|(member, _)| copy(survey, member, source.id))),
    })
}

fn copy(survey: &AddressSurvey, member: &Member, id: AddressSourceId) -> AddressCopy {
    let report = survey.report(member.id, id);
    let version = report.and_then(|report| report.version);
    AddressCopy {
        node: member.name.clone(),
        state: match survey.copy_state(member.id, id) {
            CopyState::Current => AddressCopyState::Current,
            CopyState::Different => AddressCopyState::Different,
            CopyState::Missing => AddressCopyState::Missing,
            CopyState::NoAnswer => AddressCopyState::NoAnswer,
        },
        sha256: version.map(|version| HEXLOWER.encode(&version.digest)),
        entries: version.and(report).map(|report| report.summary.entries),
        refreshed_ms: version.map(|version| version.fetched_ms),
        problem: report.and_then(|report| CodedMessage::of(report.problem.as_ref()?)),
    }
}

fn coverage(coverage: Coverage) -> AddressCoverage {
    AddressCoverage {
        regions: coverage.regions,
        coordinates: coverage.coordinates,
        asns: coverage.asns,
    }
}
