//! The settings that all nodes share, and how the nodes differ.
//!
//! Omitted fields are filled in from the current revision, so every change is conditional on that revision.

use quorate_api::cluster_settings::*;
use quorate_api::{Confidential, Nothing};
use quorate_app::nodes::NodeSetting;
use quorate_app::{AdminError, TypedProxy};
use quorate_core::cluster_settings::{Acme, CertificateSource, Route, S3, Storage, Uploaded};
use quorate_core::{HttpProxy, Sealed, State};
use quorate_message::msg;
use quorate_tls_profile::{Certificate, names_of};

use super::configured::{set, shown_text, typed_proxy};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

pub(crate) async fn show_backup(call: Call<Nothing>) -> Answer<BackupSchedule> {
    Ok(backup(&call.site.replica.state()))
}

pub(crate) async fn change_backup(call: Call<ChangeBackupSchedule>) -> Answer<BackupSchedule> {
    let (site, asked) = (call.site, call.body);
    let mut new = site.replica.state().cluster_settings().backup.clone();
    set(&mut new.revision, call.expected);
    set(&mut new.enabled, asked.enabled);
    set(&mut new.every_hours, asked.every_hours);
    set(&mut new.keep, asked.keep);
    let mut secret = None;
    if let Some(storage) = asked.storage {
        (new.storage, secret) = read_storage(&site, storage, new.proxy())?;
    }
    site.administrator
        .settings
        .set_backup_schedule(call.actor, new, typed(&secret))
        .await?;
    Ok(backup(&site.replica.state()))
}

pub(crate) async fn show_https(call: Call<Nothing>) -> Answer<HttpsSettings> {
    Ok(https(&call.site.replica.state()))
}

pub(crate) async fn change_https(call: Call<ChangeHttps>) -> Answer<HttpsSettings> {
    let (site, asked) = (call.site, call.body);
    let mut new = site.replica.state().cluster_settings().https.clone();
    set(&mut new.revision, call.expected);
    set(&mut new.names, asked.names);
    let mut secret = None;
    if let Some(certificate) = asked.certificate {
        (new.certificate, secret) = read_certificate(&site, certificate, new.proxy())?;
    }
    site.administrator
        .settings
        .set_https(call.actor, new, typed(&secret))
        .await?;
    Ok(https(&site.replica.state()))
}

pub(crate) async fn show_web_push(call: Call<Nothing>) -> Answer<WebPushSettings> {
    Ok(web_push(&call.site.replica.state()))
}

pub(crate) async fn change_web_push(call: Call<ChangeWebPush>) -> Answer<WebPushSettings> {
    let (site, asked) = (call.site, call.body);
    let mut new = site.replica.state().cluster_settings().web_push.clone();
    set(&mut new.revision, call.expected);
    set(&mut new.services, asked.services);
    new.contact = filled(asked.contact.or(new.contact));
    let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
    new.route = route(
        &site,
        "",
        new.route.proxy.as_ref(),
        proxy,
        asked.ca_pem.or(new.route.ca_pem),
    )?;
    site.administrator.settings.set_web_push(call.actor, new).await?;
    Ok(web_push(&site.replica.state()))
}

pub(crate) async fn show_sites(call: Call<Nothing>) -> Answer<SiteSettings> {
    Ok(sites(&call.site.replica.state()))
}

pub(crate) async fn change_sites(call: Call<ChangeSites>) -> Answer<SiteSettings> {
    let (site, asked) = (call.site, call.body);
    let mut new = site.replica.state().cluster_settings().sites.clone();
    set(&mut new.revision, call.expected);
    set(&mut new.preferred, asked.preferred);
    if let Some(is_on) = asked.local_reads {
        new.set_local_reads(is_on);
    }
    site.administrator.settings.set_sites(call.actor, new).await?;
    Ok(sites(&site.replica.state()))
}

pub(crate) async fn compare(call: Call<Nothing>) -> Answer<NodeSettings> {
    let (mut settings, mut unknown) = (Vec::new(), Vec::new());
    for node in call.site.nodes.survey(call.actor).await?.nodes {
        let name = node.member.name.to_string();
        match node.report.and_then(|report| report.settings) {
            Some(reported) => reported.into_iter().for_each(|it| add(&mut settings, &name, it)),
            None => unknown.push(name),
        }
    }
    Ok(Reply::plain(NodeSettings { settings, unknown }))
}

fn add(all: &mut Vec<ComparedSetting>, node: &str, NodeSetting { name, own, cluster }: NodeSetting) {
    let place = all.iter().position(|it| it.name == name).unwrap_or(all.len());
    if place == all.len() {
        all.push(ComparedSetting {
            name,
            cluster: cluster.clone(),
            differs: false,
            values: Vec::new(),
        });
    }
    let (Some(value), setting) = (own, &mut all[place]) else {
        return;
    };
    setting.differs |= cluster.is_some_and(|cluster| cluster != value);
    match setting.values.iter_mut().find(|it| it.value == value) {
        Some(same) => same.nodes.push(node.to_owned()),
        None => setting.values.push(NodeValue {
            value,
            nodes: vec![node.to_owned()],
        }),
    }
    setting.differs |= setting.values.len() > 1;
}

fn read_storage(
    site: &Site,
    asked: BackupStorage,
    stored: Option<&HttpProxy>,
) -> Result<(Storage, Option<Confidential>), Failure> {
    Ok(match asked {
        BackupStorage::Directory(directory) => (Storage::Directory(filled(directory.path)), None),
        BackupStorage::S3(asked) => {
            let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
            let s3 = S3 {
                bucket: asked.bucket,
                endpoint: asked.endpoint,
                region: filled(asked.region),
                key_id: asked.key_id,
                secret: not_yet_sealed(),
                route: route(site, "storage.s3.", proxy.address.and(stored), proxy, asked.ca_pem)?,
            };
            (Storage::S3(s3.into()), asked.secret)
        }
    })
}

