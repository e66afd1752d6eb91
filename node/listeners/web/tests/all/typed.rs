//! Settings as administrators type and paste them: what is unambiguous is repaired, and the answer shows the result.

use serde_json::{Value, json};

use crate::support::Node;

async fn node() -> Node {
    let node = Node::upgraded().await;
    let application = json!({"name": "vpn", "factors": [["password"], ["code"]]});
    node.post("applications", application).await;
    node
}

#[tokio::test]
async fn every_list_of_networks_takes_commas_ranges_and_masks() {
    let node = node().await;
    let typed = "192.0.2.1, 10.0.0.0/255.0.0.0; 198.51.100.8-11, 192.0.2.1,";
    let stored = json!(["192.0.2.1/32", "10.0.0.0/8", "198.51.100.8/30"]);
    let client = json!({
        "name": "gate", "application": "vpn", "networks": [typed], "blocked_networks": [typed],
        "trusted_networks": [{"network": "172.16.0.0-172.16.2.255", "waives": "code"}],
    });
    let client = &node.post("clients", client).await["client"];
    assert_eq!((&client["networks"], &client["blocked_networks"]), (&stored, &stored));
    assert_eq!(
        client["trusted_networks"],
        json!([{"network": "172.16.0.0/23", "waives": "code"}, {"network": "172.16.2.0/24", "waives": "code"}])
    );
    let rule = json!({"name": "lab", "when": {"networks": [typed]}, "application": "vpn"});
    assert_eq!(node.post("rules", rule).await["when"]["networks"], stored);
    let profile = node
        .post(
            "geo-profiles",
            json!({"name": "home", "allow": ["ch, US-CA", "10.0.0.0-3"]}),
        )
        .await;
    assert_eq!(profile["allow"], json!(["CH", "US-CA", "10.0.0.0/30"]));
}

#[tokio::test]
async fn a_network_that_is_unclear_is_rejected_with_its_place_and_a_suggestion() {
    let node = node().await;
    let errors = async |networks: Value| {
        let client = json!({"name": "gate", "application": "vpn", "networks": networks});
        node.root("POST", "clients", client).await.problem().errors
    };
    let found = errors(json!(["192.0.2.1-9", "10.0.0.0/8, 198.51.100.7/24", " , "])).await;
    assert_eq!(
        Vec::from_iter(found.iter().map(|error| &error.field)),
        ["networks[1]", "networks[2]"]
    );
    assert!(found[0].problem.contains("\"198.51.100.7/24\""), "{found:?}");
    assert_eq!(
        found[0].hint,
        "use 198.51.100.0/24 for the whole network, or 198.51.100.7 for this address only"
    );
    let found = errors(json!(["::1-ffff::,".repeat(10_000)])).await;
    assert_eq!((found.len(), found[0].problem.as_str()), (1, "has too many entries"));
}

#[tokio::test]
async fn urls_are_repaired_but_never_guessed_to_be_unencrypted() {
    let node = node().await;
    let console = json!({"urls": ["HTTPS://MFA.test/", "bücher.test:8443"]});
    assert_eq!(
        node.patch("console", console).await["urls"],
        json!(["https://mfa.test", "https://xn--bcher-kva.test:8443"])
    );
    let plain = node.root("PATCH", "console", json!({"urls": ["HTTP://mfa.test"]}));
    assert_eq!(plain.await.wrong_fields(), ["urls[0]"]);
    let portal = node.post("portals", json!({"name": "door", "url": "Door.test/"})).await;
    assert_eq!(portal["url"], "https://door.test");
    let client = json!({"name": "wiki", "application": "vpn", "return_urls": ["HTTPS://Wiki.test:443/Back"]});
    let client = &node.post("clients", client).await["client"];
    assert_eq!(client["return_urls"], json!(["https://wiki.test/Back"]));
    let captcha = json!({"name": "robots", "service_url": "www.recaptcha.test/", "proxy": "http://proxy.test:3128/"});
    let captcha = node.post("captchas", captcha).await;
    assert_eq!(captcha["service_url"], "https://www.recaptcha.test");
    assert_eq!(captcha["proxy"], "proxy.test:3128");
    let syslog = json!({"name": "logs", "address": "UDP://logs.test:514/", "transport": "udp"});
    assert_eq!(node.post("syslog-profiles", syslog).await["address"], "logs.test:514");
}

#[tokio::test]
async fn a_default_country_is_an_assigned_code_and_can_be_removed() {
    let node = node().await;
    let change = async |code: &str| {
        let body = json!({"default_country": code});
        node.root("PATCH", "policy", body).await
    };
    assert_eq!(change("DE").await.wrong_fields(), ["default_country"]);
    assert_eq!(change("0049").await.body["default_country"], "49");
    assert_eq!(node.get("policy").await["default_country"], "49");
    let removed = change("").await;
    assert!(removed.status == 200 && removed.body.get("default_country").is_none());
}

#[tokio::test]
async fn a_curly_apostrophe_finds_the_user_unless_it_is_another_users_name() {
    let node = node().await;
    let straight = node.post("users", json!({"name": "o'brien"})).await;
    let found = async || node.get("users/O%E2%80%99Brien").await["name"].clone();
    assert_eq!(found().await, "o'brien", "{straight}");
    node.post("users", json!({"name": "o’brien"})).await;
    assert_eq!(found().await, "o’brien");
}

#[tokio::test]
async fn a_configuration_takes_the_dates_that_options_take() {
    let node = node().await;
    for line in include_str!("../../../../base/message/src/times/dates.txt")
        .lines()
        .skip(1)
    {
        let (typed, meaning) = line.split_once('|').unwrap();
        let plan = async |until: Value| {
            let waves = [json!({"group": "pilot", "until_ms": until})];
            let vpn = json!({"name": "vpn", "factors": [["password"], ["code"]], "waves": waves});
            node.post("configuration/plan", json!({"configuration": {"application": [vpn]}}))
                .await
        };
        let found = plan(json!(typed.trim())).await;
        match quorate_message::times::date_ms(meaning.trim()) {
            Ok(ms) => assert_eq!(found["changes"], plan(json!(ms)).await["changes"], "{line}"),
            Err(_) => assert_eq!(
                found["mistakes"][0]["field"], "application[0].waves[0].until_ms",
                "{line}"
            ),
        }
    }
}
