//! MS-CHAPv2. The names are those of RFC 2759 §8.

use des::Des;
use des::cipher::{BlockCipherEncrypt, KeyInit};
use md4::Md4;
use sha1::{Digest, Sha1};
use subtle::ConstantTimeEq;
use zeroize::{ZeroizeOnDrop, Zeroizing};

/// RFC 3079 §3.4.
const SERVER_RECEIVES: &[u8] = b"On the client side, this is the send key; on the server side, it is the receive key.";
const SERVER_SENDS: &[u8] = b"On the client side, this is the receive key; on the server side, it is the send key.";

/// An MS-CHAPv2 exchange.
#[derive(Clone)]
pub struct MsChapV2 {
    pub authenticator_challenge: [u8; 16],
    pub peer_challenge: [u8; 16],
    pub nt_response: [u8; 24],
    /// The name exactly as the device sent it, because the response depends on it. It may end with a code.
    pub user_name: Zeroizing<Vec<u8>>,
}

/// MD4 of a password in UTF-16. For MS-CHAPv2, it is as good as the password.
#[derive(Clone, ZeroizeOnDrop)]
pub struct NtHash(pub [u8; 16]);

/// MD4 of an NT hash. A domain controller returns it as the user session key.
#[derive(Clone, ZeroizeOnDrop)]
pub struct PasswordHashHash(pub [u8; 16]);

/// What the server derives from a correct response. The directions of the keys are those of the NAS.
#[derive(Clone, ZeroizeOnDrop)]
pub struct Success {
    /// Proves to the device that the server knows the password too.
    pub authenticator_response: [u8; 20],
    pub send_key: [u8; 16],
    pub receive_key: [u8; 16],
}

impl MsChapV2 {
    /// Checks the response in constant time.
    pub fn verify(&self, hash: &NtHash) -> Option<Success> {
        let is_right = hash.respond(self.challenge()).ct_eq(&self.nt_response);
        let success = self.success(&PasswordHashHash(Md4::digest(hash.0).into()));
        bool::from(is_right).then_some(success)
    }

    /// The NTLM challenge that the response answers. A Windows domain in front of the name is not part of it.
    pub fn challenge(&self) -> [u8; 8] {
        let name = self
            .user_name
            .splitn(2, |byte| *byte == b'\\')
            .last()
            .unwrap_or_default();
        sha1(&[&self.peer_challenge, &self.authenticator_challenge, name])
    }

    /// The result for a response that is known to be correct.
    pub fn success(&self, hash: &PasswordHashHash) -> Success {
        let signed: [u8; 20] = sha1(&[&hash.0, &self.nt_response, b"Magic server to client signing constant"]);
        let master = Zeroizing::new(sha1::<16>(&[
            &hash.0,
            &self.nt_response,
            b"This is the MPPE Master Key",
        ]));
        let key = |direction| sha1(&[&*master, &[0; 40], direction, &[0xf2; 40]]);
        Success {
            authenticator_response: sha1(&[&signed, &self.challenge(), b"Pad to make it do more than one iteration"]),
            send_key: key(SERVER_SENDS),
            receive_key: key(SERVER_RECEIVES),
        }
    }
}

impl NtHash {
    /// The hash of a password.
    pub fn of(password: &str) -> Self {
        let units = password.encode_utf16().map(u16::to_le_bytes);
        Self(units.fold(Md4::new(), Md4::chain_update).finalize().into())
    }

    /// The NT-Response that a device calculates for a challenge.
    pub fn respond(&self, challenge: [u8; 8]) -> [u8; 24] {
        let mut response = [0; 24];
        for (key, part) in self.0.chunks(7).zip(response.chunks_mut(8)) {
            let mut block = challenge.into();
            des(key).encrypt_block(&mut block);
            part.copy_from_slice(&block);
        }
        response
    }
}

impl Success {
    /// The authenticator response as it is sent: `S=` and 40 hexadecimal digits.
    pub fn message(&self) -> String {
        let digits = self.authenticator_response.map(|byte| format!("{byte:02X}"));
        format!("S={}", digits.concat())
    }
}

/// DES takes seven bits from each byte of its key. A key of fewer than seven bytes is padded with zeros.
fn des(key: &[u8]) -> Des {
    let mut padded = Zeroizing::new([0; 8]);
    padded[..key.len()].copy_from_slice(key);
    let bits = u64::from_be_bytes(*padded);
    let spread: [u8; 8] = std::array::from_fn(|place| (bits << (7 * place)).to_be_bytes()[0]);
    Des::new(&spread.into())
}

/// The first `N` bytes of the digest.
fn sha1<const N: usize>(parts: &[&[u8]]) -> [u8; N] {
    let digest = parts.iter().fold(Sha1::new(), Sha1::chain_update).finalize();
    std::array::from_fn(|place| digest[place])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hex<const N: usize>(digits: &str) -> [u8; N] {
        std::array::from_fn(|place| u8::from_str_radix(&digits[2 * place..][..2], 16).unwrap())
    }

    fn example(user_name: &str) -> MsChapV2 {
        MsChapV2 {
            authenticator_challenge: hex("5B5D7C7D7B3F2F3E3C2C602132262628"),
            peer_challenge: hex("21402324255E262A28295F2B3A337C7E"),
            nt_response: hex("82309ECD8D708B5EA08FAA3981CD83544233114A3D85D6DF"),
            user_name: Zeroizing::new(user_name.into()),
        }
    }

    /// RFC 2759 §9.2 and RFC 3079 §3.5.3.
    #[test]
    fn the_examples_of_rfc_2759_and_rfc_3079_match() {
        let hash = NtHash::of("clientPass");
        assert_eq!(hash.0, hex("44EBBA8D5312B8D611474411F56989AE"));
        assert_eq!(example("User").challenge(), hex("D02E4386BCE91226"));
        let success = example("User").verify(&hash).unwrap();
        assert_eq!(success.message(), "S=407A5589115FD0D6209F510FE9C04566932CDA56");
        assert_eq!(success.send_key, hex("8B7CDC149B993A1BA118CB153F56DCCB"));
    }

    #[test]
    fn a_response_depends_on_password_and_name_but_not_on_the_windows_domain() {
        let hash = NtHash::of("clientPass");
        assert!(example("BIGCO\\User").verify(&hash).is_some());
        assert!(example("user").verify(&hash).is_none());
        assert!(example("User").verify(&NtHash::of("clientpass")).is_none());
    }
}
