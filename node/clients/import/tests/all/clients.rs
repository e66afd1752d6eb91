//! Files of RADIUS clients.

use quorate_api::{ClientSettings, FieldProblem};
use quorate_import::clients::ClientFile;
use quorate_message::msg;
use serde_json::{Value, json};

fn read(file: impl AsRef<[u8]>) -> ClientFile {
    ClientFile::read(file.as_ref(), None).expect("a readable file")
}

fn clients(file: impl AsRef<[u8]>) -> Value {
    let file = read(file);
    assert_eq!(mistakes(&file, &[]), "");
    json!(file.batch(&ClientSettings::default()).create)
}

fn mistakes(file: &ClientFile, of_plan: &[FieldProblem]) -> String {
    let all = file.mistakes(of_plan).into_iter();
    Vec::from_iter(all.map(|it| format!("{} {} {}", it.line, it.name, it.problem.field))).join("; ")
}

#[test]
fn a_table_means_the_same_however_it_was_saved() {
    let plain = "name,address,secret,note\nsw-1,192.0.2.1,00123456,Büro 1\n";
    let expected = json!([{"name": "sw-1", "networks": ["192.0.2.1"], "secret": "00123456", "note": "Büro 1"}]);
    for form in [
        plain.trim_end().to_owned(),
        plain.replace('\n', "\r"),
        plain.replace('\n', ",\r\n  \r\n"),
        plain.replace(',', "\t"),
        plain.replace(',', ", "),
        plain.replace(' ', "\u{a0}"),
        plain.replace("Büro 1", "\"Büro\n1\""),
        plain.replace("00123456", "\"=\"\"00123456\"\"\""),
        plain.replace("name,address,secret", "Host Name ,IP ADDRESS,Shared secret"),
        format!("\u{feff}sep=;\n{}", plain.replace(',', ";")),
        format!("Switches,,,\n\n# Exported: today\n{plain},,,\n"),
        format!("```csv\n{plain}```\n"),
        "id,nasname,shortname,secret,description\n7,192.0.2.1,sw-1,00123456,Büro 1".to_owned(),
    ] {
        assert_eq!(clients(&form), expected, "{form:?}");
    }
    assert_eq!(
        clients(Vec::from_iter(plain.encode_utf16().flat_map(u16::to_le_bytes))),
        expected
    );
    for unusable in ["", "name,address\n", "sw-1,192.0.2.1,00123456\n"] {
        assert!(ClientFile::read(unusable.as_bytes(), None).is_err(), "{unusable:?}");
    }
}

#[test]
fn mistakes_of_the_file_and_of_the_plan_have_their_lines() {
    let file = read("name,ip,secret\na,,secret\nb,nowhere,secret\n\nc,::1,1.2E+11\nd,::2,secret \ne,::3\n");
    let of_plan = FieldProblem::new("client[0].networks[0]", msg::is_invalid(), None);
    assert_eq!(
        mistakes(&file, &[of_plan]),
        "2 a address; 3 b address; 5 c secret; 6 d secret; 7 e row"
    );
}

#[test]
fn defaults_add_labels_and_fill_only_empty_cells() {
    let file = read("name,ip,labels,required_groups,enabled\na,::1,x,\"IT, Rome; noc\",\nb,::2,,,\nc,::3,,,no\n");
    let defaults = serde_json::from_value(json!({"labels": ["y"], "required_groups": ["admins"]})).unwrap();
    let expected = json!([
        {"name": "a", "networks": ["::1"], "labels": ["x", "y"], "required_groups": ["IT, Rome", "noc"]},
        {"name": "b", "networks": ["::2"], "labels": ["y"], "required_groups": ["admins"]},
    ]);
    assert_eq!(json!(file.batch(&defaults).create), expected);
}

#[test]
fn clients_conf_in_its_old_and_new_formats() {
    let file = "\
#client unused {
client hall {
    ipaddr = 192.0.2.1
    proto = *
    secret\t= first-secret # not a part of it
    require_message_authenticator = no
    limit {
        lifetime = 0
    }
}
client 10.1.0.0/16 { secret=second-secret, shortname = campus }
clients per_socket {
    client any {
        ipv6addr = ::
        secret = third-\\
secret
    }
}
$INCLUDE clients.d/
";
    let expected = json!([
        {"name": "hall", "networks": ["192.0.2.1"], "secret": "first-secret"},
        {"name": "campus", "networks": ["10.1.0.0/16"], "secret": "second-secret"},
        {"name": "any", "networks": ["::/0"], "secret": "third-secret"},
    ]);
    assert_eq!(clients(file), expected);
    assert_eq!(clients(file.replace('\n', "\r\n")), expected);
    assert_eq!(clients(file.replace("/16 {", " { netmask = 16,")), expected);
    assert_eq!(read(file).notes.len(), 2, "Message-Authenticator and $INCLUDE");
    assert!(ClientFile::read(format!("{file}client cut {{").as_bytes(), None).is_err());
}

