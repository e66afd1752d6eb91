//! Tests that need oathtool.

mod otp;
