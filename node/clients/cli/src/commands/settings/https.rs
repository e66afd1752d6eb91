//! `quorate settings https`.

use std::path::PathBuf;

use clap::Args;
use quorate_api::{AcmeSettings, ChangeHttps, HttpsCertificate, HttpsSettings, UploadedCertificate, endpoints};
use quorate_message::utc;

use super::{RouteOptions, route_facts};
use crate::{
    api::Api,
    exit::Done,
    options::{filled, given},
    output::{facts, joined_or, shown_or},
    pem_file::PemFile,
    terminal,
};

#[derive(Debug, Args)]
pub struct HttpsOptions {
    /// Host name or address for certificates from ACME or the cluster's CA; repeat for more, "" for none
    #[arg(long, value_name = "NAME")]
    name: Vec<String>,
    /// Use only certificates from the cluster's CA
    #[arg(long, conflicts_with_all = ["certificate", "key", "AcmeOptions", "RouteOptions"])]
    cluster_ca: bool,
    /// Upload this certificate; repeat for files with its issuers
    #[arg(long, value_name = "FILE", conflicts_with_all = ["AcmeOptions", "RouteOptions"])]
    certificate: Vec<PemFile>,
    /// The certificate's private key, unless it is unchanged or in the same file
    #[arg(long, value_name = "FILE", requires = "certificate")]
    key: Option<PemFile>,
    #[command(flatten)]
    acme: AcmeOptions,
    #[command(flatten)]
    route: RouteOptions,
}

#[derive(Debug, Default, PartialEq, Args)]
struct AcmeOptions {
    /// Get certificates from the ACME server with this directory URL
    #[arg(long, value_name = "URL")]
    acme: Option<String>,
    /// Accept the ACME server's terms of service
    #[arg(long)]
    agree_to_terms: bool,
    /// Email address for the ACME account; "" for none
    #[arg(long, value_name = "ADDRESS")]
    contact: Option<String>,
    /// Key ID for external account binding; "" for none
    #[arg(long, value_name = "ID")]
    eab_key_id: Option<String>,
    /// File with the key for external account binding
    #[arg(long, value_name = "FILE")]
    eab_key_file: Option<PathBuf>,
}

impl HttpsOptions {
    pub async fn apply(self, api: &Api) -> Done<HttpsSettings> {
        let current = api.ask(endpoints::SHOW_HTTPS, &[]).await?;
        let certificate = if !self.certificate.is_empty() {
            Some(HttpsCertificate::Uploaded(self.upload()?))
        } else if self.acme != AcmeOptions::default() || self.route != RouteOptions::default() {
            Some(HttpsCertificate::Acme(
                self.acme.over(&current.certificate, self.route)?,
            ))
        } else {
            self.cluster_ca.then_some(HttpsCertificate::ClusterCa)
        };
        let change = ChangeHttps {
            names: given(self.name).map(filled),
            certificate,
        };
        // These options were merged with the current ones.
        let api = match change.certificate {
            Some(HttpsCertificate::Acme(_)) => api.clone().at_revision(current.revision),
            _ => api.clone(),
        };
        match change == ChangeHttps::default() {
            true => Ok(current),
            false => api.tell(endpoints::CHANGE_HTTPS, &[], &change).await,
        }
    }

    fn upload(&self) -> Done<UploadedCertificate> {
        let chain = self.certificate.iter().map(PemFile::certificates);
        let key = self.key.as_ref().map(PemFile::private_key);
        Ok(UploadedCertificate {
            certificate_pem: chain.collect::<Done<Vec<_>>>()?.join("\n"),
            key_pem: key.transpose()?.map(Into::into),
        })
    }
}

impl AcmeOptions {
    fn over(self, current: &HttpsCertificate, route: RouteOptions) -> Done<AcmeSettings> {
        let current = match current {
            HttpsCertificate::Acme(current) => current.clone(),
            HttpsCertificate::ClusterCa | HttpsCertificate::Uploaded(_) => AcmeSettings::default(),
        };
        let is_same_server = self.acme.as_ref().is_none_or(|url| *url == current.directory);
        Ok(AcmeSettings {
            directory: self.acme.unwrap_or(current.directory),
            agree_to_terms: self.agree_to_terms || (current.agree_to_terms && is_same_server),
            contact: self.contact.or(current.contact),
            eab_key_id: self.eab_key_id.or(current.eab_key_id),
            eab_key: terminal::secret_in(self.eab_key_file.as_deref(), "key")?,
            ca_pem: route.ca_pem()?.or(current.ca_pem),
            proxy: route.proxy.or(current.proxy),
            proxy_password: terminal::secret_in(route.proxy_password_file.as_deref(), "password")?,
        })
    }
}

pub fn text(https: &HttpsSettings) -> String {
    let mut lines = vec![("names", joined_or(&https.names, "the console's"))];
    match &https.certificate {
        HttpsCertificate::ClusterCa => lines.push(("certificate", "from the cluster's CA".to_owned())),
        HttpsCertificate::Uploaded(_) => lines.push(("certificate", "uploaded".to_owned())),
        HttpsCertificate::Acme(acme) => {
            lines.extend([
                ("certificate", format!("from {}", acme.directory)),
                ("contact", shown_or(acme.contact.as_ref(), "none")),
                ("external account", shown_or(acme.eab_key_id.as_ref(), "none")),
            ]);
            lines.extend(route_facts(acme.proxy.as_deref(), acme.ca_pem.as_deref()));
        }
    }
    if let Some(uploaded) = &https.uploaded_certificate {
        lines.extend([
            ("valid for", uploaded.names.join(", ")),
            ("issued by", uploaded.issuer.clone()),
            ("expires", utc(uploaded.expires_ms)),
        ]);
    }
    facts(&lines)
}
