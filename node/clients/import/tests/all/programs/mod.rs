//! Tests that need oathtool.

mod oathtool;
