//! Signatures and encryption, checked against xmlsec1.

use std::fs;
use std::process::Command;

use super::*;

impl Keys {
    /// The output of xmlsec1, if it succeeds.
    fn xmlsec(&self, arguments: &str, xml: &str) -> Result<String, String> {
        let folder = tempfile::tempdir().unwrap();
        for (name, content) in [
            ("key", &self.new.pkcs8[..]),
            ("certificate", &self.new.certificate),
            ("xml", xml.as_bytes()),
        ] {
            fs::write(folder.path().join(name), content).unwrap();
        }
        let ids = [
            "Response",
            "Assertion",
            "AuthnRequest",
            "LogoutRequest",
            "LogoutResponse",
        ]
        .map(|name| ["--id-attr:ID", name]);
        let mut command = Command::new("xmlsec1");
        command
            .current_dir(&folder)
            .args(arguments.split(' '))
            .args(ids.as_flattened());
        let output = command
            .args(["--privkey-der", "key", "--trusted-der", "certificate", "xml"])
            .output()
            .unwrap();
        match output.status.success() {
            true => Ok(String::from_utf8(output.stdout).unwrap()),
            false => Err(String::from_utf8(output.stderr).unwrap()),
        }
    }
}

#[test]
#[ignore = "needs xmlsec1: run ops/test programs"]
fn xmlsec_verifies_and_decrypts_every_form_of_message() {
    let (keys, value) = (Keys::generate(), "<&>\"' \t\r\n山田");
    let header = Header {
        id: [7; 20],
        issuer: "idp",
        destination: "https://sp.test/?a&b",
        in_response_to: value,
        now_ms: 1_800_000_000_123,
    };
    let name_id = NameId {
        format: "urn:format",
        value,
    };
    let attributes = &[Attribute {
        name: "urn:name",
        format: None,
        values: &[value.to_owned()],
    }];
    let plain = header.assertion(&Assertion {
        audience: "sp",
        name_id,
        session_index: "1",
        authenticated_ms: 0,
        context: "urn:mfa",
        attributes,
    });
    assert!(plain.contains(r#"NotBefore="2027-01-15T07:59:00Z""#));
    let verify = |name: &str, xml: &str| {
        keys.xmlsec(
            &format!("--verify --node-xpath //*[local-name()='{name}']/*[local-name()='Signature']"),
            xml,
        )
    };
    for (signs_assertion, signs_response) in [(true, true), (true, false), (false, true)] {
        for cipher in [None, Some(Cipher::Aes256Gcm), Some(Cipher::Aes256Cbc)] {
            let assertion = if signs_assertion {
                keys.sign(&plain)
            } else {
                plain.clone()
            };
            let assertion = cipher.map_or(assertion.clone(), |it| {
                encrypt(&assertion, it, &keys.new.certificate).unwrap()
            });
            let mut response = header.response(Status::Success, &assertion);
            if signs_response {
                response = keys.sign(&response);
                verify("Response", &response).unwrap();
                verify("Response", &response.replace("Success", "Other")).unwrap_err();
            }
            if cipher.is_some() {
                assert!(!response.contains("urn:mfa"));
                response = keys.xmlsec("--decrypt", &response).unwrap();
            }
            assert!(response.contains("urn:mfa"));
            assert_eq!(verify("Assertion", &response).is_ok(), signs_assertion);
        }
    }
    verify("Response", &keys.sign(&header.response(Status::NoPassive, ""))).unwrap();
    verify("LogoutRequest", &keys.sign(&header.logout_request(name_id, "1"))).unwrap();
    verify(
        "LogoutResponse",
        &keys.sign(&header.logout_response(Status::PartialLogout)),
    )
    .unwrap();
}

#[test]
#[ignore = "needs xmlsec1: run ops/test programs"]
fn signatures_by_xmlsec_verify_with_unusual_namespaces() {
    let keys = Keys::generate();
    let content = "\r\n <x xmlns='urn:d' xmlns:b='urn:a' xmlns:a='urn:b' xmlns:u='urn:u' a:z='1' b:z='&#9;' xml:lang='de' z='>'><y xmlns=''/><![CDATA[<]]><a:y xmlns:a='urn:c'/></x>";
    let template = keys.sign(&request("r", content));
    let list =
        r#"c14n#"><InclusiveNamespaces xmlns="http://www.w3.org/2001/10/xml-exc-c14n#" PrefixList="u p #default"/>"#;
    let exclusive = "http://www.w3.org/2001/10/xml-exc-c14n#";
    let unusual = template
        .replace("ForceAuthn", "xmlns:n='urn:n' xml:lang='fr' xml:id='i' ForceAuthn")
        .replace("<ds:SignedInfo>", "<ds:SignedInfo><!-- a<b -->");
    let mut templates = Vec::from_iter(
        [
            exclusive,
            "http://www.w3.org/2001/10/xml-exc-c14n#WithComments",
            "http://www.w3.org/TR/2001/REC-xml-c14n-20010315",
            "http://www.w3.org/TR/2001/REC-xml-c14n-20010315#WithComments",
            "http://www.w3.org/2006/12/xml-c14n11",
            "http://www.w3.org/2006/12/xml-c14n11#WithComments",
        ]
        .map(|form| unusual.replace(exclusive, form)),
    );
    templates.push(unusual.replace(&format!(r#"<ds:Transform Algorithm="{exclusive}"></ds:Transform>"#), ""));
    templates.push(template.replace(r#"c14n#">"#, list));
    for template in templates {
        let signed = keys.xmlsec("--sign", &template).unwrap();
        assert_eq!(keys.verify(&signed), Ok(()), "{signed}");
        assert_eq!(keys.verify(&signed.replace("urn:c", "urn:e")), Err(Error::Digest));
    }
}
