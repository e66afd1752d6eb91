//! A logon, shared between LogonUI's thread and a thread that waits for the user's phone.
//!
//! A poll holds the logon for up to three seconds. Drawing and typing therefore use a copy, the [`View`], and what was
//! typed reaches the logon with the user's next action.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::{mem, thread};

use quorate_logon::{Agent, Context, Field, Logon, POLL_INTERVAL, Screen, Text};
use windows::Win32::UI::Shell::ICredentialProviderEvents;
use zeroize::Zeroizing;

use super::layout::{INPUTS, Part};
use super::{lock, store};
use crate::system::event_log::catch_panic;

pub struct Tile {
    pub context: Context,
    pub listener: Arc<Listener>,
    logon: Mutex<Logon>,
    /// Locked after `logon`, and only briefly.
    view: Mutex<View>,
    /// Whether a polling thread exists. Changed only while `logon` is locked.
    polling: AtomicBool,
}

#[derive(Default)]
struct View {
    screen: Screen,
    /// The contents of the text boxes, according to the logon.
    values: Vec<(Field, Zeroizing<String>)>,
    /// What the user has typed since then.
    edits: Vec<(Field, Zeroizing<String>)>,
}

impl Tile {
    pub fn new(agent: Agent, context: Context, listener: Arc<Listener>) -> Arc<Self> {
        let logon = Mutex::new(Logon::new(agent, context));
        let tile = Self {
            context,
            listener,
            logon,
            view: Mutex::default(),
            polling: AtomicBool::new(false),
        };
        tile.update_view(&lock(&tile.logon));
        Arc::new(tile)
    }

    pub fn screen(&self) -> Screen {
        lock(&self.view).screen.clone()
    }

    pub fn text(&self, part: Part) -> Zeroizing<String> {
        let View { screen, values, edits } = &*lock(&self.view);
        let text = match part {
            Part::Picture | Part::Title | Part::Submit => Some(part.label(self.context.language)),
            Part::Error => screen.error.as_deref(),
            Part::Message => Some(screen.message.as_str()),
            Part::Input(field) => edits
                .iter()
                .chain(values)
                .find(|(of, _)| *of == field)
                .map(|(_, text)| text.as_str()),
            Part::Link(index) => screen.links.get(index).map(String::as_str),
        };
        Zeroizing::new(text.unwrap_or_default().to_owned())
    }

    pub fn edit(&self, field: Field, text: Zeroizing<String>) {
        // LogonUI may report a text that the provider has just set.
        if text != self.text(Part::Input(field)) {
            let edits = &mut lock(&self.view).edits;
            edits.retain(|(of, _)| *of != field);
            edits.push((field, text));
        }
    }

    /// Gives the logon what was typed, then runs `action`. After a panic, starts again and returns `None`.
    pub fn act<T>(self: &Arc<Self>, action: impl FnOnce(&mut Logon) -> T) -> Option<T> {
        let mut logon = lock(&self.logon);
        let mut edits = mem::take(&mut lock(&self.view).edits);
        // The name comes first, because changing it discards the rest.
        edits.sort_by_key(|&(field, _)| field != Field::User);
        let result = self.step(&mut logon, |logon| {
            edits.iter().for_each(|(field, text)| logon.set(*field, text));
            action(logon)
        });
        if self.screen().waiting && !self.polling.load(Ordering::Relaxed) {
            let tile = Arc::downgrade(self);
            let started = thread::Builder::new().spawn(move || Self::keep_polling(&tile)).is_ok();
            self.polling.store(started, Ordering::Relaxed);
        }
        result
    }

    fn keep_polling(tile: &Weak<Self>) {
        loop {
            thread::sleep(POLL_INTERVAL);
            let Some(tile) = tile.upgrade() else { return };
            let mut logon = lock(&tile.logon);
            let before = tile.screen();
            if !before.waiting {
                return tile.polling.store(false, Ordering::Relaxed);
            }
            tile.step(&mut logon, Logon::poll);
            let after = tile.screen();
            drop(logon);
            // LogonUI rebuilds the tile for each notification, which would disturb a user who is typing.
            if !after.waiting || after.message != before.message || after.error != before.error {
                lock(&tile.view).edits.clear();
                tile.listener.notify();
            }
        }
    }

    fn step<T>(&self, logon: &mut Logon, action: impl FnOnce(&mut Logon) -> T) -> Option<T> {
        let result = catch_panic(|| action(logon));
        if result.is_some() {
            self.update_view(logon);
        } else {
            logon.reset();
            self.update_view(logon);
            lock(&self.view).screen.error = Some(Text::Failed.get(self.context.language).to_owned());
        }
        result
    }

    fn update_view(&self, logon: &Logon) {
        let mut view = lock(&self.view);
        view.screen = logon.screen();
        view.values = INPUTS
            .map(|field| (field, Zeroizing::new(logon.value(field).to_owned())))
            .into();
    }
}

/// LogonUI's callback and its argument, between `Advise` and `UnAdvise`.
#[derive(Default)]
pub struct Listener(Mutex<Option<(ICredentialProviderEvents, usize)>>);

// SAFETY: this callback exists to be called from a provider's own threads, as Microsoft's hardware event sample does.
unsafe impl Send for Listener {}
// SAFETY: as above, and the mutex guards the pointer itself.
unsafe impl Sync for Listener {}

impl Listener {
    pub fn set(&self, callback: Option<(ICredentialProviderEvents, usize)>) {
        store(&self.0, callback);
    }

    /// Makes LogonUI read the tile again, and ask whether to submit it.
    pub fn notify(&self) {
        let callback = lock(&self.0).clone();
        if let Some((events, context)) = callback {
            // SAFETY: the clone keeps the callback alive, even if `UnAdvise` is called meanwhile.
            let _ = unsafe { events.CredentialsChanged(context) };
        }
    }
}
