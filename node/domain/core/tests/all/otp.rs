//! Our arithmetic of one-time codes against the library totp-rs, which shares no code with it.
//! A TOTP with a period of one second is an HOTP whose counter is the time.

use proptest::{prelude::*, test_runner::RngSeed};
use quorate_core::{OtpAlgorithm, otp};
use totp_rs::{Algorithm, Builder};

const ALGORITHMS: [(OtpAlgorithm, Algorithm); 3] = [
    (OtpAlgorithm::Sha1, Algorithm::SHA1),
    (OtpAlgorithm::Sha256, Algorithm::SHA256),
    (OtpAlgorithm::Sha512, Algorithm::SHA512),
];

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, rng_seed: RngSeed::Fixed(4226), ..ProptestConfig::default() })]

    #[test]
    fn codes_are_those_of_another_implementation(
        seed in proptest::collection::vec(any::<u8>(), 0..=140),
        (ours, theirs) in proptest::sample::select(&ALGORITHMS[..]),
        digits in 6..=8u8,
        period_s in 1..=300u32,
        time_s in 0..u64::MAX / 1_000,
    ) {
        let builder = Builder::new().with_secret(&seed[..]).with_algorithm(theirs).with_digits(digits);
        let code = |counter| otp::code_text(otp::hotp(ours, &seed, counter, digits), digits);
        let hotp = builder.clone().with_step_duration(1).build_noncompliant();
        prop_assert_eq!(code(time_s), hotp.generate(time_s).to_string());
        let totp = builder.with_step_duration(period_s.into()).build_noncompliant();
        prop_assert_eq!(code(otp::timestep(time_s * 1_000, period_s)), totp.generate(time_s).to_string());
    }
}