fn read_certificate(
    site: &Site,
    asked: HttpsCertificate,
    stored: Option<&HttpProxy>,
) -> Result<(CertificateSource, Option<Confidential>), Failure> {
    Ok(match asked {
        HttpsCertificate::ClusterCa => (CertificateSource::ClusterCa, None),
        HttpsCertificate::Uploaded(asked) => {
            let (chain_pem, key) = (asked.certificate_pem, not_yet_sealed());
            (CertificateSource::Uploaded(Uploaded { chain_pem, key }), asked.key_pem)
        }
        HttpsCertificate::Acme(asked) if !asked.agree_to_terms => {
            return Err(Failure::field(
                "certificate.acme.agree_to_terms",
                msg::must_be_accepted(),
                None,
            ));
        }
        HttpsCertificate::Acme(asked) => {
            let proxy = typed_proxy(&asked.proxy, &asked.proxy_password);
            let acme = Acme {
                directory: asked.directory,
                contact: filled(asked.contact),
                binding: filled(asked.eab_key_id).map(|id| (id, not_yet_sealed())),
                route: route(
                    site,
                    "certificate.acme.",
                    proxy.address.and(stored),
                    proxy,
                    asked.ca_pem,
                )?,
            };
            (CertificateSource::Acme(acme.into()), asked.eab_key)
        }
    })
}

fn not_yet_sealed() -> Sealed {
    Vec::new().into()
}

fn route(
    site: &Site,
    prefix: &str,
    stored: Option<&HttpProxy>,
    proxy: TypedProxy<'_>,
    ca_pem: Option<String>,
) -> Result<Route, Failure> {
    let proxy = site.administrator.configured.read_proxy(stored, proxy, true);
    let proxy = proxy.map_err(|mut errors| {
        errors.iter_mut().for_each(|error| error.field.insert_str(0, prefix));
        AdminError::from(errors)
    })?;
    let ca_pem = filled(ca_pem);
    Ok(Route { proxy, ca_pem })
}

fn filled(text: Option<String>) -> Option<String> {
    text.filter(|text| !text.trim().is_empty())
}

fn typed(secret: &Option<Confidential>) -> Option<&str> {
    Some(secret.as_ref()?.expose().trim()).filter(|text| !text.is_empty())
}

fn backup(state: &State) -> Reply<BackupSchedule> {
    let stored = state.cluster_settings().backup.clone();
    let storage = match stored.storage {
        Storage::Directory(path) => BackupStorage::Directory(BackupDirectory { path }),
        Storage::S3(s3) => BackupStorage::S3(S3Storage {
            bucket: s3.bucket,
            endpoint: s3.endpoint,
            region: s3.region,
            key_id: s3.key_id,
            secret: None,
            proxy: shown_text(&s3.route.proxy),
            proxy_password: None,
            ca_pem: s3.route.ca_pem,
        }),
    };
    let shown = BackupSchedule {
        enabled: stored.enabled,
        every_hours: stored.every_hours,
        keep: stored.keep,
        storage,
        revision: stored.revision.0,
    };
    Reply::revised(shown, stored.revision.0)
}

fn https(state: &State) -> Reply<HttpsSettings> {
    let stored = state.cluster_settings().https.clone();
    let mut uploaded_certificate = None;
    let certificate = match stored.certificate {
        CertificateSource::ClusterCa => HttpsCertificate::ClusterCa,
        CertificateSource::Uploaded(uploaded) => {
            uploaded_certificate = Certificate::all_in(&uploaded.chain_pem).first().map(summary);
            HttpsCertificate::Uploaded(UploadedCertificate {
                certificate_pem: uploaded.chain_pem,
                key_pem: None,
            })
        }
        CertificateSource::Acme(acme) => HttpsCertificate::Acme(AcmeSettings {
            directory: acme.directory,
            agree_to_terms: true,
            contact: acme.contact,
            eab_key_id: acme.binding.map(|(id, _)| id),
            eab_key: None,
            proxy: shown_text(&acme.route.proxy),
            proxy_password: None,
            ca_pem: acme.route.ca_pem,
        }),
    };
    let shown = HttpsSettings {
        names: stored.names,
        certificate,
        uploaded_certificate,
        revision: stored.revision.0,
    };
    Reply::revised(shown, stored.revision.0)
}

fn summary(leaf: &Certificate) -> CertificateSummary {
    CertificateSummary {
        names: names_of(&leaf.der),
        issuer: leaf.issuer.clone(),
        expires_ms: leaf.validity_s.end * 1_000,
    }
}

fn web_push(state: &State) -> Reply<WebPushSettings> {
    let stored = state.cluster_settings().web_push.clone();
    let shown = WebPushSettings {
        services: stored.services,
        contact: stored.contact,
        proxy: shown_text(&stored.route.proxy),
        ca_pem: stored.route.ca_pem,
        revision: stored.revision.0,
    };
    Reply::revised(shown, stored.revision.0)
}

fn sites(state: &State) -> Reply<SiteSettings> {
    let stored = &state.cluster_settings().sites;
    let settings = SiteSettings {
        preferred: stored.preferred.clone(),
        local_reads: stored.has_local_reads(),
        revision: stored.revision.0,
    };
    Reply::revised(settings, stored.revision.0)
}
