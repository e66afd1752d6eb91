//! A CA for the certificates of EAP-TLS.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, DnType, IsCa, KeyIdMethod,
    KeyPair, RevokedCertParams, SerialNumber, date_time_ymd,
};

pub struct DeviceCa {
    issuer: CertifiedIssuer<'static, KeyPair>,
    folder: PathBuf,
}

impl DeviceCa {
    pub fn new(folder: &Path, name: &str) -> Result<Self> {
        let mut params = named(name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        Ok(Self {
            issuer: CertifiedIssuer::self_signed(params, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?)?,
            folder: folder.to_owned(),
        })
    }

    pub fn pem(&self) -> String {
        self.issuer.pem()
    }

    /// Returns a file with a user's certificate and key.
    pub fn issue(&self, user: &str) -> Result<PathBuf> {
        self.issue_until(user, 2100)
    }

    pub fn issue_until(&self, user: &str, year: i32) -> Result<PathBuf> {
        let mut params = named(user);
        params.not_after = date_time_ymd(year, 1, 1);
        self.sign(user, params)
    }

    /// As AD CS issues it to a computer: the DNS name is its only alternative name.
    pub fn issue_to_computer(&self, dns_name: &str) -> Result<PathBuf> {
        let mut params = named(dns_name);
        params.subject_alt_names = vec![rcgen::SanType::DnsName(dns_name.try_into()?)];
        self.sign(dns_name, params)
    }

    fn sign(&self, user: &str, params: CertificateParams) -> Result<PathBuf> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let file = self.folder.join(format!("{user}.pem"));
        fs::write(
            &file,
            params.signed_by(&key, &self.issuer)?.pem() + &key.serialize_pem(),
        )?;
        Ok(file)
    }

    /// Returns a file with a list that revokes this user's certificates.
    pub fn revoke(&self, user: &str) -> Result<PathBuf> {
        self.revoke_among(user, 0, 1)
    }

    /// The same with further entries, as this edition of the list.
    pub fn revoke_among(&self, user: &str, others: u64, edition: u64) -> Result<PathBuf> {
        let others = (0..others).map(|it| SerialNumber::from_slice(&((1 << 120) + u128::from(it)).to_be_bytes()));
        let serials = others.chain([SerialNumber::from_slice(user.as_bytes())]);
        let list = CertificateRevocationListParams {
            this_update: date_time_ymd(2020, 1, 1),
            next_update: date_time_ymd(2100, 1, 1),
            crl_number: edition.into(),
            issuing_distribution_point: None,
            revoked_certs: Vec::from_iter(serials.map(|serial_number| RevokedCertParams {
                serial_number,
                revocation_time: date_time_ymd(2020, 1, 1),
                reason_code: None,
                invalidity_date: None,
            })),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let file = self.folder.join("devices.crl");
        fs::write(&file, list.signed_by(&self.issuer)?.pem()?)?;
        Ok(file)
    }
}

fn named(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    params.serial_number = Some(SerialNumber::from_slice(name.as_bytes()));
    params
}
