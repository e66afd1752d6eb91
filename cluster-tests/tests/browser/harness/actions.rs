//! What a user does on a page, and how many steps that takes.
//!
//! Every click, tap, filled field, scan, device unlock and submit is one step, and so is a path through the menu. Moving
//! the focus is none. [`Browser::open`] is not counted, so a job may use it only to reach its start.

use std::path::Path;

use anyhow::{Result, bail, ensure};
use cluster_tests::{limits, wait};
use serde_json::{Value, json};

use super::{Browser, webdriver::string};

pub const TAB: &str = "\u{e004}";
pub const ENTER: &str = "\u{e007}";
const ARROW_DOWN: &str = "\u{e015}";
const BACKSPACE: &str = "\u{e003}";

const CONTROLS: &str = "a[href], button, summary, input[type=submit], input[type=checkbox], input[type=radio]";
const FIELDS: &str = "input:not([type=checkbox], [type=radio], [type=submit], [type=file]), textarea";

/// More stops than any page has.
const TAB_STOPS: usize = 400;

impl Browser {
    /// From now on, reaches each control with the Tab key, and uses no mouse.
    pub fn keyboard_only(&self) {
        self.keyboard_only.set(true);
    }

    /// The number of steps since the last call.
    pub fn steps(&self) -> u32 {
        self.steps.take()
    }

    /// Fails unless exactly this many steps were taken since they were last read.
    pub fn took(&self, expected: u32) -> Result<()> {
        let taken = self.steps();
        ensure!(taken == expected, "the job took {taken} steps instead of {expected}");
        Ok(())
    }

    pub(super) fn count(&self, steps: u32) {
        self.steps.set(self.steps.get() + steps);
    }

    /// Clicks a link in a message.
    pub fn follow(&self, url: &str) -> Result<()> {
        self.count(1);
        self.open(url)
    }

    /// Scans the QR code of an enrolment, and returns the link that the page offers with it.
    pub fn scan(&self) -> Result<String> {
        self.count(1);
        let link = self.href("Open in app")?;
        ensure!(self.texts(".qr-code")?.len() == 1, "the page has no QR code");
        Ok(link)
    }

    /// Clicks a link, a button, a summary, a checkbox or a radio button.
    pub fn click(&self, label: &str) -> Result<()> {
        self.click_in("", label)
    }

    /// Opens a page by its section in the menu and its tab. A menu path is one step.
    pub fn menu(&self, section: &str, tab: &str) -> Result<()> {
        let before = self.steps.get();
        for (links, label) in [("#menu a", section), ("#section a", tab)] {
            self.step_to(links, label, "")?;
            self.operate()?;
        }
        self.steps.set(before + 1);
        Ok(())
    }

    /// Clicks a button that asks for confirmation, and confirms. These are two steps.
    pub fn click_and_confirm(&self, label: &str) -> Result<()> {
        self.click(label)?;
        self.click("Yes, continue")
    }

    /// Clicks the control that is nearest to the text `near`, such as the name in a row.
    pub fn click_in(&self, near: &str, label: &str) -> Result<()> {
        self.step_to(CONTROLS, label, near)?;
        self.operate()
    }

    fn operate(&self) -> Result<()> {
        self.count((self.call("needsUnlock", json!([]))? == true).into());
        if self.keyboard_only.get() {
            self.strike(&string(&self.call("keyFor", json!([]))?)?)?;
        } else {
            self.call("aim", json!([]))?;
            self.on("click", json!({}))?;
        }
        self.settle()
    }

    /// Replaces the content of a field in one piece, like a phone's keyboard. [`Browser::press`] types key by key.
    pub fn fill(&self, label: &str, text: &str) -> Result<()> {
        self.fill_in("", label, text)
    }

    /// The same for the field that is nearest to the text `near`.
    pub fn fill_in(&self, near: &str, label: &str, text: &str) -> Result<()> {
        self.step_to(FIELDS, label, near)?;
        if self.call("prepare", json!([text]))? == false {
            return Ok(());
        }
        match text {
            "" => self.strike(BACKSPACE),
            _ => self.devtools("Input.insertText", json!({"text": text})).map(drop),
        }?;
        self.settle()
    }

