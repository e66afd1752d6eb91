//! Signs and encrypts the fragments of a secure channel (MS-NRPC §3.3.4.2).

use std::ops::Range;

use crate::Error;
use crate::ndr::Reader;
use crate::session_key::{Cfb8, SessionKey, verify};

/// The size of `NL_AUTH_SHA2_SIGNATURE`. Its last 24 bytes are reserved.
pub(crate) const TOKEN_BYTES: usize = 56;

/// The start of a token: HMAC-SHA256, AES-128, padding and no flags.
const ALGORITHMS: [u8; 8] = [0x13, 0, 0x1a, 0, 0xff, 0xff, 0, 0];

/// Who has sealed a fragment. This is part of the sequence number, so that a request cannot be reflected.
#[derive(Clone, Copy)]
pub(crate) enum Sender {
    Client = 0x80,
    Server = 0,
}

pub(crate) struct Sealing {
    key: SessionKey,
    /// Whether the checksum covers the whole fragment, and not only its encrypted part.
    signs_headers: bool,
    /// Counts the fragments of both directions.
    sequence: u64,
}

impl Sealing {
    pub(crate) fn new(key: SessionKey, signs_headers: bool) -> Self {
        Self {
            key,
            signs_headers,
            sequence: 0,
        }
    }

    /// Encrypts the `stub` of a fragment, and appends the token. The confounder must be random.
    pub(crate) fn seal(&mut self, sender: Sender, fragment: &mut Vec<u8>, stub: Range<usize>, mut confounder: [u8; 8]) {
        let mut sequence = self.next_sequence(sender);
        let checksum = self
            .key
            .checksum(&[&ALGORITHMS, &confounder, self.signed(fragment, stub.clone())]);
        let mut cipher = self.cipher(sequence);
        cipher.encrypt(&mut confounder);
        cipher.encrypt(&mut fragment[stub]);
        self.key.cipher(checksum).encrypt(&mut sequence);
        let end = fragment.len() + TOKEN_BYTES;
        fragment.extend([ALGORITHMS, sequence, checksum, confounder].as_flattened());
        fragment.resize(end, 0);
    }

    /// Decrypts the `stub` of the server's next fragment, and verifies it.
    pub(crate) fn unseal(&mut self, fragment: &mut [u8], stub: Range<usize>, token: &[u8]) -> Result<(), Error> {
        let mut token = Reader::new(token);
        let mut field = || token.bytes::<8>();
        let (algorithms, mut sequence, checksum, mut confounder) = (field()?, field()?, field()?, field()?);
        verify(&algorithms[..6], &ALGORITHMS[..6])?;
        self.key.cipher(checksum).decrypt(&mut sequence);
        verify(&sequence, &self.next_sequence(Sender::Server))?;
        let mut cipher = self.cipher(sequence);
        cipher.decrypt(&mut confounder);
        cipher.decrypt(&mut fragment[stub.clone()]);
        let expected = self
            .key
            .checksum(&[&algorithms, &confounder, self.signed(fragment, stub)]);
        verify(&checksum, &expected)
    }

    /// The low half comes first, and each half is big-endian.
    fn next_sequence(&mut self, sender: Sender) -> [u8; 8] {
        let mut bytes = self.sequence.rotate_left(32).to_be_bytes();
        bytes[4] |= sender as u8;
        self.sequence += 1;
        bytes
    }

    fn signed<'a>(&self, fragment: &'a [u8], stub: Range<usize>) -> &'a [u8] {
        if self.signs_headers { fragment } else { &fragment[stub] }
    }

    fn cipher(&self, sequence: [u8; 8]) -> Cfb8 {
        SessionKey(self.key.0.map(|byte| byte ^ 0xf0)).cipher(sequence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLEAR: &str = "\
        3000000000000000000000000000000030000000000000005c005c00570049004e002d00450055003400550047003800\
        370048003200490056002e00320033003000360066006500760032002e006e00740074006500730074002e006d006900\
        630072006f0073006f00660074002e0063006f006d000000000002000000000010000000000000000000000000000000\
        1000000000000000570049004e002d004400310049005400420046004d003400410038005500000085bb1511fd09786d\
        3b61b06400000000000000000000000001000000000000000000000000000000";
    const ENCRYPTED: &str = "\
        c930c9a079d95c78bea6a3150908c11f4b68e41219bcb91680ead287da211eec66bc27df2bc9a0f4ecf25c88624e493c\
        59cdec6bc7b08bed84b97c33138ae3c8377cb327f3ea6076da91c5d23dbf1b2f4066a455332716b7b64f2ec9a944702d\
        20a85035de3b231a5216b7a6c9102bd17c7d6ab1b379445eb5a5276e360d3bcef93b5359d36b0006b0c10bc2fec73777\
        816a383a4614494b7b18bc34cd5447681eb48f8132a0a08a50d752826cff068c76959d49767557e503d509fa3c18b086\
        0a22a7e2bae50e812c5d71c31f9f1dfd143333b3043f6bf906e5d91207f1d988";

    fn hex(parts: &[&str]) -> Vec<u8> {
        data_encoding::HEXLOWER.decode(parts.concat().as_bytes()).unwrap()
    }

    fn sealing(signs_headers: bool) -> Sealing {
        let key = 0x0cb6_9488_05f7_97bf_2a82_8079_73b8_9537_u128;
        Sealing::new(SessionKey(key.to_be_bytes()), signs_headers)
    }

    /// MS-NRPC §4.3 and §4.3.1.
    #[test]
    fn the_examples_of_the_specification_match() {
        let (header, trailer) = ("0500000310000000380138000c000000d400000001001500", "44060c0003000000");
        let confounder = 0x717f_5076_c590_2bcd_u64.to_be_bytes();
        for (signs_headers, token) in [
            (
                false,
                "13001a00ffff0000b37c1f0ec86468f086761f2f86f4f4c1632d1f547d2cf6ff",
            ),
            (true, "13001a00ffff00005d69950dfde45ae9f092ae5c3c55aacd632d1f547d2cf6ff"),
        ] {
            let mut fragment = hex(&[header, CLEAR, trailer]);
            sealing(signs_headers).seal(Sender::Client, &mut fragment, 24..248, confounder);
            assert_eq!(fragment, hex(&[header, ENCRYPTED, trailer, token, &"00".repeat(24)]));
        }
    }

    #[test]
    fn changed_repeated_and_reflected_fragments_are_refused() {
        let sealed = |sender| {
            let mut fragment = vec![7; 32];
            sealing(true).seal(sender, &mut fragment, 8..24, [1; 8]);
            fragment
        };
        let opens = |client: &mut Sealing, mut fragment: Vec<u8>| {
            let token = fragment.split_off(32);
            client.unseal(&mut fragment, 8..24, &token).is_ok()
        };
        let mut client = sealing(true);
        assert!(opens(&mut client, sealed(Sender::Server)));
        assert!(!opens(&mut client, sealed(Sender::Server)));
        assert!(!opens(&mut sealing(true), sealed(Sender::Client)));
        for place in 0..64 {
            let mut changed = sealed(Sender::Server);
            changed[place] ^= 1;
            assert!(!opens(&mut sealing(true), changed), "byte {place}");
        }
    }
}