/// The expected values are those that FreeRADIUS 3.2.1 prints with `-CXx`.
#[test]
fn a_secret_is_read_as_freeradius_reads_it_or_not_at_all() {
    let file = |secret: &str| format!("foo = VAR\nclient a {{\nipaddr = ::1\nsecret = {secret}\n}}");
    for same in [
        "abc#def", "ab=c!d+e", "abcd;", "ab{c}d", "abcd}", "ab\"cd", "ab\\cd", "a$b%c",
    ] {
        assert_eq!(clients(file(same))[0]["secret"], same);
    }
    for (written, meant) in [
        ("'a\\'b'", "a'b"),
        ("'a$b\\s'", "a$b\\s"),
        ("'${foo}'", "${foo}"),
        ("\"${foo}x\"", "VARx"),
    ] {
        assert_eq!(clients(file(written))[0]["secret"], meant);
    }
    for unknown in ["\"a\\101\"", "${bar}", "$ENV{SECRET}", "a\nsecret = b"] {
        assert_eq!(mistakes(&read(file(unknown)), &[]), "2 a secret", "{unknown}");
    }
    for malformed in ["ab cd", "ab,cd", "\"abcd"] {
        assert!(
            ClientFile::read(file(malformed).as_bytes(), None).is_err(),
            "{malformed}"
        );
    }
}

fn names_and_networks(file: &str) -> Vec<String> {
    let line = |it: &Value| format!("{} {}", it["name"], it["networks"][0]).replace('"', "");
    clients(file).as_array().into_iter().flatten().map(line).collect()
}

#[test]
fn a_mask_makes_a_network_only_of_its_first_address() {
    let file = "Name,IP Address,Subnet Mask\naps,198.51.100.0,255.255.255.0\nsw,203.0.113.7,24\nv6,2001:db8::,/64\n";
    assert_eq!(
        names_and_networks(file),
        ["aps 198.51.100.0/24", "sw 203.0.113.7", "v6 2001:db8::/64"]
    );
    assert_eq!(read(file).notes, [msg::mask_of_host_ignored()]);
    let wrong = read("name,ip,mask\na,10.0.0.0,255.0.255.0\nb,10.0.0.0/8,16\nc,10.0.0.0,33\n");
    assert_eq!(mistakes(&wrong, &[]), "2 a mask; 3 b mask; 4 c mask");
}

#[test]
fn clients_of_freeradius_get_distinct_names_and_its_meaning_of_an_address() {
    let expected = [
        "floor 198.51.100.1",
        "floor-203.0.113.0/24 203.0.113.0/24",
        "192.0.2.1 192.0.2.1",
    ];
    for file in [
        "client 198.51.100.1 { secret = s, shortname = floor }\n\
         client 203.0.113.1/24 { secret = s, shortname = floor }\n\
         client 192.0.2.1 { secret = s }",
        "id,nasname,shortname,secret,description\n1,198.51.100.1,floor,s,NULL\n2,203.0.113.1/24,floor,s,\n3,192.0.2.1,NULL,s,\n",
        "INSERT INTO `nas` (nasname, shortname, secret) VALUES ('198.51.100.1','floor','s'),\
         ('203.0.113.1/24','floor','s'),('192.0.2.1',NULL,'s');",
    ] {
        assert_eq!(names_and_networks(file), expected, "{file}");
    }
}

/// The expected values are those that FreeRADIUS 3.2.1 prints with `-CXx`.
#[test]
fn a_section_takes_what_it_lacks_from_its_template_and_prefers_its_own_variables() {
    let clients_alone = "client a {\n$template switch\nipaddr = ::1\n}\n\
                         client b {\nfoo = inner\nsecret = ${foo}\n$template switch\nipaddr = ::2\n}\n";
    let all = clients(format!(
        "foo = outer\ntemplates {{\nswitch {{\nsecret = ${{foo}}\n}}\n}}\n{clients_alone}"
    ));
    assert_eq!([&all[0]["secret"], &all[1]["secret"]], ["outer", "inner"]);
    assert_eq!(mistakes(&read(clients_alone), &[]), "1 a $template; 5 b $template");
}
