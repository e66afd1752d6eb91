//! A backup can be read back, and any modified file is rejected.

use proptest::prelude::*;
use quorate_backup::format::{BackupError, check, read, write};
use quorate_backup::limits::BLOCK_BYTES;
use quorate_core::{Command, NodeId, Sealed, Stamp, State, apply, command::Genesis};
use quorate_seal::{BLOCK_SALT_LEN, KeyId, KeyRing, TAG_LEN};
use zeroize::Zeroizing;

/// Bytes of the unencrypted header.
const HEAD: usize = 59;

fn keys(byte: u8) -> KeyRing {
    KeyRing::new(KeyId(1), Zeroizing::new([byte; 32]))
}

/// A state that fills several blocks if the CA certificate is large.
fn state(certificate: usize) -> State {
    let genesis = Command::Genesis(Genesis {
        cluster_id: [1; 16],
        ca_cert: vec![7; certificate].into(),
        ca_key: Sealed::from(vec![3; 4]),
        node: NodeId(1),
        node_name: "somebody".into(),
        site: "".into(),
        key_digest: [4; 32],
    });
    let mut state = State::new();
    apply(&mut state, Stamp { ms: 1 }, &genesis.to_bytes()).unwrap();
    state
}

fn backup(state: &State, salt: u8) -> Vec<u8> {
    let mut file = Vec::new();
    write(state, 42, false, &keys(1), [salt; BLOCK_SALT_LEN], &mut file).unwrap();
    file
}

#[test]
fn a_backup_opens_only_with_its_key() {
    let state = state(500);
    let file = backup(&state, 1);
    let (about, found) = read(&keys(1), file.as_slice()).unwrap();
    assert!(found == state && about.log_index == 42 && about.cluster == [1; 16]);
    assert_eq!(about.audit_head, state.audit().head());
    assert!(!file.windows(8).any(|bytes| bytes == b"somebody"));
    assert!(matches!(check(&keys(2), file.as_slice()), Err(BackupError::WrongKey)));
    let other = KeyRing::new(KeyId(2), Zeroizing::new([1; 32]));
    assert!(matches!(
        check(&other, file.as_slice()),
        Err(BackupError::MissingKey { id: 1 })
    ));
}

#[test]
fn blocks_have_their_place_and_their_file() {
    // Sealed directly, to get several full blocks.
    let blocks = |salt| {
        let keys = keys(1);
        let cipher = keys.backup_blocks(KeyId(1), [salt; BLOCK_SALT_LEN], b"head").unwrap();
        let mut sealed = vec![vec![5; BLOCK_BYTES]; 3];
        for (number, block) in (0..).zip(&mut sealed) {
            cipher.seal(number, number == 2, block);
        }
        sealed
    };
    let (one, other) = (blocks(1), blocks(2));
    let keys = keys(1);
    let cipher = keys.backup_blocks(KeyId(1), [1; BLOCK_SALT_LEN], b"head").unwrap();
    let opens = |number, is_last, block: &Vec<u8>| cipher.open(number, is_last, &mut block.clone()).is_ok();
    assert!(opens(0, false, &one[0]) && opens(1, false, &one[1]) && opens(2, true, &one[2]));
    assert!(
        !opens(1, false, &one[0]) && !opens(0, false, &one[1]),
        "opened in another position"
    );
    assert!(
        !opens(2, false, &one[2]) && !opens(1, true, &one[1]),
        "opened with the wrong end marker"
    );
    assert!(!opens(0, false, &other[0]), "opened in another file");
    assert_eq!(one[0].len(), BLOCK_BYTES + TAG_LEN);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 400, ..ProptestConfig::default() })]

    #[test]
    fn any_change_and_any_cut_is_found(
        at: prop::sample::Index,
        bit in 0..8u32,
        more in prop::collection::vec(any::<u8>(), 1..40),
    ) {
        let whole = backup(&state(3_000), 1);
        let mut flipped = whole.clone();
        flipped[at.index(whole.len())] ^= 1 << bit;
        prop_assert!(check(&keys(1), flipped.as_slice()).is_err());
        prop_assert!(check(&keys(1), &whole[..at.index(whole.len())]).is_err());
        prop_assert!(check(&keys(1), [&*whole, &*more].concat().as_slice()).is_err());
    }
}

#[test]
fn each_fault_has_its_own_message() {
    let whole = backup(&state(3_000), 1);
    let said = |bytes: &[u8]| check(&keys(1), bytes).unwrap_err().to_string();
    assert_eq!(said(b"PK"), "this is not a Quorate backup");
    assert!(said(&whole[..30]).contains("has a damaged header"));
    assert!(said(&whole[..HEAD]).contains("cut off"));
    assert!(said(&whole[..whole.len() - 1]).contains("block 0 or cut off there"));
    let mut newer = whole.clone();
    newer[19] = 2;
    assert!(said(&newer).contains("has format 2, but this version reads only up to 1"));
}
