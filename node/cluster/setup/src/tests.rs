use std::fs;
use std::net::{IpAddr, Ipv4Addr};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::sync::Arc;

use quorate_app::Clock;
use quorate_console::setup::{CodeRefused, Gate};

use super::notes::Notes;
use super::{is_vacant, limits};

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
const THERE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 2));

struct Stopped;

impl Clock for Stopped {
    fn now_ms(&self) -> u64 {
        0
    }
}

fn open(data_dir: &Path) -> Notes {
    Notes::open(data_dir, String::new(), Arc::new(Stopped)).unwrap()
}

#[test]
fn a_code_works_once_and_its_pass_until_the_next_code_is_used() {
    let dir = tempfile::tempdir().unwrap();
    let code = open(dir.path()).code().unwrap();
    let pass = open(dir.path())
        .redeem(&code.to_lowercase().replace('-', " "), HERE)
        .unwrap();
    let notes = open(dir.path());
    assert!(notes.admits(&pass) && !notes.admits(""));
    assert!(matches!(notes.redeem(&code, HERE), Err(CodeRefused::Wrong)));
    notes.redeem(&notes.code().unwrap(), THERE).unwrap();
    assert!(!notes.admits(&pass));
    let file = fs::metadata(dir.path().join("setup/code")).unwrap();
    assert_eq!(file.permissions().mode() & 0o077, 0);
}

#[test]
fn an_address_that_guesses_is_not_heard_and_others_are() {
    let dir = tempfile::tempdir().unwrap();
    let notes = open(dir.path());
    for _ in 0..limits::GUESSES.burst {
        assert!(matches!(notes.redeem("wrong", HERE), Err(CodeRefused::Wrong)));
    }
    let code = notes.code().unwrap();
    assert!(matches!(notes.redeem(&code, HERE), Err(CodeRefused::TooMany)));
    assert!(notes.redeem(&code, THERE).is_ok());
}

#[test]
fn an_emptied_file_is_no_code_and_a_closed_gate_stays_closed() {
    let dir = tempfile::tempdir().unwrap();
    open(dir.path());
    fs::write(dir.path().join("setup/code"), "").unwrap();
    let notes = open(dir.path());
    assert!(matches!(notes.redeem("", HERE), Err(CodeRefused::Wrong)));
    let code = notes.code().unwrap();
    notes.close();
    assert!(matches!(notes.redeem(&code, HERE), Err(CodeRefused::Wrong)));
    assert!(open(dir.path()).code().is_none());
}

#[test]
fn only_a_directory_with_nothing_of_a_node_is_vacant() {
    let dir = tempfile::tempdir().unwrap();
    let (data, link) = (dir.path().join("data"), dir.path().join("link"));
    symlink(&data, &link).unwrap();
    assert!(is_vacant(&data) && !is_vacant(&link));
    open(&data);
    assert!(is_vacant(&data));
    fs::create_dir(data.join("log")).unwrap();
    assert!(!is_vacant(&data));
}
