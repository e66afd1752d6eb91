//! Checks of how a page looks, and its pictures. These take most of the time, so they are taken only if
//! `QUORATE_PICTURES` names a folder for them.

use std::{env, fs, path::Path};

use anyhow::{Result, ensure};
use cluster_tests::{provided, repository};
use data_encoding::BASE64;
use serde_json::{Value, json};

use super::{Browser, webdriver::string};

const WCAG_22_AA: &[&str] = &["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
/// The rules whose result depends on colours.
const COLOURS: &[&str] = &["color-contrast", "link-in-text-block"];

const DESKTOP_PX: u64 = 1280;
/// The narrowest screen that must work.
const PHONE_PX: u64 = 320;
const USUAL_PHONE_PX: u64 = 360;
const TARGET_PX: u64 = 44;
const WINDOW_HEIGHT_PX: u64 = 800;
/// For the guide. The rest of a longer page is more rows of the same list.
const PICTURE_HEIGHT_PX: u64 = 2400;
/// Screenshots show whole pages, up to the height that Chromium can draw.
const SCREENSHOT_HEIGHT_PX: u64 = 16_000;

impl Browser {
    /// From now on, also checks WCAG 2.2 AA in light and dark, which takes ten times as long as loading a page.
    /// With `QUORATE_EXTENDED`, every scenario does.
    pub fn check_accessibility(&self) {
        self.checks_accessibility.set(true);
    }

    /// Checks the layout, and perhaps [accessibility](Self::check_accessibility). Scripts must be on.
    pub fn inspect(&self, name: &str) -> Result<()> {
        let mut findings = self.violations(name)?;
        findings.extend(self.overflow_at(PHONE_PX)?);
        findings.extend(self.broken_words(name)?);
        findings.extend(self.overflow_at(DESKTOP_PX)?);
        ensure!(findings.is_empty(), "{name}: {}", findings.join("\n"));
        Ok(())
    }

    /// The same for a page of a portal, on a phone, where targets must be large too. Flaws fail the scenario at its end.
    pub fn look(&self, name: &str) -> Result<()> {
        let mut findings = self.broken_words(name)?;
        self.resize(PHONE_PX, WINDOW_HEIGHT_PX)?;
        findings.extend(self.violations(name)?);
        findings.extend(self.findings("overflow", json!([]))?);
        findings.extend(self.findings("overflowInOtherLanguages", json!([]))?);
        findings.extend(self.findings("smallTargets", json!([TARGET_PX]))?);
        self.flaws
            .borrow_mut()
            .extend(findings.iter().map(|finding| format!("{name}: {finding}")));
        Ok(())
    }

    /// Gives this tab a phone's screen, and has paths lead to this origin.
    pub fn as_phone_at(&self, origin: &str) -> Result<()> {
        self.origin.replace(origin.to_owned());
        self.resize(PHONE_PX, WINDOW_HEIGHT_PX)
    }

    /// Finds split words on a phone and a desktop, and takes a screenshot of each.
    fn broken_words(&self, name: &str) -> Result<Vec<String>> {
        let mut findings = Vec::new();
        for width_px in [USUAL_PHONE_PX, DESKTOP_PX] {
            self.resize(width_px, WINDOW_HEIGHT_PX)?;
            findings.extend(self.findings("brokenWords", json!([]))?);
            self.screenshot(&format!("{name}-{width_px}"))?;
        }
        Ok(findings)
    }

    fn violations(&self, name: &str) -> Result<Vec<String>> {
        if !self.checks_accessibility.get() {
            return Ok(Vec::new());
        }
        let axe = fs::read_to_string(provided::axe()?)?;
        self.devtools("Runtime.evaluate", json!({"expression": axe}))?;
        let mut findings = self.findings("violations", json!([WCAG_22_AA]))?;
        self.scheme("dark")?;
        let in_the_dark = self.findings("violations", json!([COLOURS]))?;
        findings.extend(in_the_dark.iter().map(|finding| format!("dark: {finding}")));
        self.screenshot(&format!("{name}-dark"))?;
        self.scheme("light")?;
        Ok(findings)
    }

    /// Checks that the page does not scroll sideways on a phone or a desktop.
    pub fn inspect_layout(&self, name: &str) -> Result<()> {
        let findings = [self.overflow_at(PHONE_PX)?, self.overflow_at(DESKTOP_PX)?].concat();
        ensure!(findings.is_empty(), "{name}: {}", findings.join("\n"));
        Ok(())
    }

    fn overflow_at(&self, width_px: u64) -> Result<Vec<String>> {
        self.resize(width_px, WINDOW_HEIGHT_PX)?;
        self.findings("overflow", json!([]))
    }

    /// Takes a picture for the guide. It replaces the one there only with `QUORATE_GOLDEN=write`.
    pub fn picture(&self, name: &str) -> Result<()> {
        self.picture_of_top(name, PICTURE_HEIGHT_PX)
    }

    /// The same, cut off at this height.
    pub fn picture_of_top(&self, name: &str, limit_px: u64) -> Result<()> {
        if env::var("QUORATE_GOLDEN").is_ok_and(|mode| mode == "write") {
            self.capture(&repository("docs/guide/pictures"), name, limit_px)?;
        }
        self.screenshot(name)
    }

    pub fn screenshot(&self, name: &str) -> Result<()> {
        env::var_os("QUORATE_PICTURES").map_or(Ok(()), |folder| {
            self.capture(folder.as_ref(), name, SCREENSHOT_HEIGHT_PX)
        })
    }

    fn capture(&self, folder: &Path, name: &str, limit_px: u64) -> Result<()> {
        let size = self.script("return [innerWidth, document.documentElement.scrollHeight]", json!([]))?;
        let (width_px, height_px): (u64, u64) = serde_json::from_value(size)?;
        self.resize(width_px, height_px.min(limit_px))?;
        let taken = self.devtools("Page.captureScreenshot", json!({}))?;
        fs::create_dir_all(folder)?;
        fs::write(
            folder.join(format!("{name}.png")),
            BASE64.decode(string(&taken["data"])?.as_bytes())?,
        )?;
        self.resize(width_px, WINDOW_HEIGHT_PX)
    }

    fn findings(&self, function: &str, arguments: Value) -> Result<Vec<String>> {
        Ok(serde_json::from_value(self.call(function, arguments)?)?)
    }

    pub(super) fn desktop(&self) -> Result<()> {
        self.scheme("light")?;
        self.resize(DESKTOP_PX, WINDOW_HEIGHT_PX)
    }

    fn resize(&self, width_px: u64, height_px: u64) -> Result<()> {
        let screen = json!({"width": width_px, "height": height_px, "deviceScaleFactor": 1, "mobile": false});
        self.devtools("Emulation.setDeviceMetricsOverride", screen).map(drop)
    }

    fn scheme(&self, scheme: &str) -> Result<()> {
        let media = json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]});
        self.devtools("Emulation.setEmulatedMedia", media).map(drop)
    }
}