    /// Chooses an option of a list.
    pub fn choose(&self, label: &str, option: &str) -> Result<()> {
        self.step_to("select", label, "")?;
        let text = string(&self.call("option", json!([option]))?)?;
        if self.keyboard_only.get() {
            self.strike(&text)?;
            // Typing in a long list opens its search.
            if !self.texts(".dropdown:popover-open")?.is_empty() {
                self.strike(ENTER)?;
            }
        } else {
            self.on("click", json!({}))?;
        }
        self.settle()
    }

    /// Searches for a text in a picker, and picks one of the options that it finds. These are two steps.
    pub fn pick(&self, label: &str, text: &str, option: &str) -> Result<()> {
        self.fill(label, text)?;
        self.count(1);
        wait::until_true("the search", limits::PAGE, || {
            Ok(self.texts(".dropdown:popover-open > p")? != ["…"])
        })?;
        self.approach("[role=option]", option, "")?;
        if !self.keyboard_only.get() {
            return self.on("click", json!({}));
        }
        for _ in 0..TAB_STOPS {
            if self.texts("[role=option][aria-selected]")? == [option] {
                return self.strike(ENTER);
            }
            self.strike(ARROW_DOWN)?;
        }
        bail!("the keyboard does not reach {option:?}")
    }

    pub fn upload(&self, label: &str, file: &Path) -> Result<()> {
        self.step_to("input[type=file]", label, "")?;
        self.on("value", json!({"text": file.canonicalize()?}))
    }

    /// Presses keys, wherever the focus is. The text for each field is a step, and so is Enter.
    pub fn press(&self, keys: &str) -> Result<()> {
        let texts = keys.split(TAB).flat_map(|keys| keys.split(ENTER));
        let steps = texts.filter(|text| !text.is_empty()).chain(keys.matches(ENTER));
        self.count(steps.count().try_into()?);
        self.strike(keys.trim_end_matches(ENTER))?;
        if keys.ends_with(ENTER) {
            self.call("anticipate", json!([]))?;
            self.strike(ENTER)?;
        }
        self.settle()
    }

    /// The content of a field, or the value of a list.
    pub fn value(&self, label: &str) -> Result<String> {
        self.approach(&format!("{FIELDS}, select"), label, "")?;
        string(&self.script("return document.control.value", json!([]))?)
    }

    /// The URL that a link leads to.
    pub fn href(&self, label: &str) -> Result<String> {
        self.approach("a[href]", label, "")?;
        string(&self.script(
            "return new URL(document.control.getAttribute('href'), location).href",
            json!([]),
        )?)
    }

    fn step_to(&self, selector: &str, label: &str, near: &str) -> Result<()> {
        let mut next = self.approach(selector, label, near)?;
        self.count(1);
        if !self.keyboard_only.get() {
            return Ok(());
        }
        for _ in 0..TAB_STOPS {
            let Some(key) = next.as_str() else { return Ok(()) };
            self.strike(key)?;
            next = self.call("keyTowards", json!([]))?;
        }
        bail!("the keyboard does not reach {label:?}")
    }

    /// Waits for a control, which the next calls then act on. Returns the first key that leads to it.
    fn approach(&self, selector: &str, label: &str, near: &str) -> Result<Value> {
        wait::until_ok("the page", limits::PAGE, || {
            self.call("approach", json!([selector, label, near]))
        })
    }

    fn on(&self, action: &str, body: Value) -> Result<()> {
        let element = self.script("return document.control", json!([]))?;
        let id = string(&element["element-6066-11e4-a52e-4f735466cecf"])?;
        self.driver.post(&format!("/element/{id}/{action}"), body).map(drop)
    }

    fn strike(&self, keys: &str) -> Result<()> {
        if keys == TAB {
            // By far the most frequent key. One event takes a fraction of the time of a WebDriver action.
            let tab = json!({"type": "rawKeyDown", "key": "Tab", "code": "Tab", "windowsVirtualKeyCode": 9});
            return self.devtools("Input.dispatchKeyEvent", tab).map(drop);
        }
        let stroke = |key| ["keyDown", "keyUp"].map(|kind| json!({"type": kind, "value": key}));
        let strokes: Vec<Value> = keys.chars().flat_map(stroke).collect();
        let keyboard = json!({"type": "key", "id": "keyboard", "actions": strokes});
        self.driver.post("/actions", json!({"actions": [keyboard]})).map(drop)
    }

    /// Waits for the page that an action has asked for.
    fn settle(&self) -> Result<()> {
        wait::until_ok("the page", limits::PAGE, || {
            ensure!(self.call("isSettled", json!([]))? == true, "it is still loading");
            Ok(())
        })
    }
}
