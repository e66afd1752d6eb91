//! A second browser as a phone with the authenticator. Its camera, clock and push service are those of `phone.js`.

use std::ops::Deref;

use anyhow::Result;
use serde_json::json;

use super::Browser;

pub struct Phone(Browser);

impl Phone {
    /// Opens the app at the browser's portal.
    pub fn of(browser: Browser) -> Result<Self> {
        let hardware = json!({"source": include_str!("phone.js")});
        browser.devtools("Page.addScriptToEvaluateOnNewDocument", hardware)?;
        // The app is always asking, also while a node or the balancer dies.
        browser.tolerate("/listen - Failed to load");
        browser.tolerate("/app/time - Failed to load");
        browser.open("/app")?;
        Ok(Self(browser))
    }

    /// Pastes the link of an enrolment, or of a login.
    pub fn paste(&self, link: &str) -> Result<()> {
        self.click("Scan a QR code")?;
        self.fill("Or paste the link", link)?;
        self.click("Continue")
    }

    /// Points the camera at what another browser shows.
    pub fn scan(&self, screen: &Browser) -> Result<()> {
        let frame = "const code = document.querySelector('.qr-code');
            code.scrollIntoView({block: 'center'});
            const {x, y, width, height} = code.getBoundingClientRect();
            return {x: x + scrollX, y: y + scrollY, width, height, scale: 2}";
        let clip = screen.script(frame, json!([]))?;
        let picture = screen.devtools("Page.captureScreenshot", json!({"clip": clip}))?;
        self.script("window.inSight = arguments[0]", json!([picture["data"]]))?;
        self.count(1);
        self.click("Scan a QR code")
    }

    /// Waits for a question, and approves it.
    pub fn approve(&self, number: Option<&str>) -> Result<()> {
        number.map_or(Ok(()), |number| self.fill("Enter the number", number))?;
        self.click("Approve")?;
        self.see("You approved")
    }

    pub fn deny(&self) -> Result<()> {
        self.click("Deny")?;
        self.see("You denied")
    }

    /// Changes a setting of `phone.js`.
    pub fn set(&self, name: &str, value: &str) -> Result<()> {
        self.script("localStorage.setItem(...arguments)", json!([name, value]))
            .map(drop)
    }
}

impl Deref for Phone {
    type Target = Browser;

    fn deref(&self) -> &Browser {
        &self.0
    }
}
