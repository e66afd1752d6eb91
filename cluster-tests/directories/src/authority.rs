//! A certificate authority for one test, and certificates signed by it.

use std::{fs, process::Command};

use anyhow::Result;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair, KeyUsagePurpose};

/// A certificate authority, created for one test.
pub struct Authority {
    /// Its certificate.
    pub pem: String,
    issuer: Issuer<'static, KeyPair>,
}

/// A certificate and its key.
pub struct Certified {
    /// The certificate as PEM.
    pub certificate_pem: String,
    /// The certificate as DER.
    pub certificate_der: Vec<u8>,
    /// The key as PEM.
    pub key_pem: String,
}

impl Authority {
    pub fn new(name: &str) -> Result<Self> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut params = CertificateParams::new(Vec::new())?;
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let pem = params.self_signed(&key)?.pem();
        Ok(Self {
            pem,
            issuer: Issuer::new(params, key),
        })
    }

    /// Issues a certificate for these names and addresses; the first becomes its common name.
    pub fn certify(&self, names: &[&str]) -> Result<Certified> {
        self.sign(params(names)?)
    }

    /// Issues a certificate that expires in two days.
    pub fn certify_expiring(&self, names: &[&str]) -> Result<Certified> {
        let mut params = params(names)?;
        params.not_after = (std::time::SystemTime::now() + std::time::Duration::from_secs(2 * 86_400)).into();
        self.sign(params)
    }

    /// Issues a certificate that expired long ago.
    pub fn certify_expired(&self, names: &[&str]) -> Result<Certified> {
        let mut params = params(names)?;
        params.not_before = rcgen::date_time_ymd(2001, 1, 1);
        params.not_after = rcgen::date_time_ymd(2002, 1, 1);
        self.sign(params)
    }

    /// Issues a certificate for 127.0.0.1 that is signed with SHA-1, which only OpenSSL still does.
    pub fn certify_with_sha1(&self) -> Result<Certified> {
        let (folder, modern) = (tempfile::tempdir()?, self.certify(&["127.0.0.1"])?);
        fs::write(
            folder.path().join("ca.pem"),
            self.pem.clone() + &self.issuer.key().serialize_pem(),
        )?;
        let openssl = |arguments: &str, input: &str| {
            let mut command = Command::new("openssl");
            command.args(arguments.split(' ')).current_dir(folder.path());
            crate::run(command, input)
        };
        fs::write(folder.path().join("key.pem"), &modern.key_pem)?;
        let extensions = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE";
        let request = format!("req -x509 -CA ca.pem -sha1 -key key.pem -subj /CN=127.0.0.1 {extensions}");
        let certificate_pem = openssl(&request, "")?;
        openssl("x509 -outform der -out signed.der", &certificate_pem)?;
        Ok(Certified {
            certificate_pem,
            certificate_der: fs::read(folder.path().join("signed.der"))?,
            key_pem: modern.key_pem,
        })
    }

    fn sign(&self, params: CertificateParams) -> Result<Certified> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let certificate = params.signed_by(&key, &self.issuer)?;
        Ok(Certified {
            certificate_pem: certificate.pem(),
            certificate_der: certificate.der().to_vec(),
            key_pem: key.serialize_pem(),
        })
    }
}

fn params(names: &[&str]) -> Result<CertificateParams> {
    let all: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
    let mut params = CertificateParams::new(all)?;
    params
        .distinguished_name
        .push(DnType::CommonName, names.first().copied().unwrap_or_default());
    Ok(params)
}
