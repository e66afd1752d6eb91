//! Enveloped XML signatures, as SAML Core, section 5.4, restricts them. Inclusive canonicalization is also accepted.

use data_encoding::BASE64;
use quorate_signing::{Hash, PrivateKey, PublicKey};

use crate::Error;
use crate::canonical::{Form, canonical};
use crate::xml::{self, ASSERTION, DSIG, Element, attribute, element, only};

const EXCLUSIVE: &str = "http://www.w3.org/2001/10/xml-exc-c14n#";
const ENVELOPED: &str = "http://www.w3.org/2000/09/xmldsig#enveloped-signature";
const SHA256: &str = "http://www.w3.org/2001/04/xmlenc#sha256";
pub(crate) const RSA_SHA256: &str = "http://www.w3.org/2001/04/xmldsig-more#rsa-sha256";

/// An RSA key with its certificate in DER.
#[derive(Clone, Copy)]
pub struct Signer<'a> {
    pub key: &'a PrivateKey,
    pub certificate: &'a [u8],
}

impl Signer<'_> {
    /// Adds a signature to a message or an assertion. It fails if a value has a character that XML does not allow.
    pub fn sign(self, text: &str) -> Result<String, Error> {
        let document = roxmltree::Document::parse(text).map_err(|error| Error::Xml(error.to_string()))?;
        let root = document.root_element();
        let method = |name, algorithm| element(name, &[("Algorithm", algorithm)], "");
        let digest = Hash::Sha256.digest(canonical(root, None, Form::Exclusive(""), false)?.as_bytes());
        let reference = element(
            "ds:Transforms",
            &[],
            &[ENVELOPED, EXCLUSIVE].map(|it| method("ds:Transform", it)).concat(),
        ) + &method("ds:DigestMethod", SHA256)
            + &element("ds:DigestValue", &[], &BASE64.encode(&digest));
        let info = method("ds:CanonicalizationMethod", EXCLUSIVE)
            + &method("ds:SignatureMethod", RSA_SHA256)
            + &element("ds:Reference", &[("URI", &reference_to(root)?)], &reference);
        let value = self
            .key
            .sign(element("ds:SignedInfo", &[("xmlns:ds", DSIG)], &info).as_bytes());
        let content = element("ds:SignedInfo", &[], &info)
            + &element("ds:SignatureValue", &[], &BASE64.encode(&value))
            + &key_info(self.certificate);
        let (before, after) = text.split_at(only(root, ASSERTION, "Issuer")?.range().end);
        Ok([before, &element("ds:Signature", &[("xmlns:ds", DSIG)], &content), after].concat())
    }
}

pub(crate) fn key_info(certificate: &[u8]) -> String {
    let names = ["ds:X509Certificate", "ds:X509Data", "ds:KeyInfo"];
    names
        .into_iter()
        .fold(BASE64.encode(certificate), |content, name| element(name, &[], &content))
}

/// Checks that one of the keys has signed this whole element.
pub(crate) fn verify(root: Element<'_>, keys: &[PublicKey]) -> Result<(), Error> {
    let signature = only(root, DSIG, "Signature").map_err(|_| Error::Wrapped)?;
    let info = only(signature, DSIG, "SignedInfo")?;
    let reference = only(info, DSIG, "Reference").map_err(|_| Error::Wrapped)?;
    let same_id = root
        .document()
        .descendants()
        .filter(|node| attribute(*node, "ID") == attribute(root, "ID"));
    if attribute(reference, "URI") != Some(&reference_to(root)?) || same_id.count() != 1 {
        return Err(Error::Wrapped);
    }
    let form = match Vec::from_iter(
        only(reference, DSIG, "Transforms")?
            .children()
            .filter(Element::is_element),
    )[..]
    {
        // XML Signature, section 4.4.3.2, sets the form that applies if none is named.
        [first] if algorithm(first) == ENVELOPED => Form::Inclusive10,
        [first, second] if algorithm(first) == ENVELOPED => form_of(second)?.0,
        ref all => {
            return Err(Error::Algorithm(
                Vec::from_iter(all.iter().map(|it| algorithm(*it))).join(", "),
            ));
        }
    };
    let value = |parent, name| xml::base64(&xml::text(only(parent, DSIG, name)?));
    let (info_form, has_comments) = form_of(only(info, DSIG, "CanonicalizationMethod")?)?;
    let signed = canonical(info, None, info_form, has_comments)?;
    verify_bytes(
        keys,
        algorithm(only(info, DSIG, "SignatureMethod")?),
        &signed,
        &value(signature, "SignatureValue")?,
    )?;
    let hash = match algorithm(only(reference, DSIG, "DigestMethod")?) {
        "http://www.w3.org/2000/09/xmldsig#sha1" => Hash::Sha1,
        SHA256 => Hash::Sha256,
        "http://www.w3.org/2001/04/xmldsig-more#sha384" => Hash::Sha384,
        "http://www.w3.org/2001/04/xmlenc#sha512" => Hash::Sha512,
        other => return Err(Error::Algorithm(other.to_owned())),
    };
    // A reference to an ID never includes comments (XML Signature, section 4.4.3.3).
    let digest = hash.digest(canonical(root, Some(signature), form, false)?.as_bytes());
    (digest == value(reference, "DigestValue")?)
        .then_some(())
        .ok_or(Error::Digest)
}

/// SHA-1 is accepted because Microsoft 365 and several libraries still sign requests with it. A forged request gains
/// little: responses go only to registered addresses.
pub(crate) fn verify_bytes(keys: &[PublicKey], algorithm: &str, signed: &str, signature: &[u8]) -> Result<(), Error> {
    let hash = match algorithm.strip_prefix("http://www.w3.org/2001/04/xmldsig-more#") {
        None if algorithm == "http://www.w3.org/2000/09/xmldsig#rsa-sha1" => Hash::Sha1,
        Some("rsa-sha256" | "ecdsa-sha256") => Hash::Sha256,
        Some("rsa-sha384") => Hash::Sha384,
        Some("rsa-sha512") => Hash::Sha512,
        _ => return Err(Error::Algorithm(algorithm.to_owned())),
    };
    let verifies = |key: &PublicKey| key.verifies(hash, signed.as_bytes(), signature);
    keys.iter().any(verifies).then_some(()).ok_or(Error::Signature)
}

fn reference_to(element: Element<'_>) -> Result<String, Error> {
    Ok(format!("#{}", attribute(element, "ID").ok_or(Error::Missing("ID"))?))
}

fn algorithm(method: Element<'_>) -> &str {
    attribute(method, "Algorithm").unwrap_or_default()
}

/// The canonical form that a method names, and whether it keeps comments.
fn form_of(method: Element<'_>) -> Result<(Form<'_>, bool), Error> {
    let list = xml::children(method, EXCLUSIVE, "InclusiveNamespaces").find_map(|it| attribute(it, "PrefixList"));
    let name = algorithm(method);
    let form = match name.trim_end_matches("WithComments").trim_end_matches('#') {
        "http://www.w3.org/2001/10/xml-exc-c14n" => Form::Exclusive(list.unwrap_or_default()),
        "http://www.w3.org/TR/2001/REC-xml-c14n-20010315" => Form::Inclusive10,
        "http://www.w3.org/2006/12/xml-c14n11" => Form::Inclusive11,
        _ => return Err(Error::Algorithm(name.to_owned())),
    };
    Ok((form, name.ends_with("WithComments")))
}
