//! The fields of the tile. Windows asks for the list once, so it holds all that any screen needs.

use quorate_logon::{Field, Language, MAX_LINKS, Screen, Text};
use windows::Win32::Foundation::E_INVALIDARG;
use windows::Win32::UI::Shell::*;
use windows_core::{GUID, Result};

/// The text boxes, from top to bottom.
pub const INPUTS: [Field; 5] = [
    Field::User,
    Field::Password,
    Field::Code,
    Field::NewPassword,
    Field::ConfirmPassword,
];

/// What Windows calls a field. Its ID is its position in [`Part::all`].
#[derive(Clone, Copy, PartialEq)]
pub enum Part {
    Picture,
    Title,
    Error,
    Message,
    Input(Field),
    Submit,
    Link(usize),
}

impl Part {
    pub fn all() -> impl Iterator<Item = Self> {
        let texts = [Self::Picture, Self::Title, Self::Error, Self::Message].into_iter();
        texts
            .chain(INPUTS.map(Self::Input))
            .chain([Self::Submit])
            .chain((0..MAX_LINKS).map(Self::Link))
    }

    pub fn from_id(id: u32) -> Result<Self> {
        Self::all().nth(id as usize).ok_or_else(|| E_INVALIDARG.into())
    }

    pub fn beside_submit(screen: &Screen) -> Self {
        screen.fields.last().map_or(Self::Message, |&field| Self::Input(field))
    }

    pub fn id(self) -> u32 {
        Self::all().take_while(|&part| part != self).count() as u32
    }

    pub fn kind(self) -> CREDENTIAL_PROVIDER_FIELD_TYPE {
        match self {
            Self::Picture => CPFT_TILE_IMAGE,
            Self::Title => CPFT_LARGE_TEXT,
            Self::Error | Self::Message => CPFT_SMALL_TEXT,
            Self::Input(Field::User) => CPFT_EDIT_TEXT,
            Self::Input(_) => CPFT_PASSWORD_TEXT,
            Self::Submit => CPFT_SUBMIT_BUTTON,
            Self::Link(_) => CPFT_COMMAND_LINK,
        }
    }

    pub fn purpose(self) -> GUID {
        match self {
            Self::Input(Field::User) => CPFG_LOGON_USERNAME,
            Self::Input(Field::Password) => CPFG_LOGON_PASSWORD,
            _ => GUID::zeroed(),
        }
    }

    pub fn label(self, language: Language) -> &'static str {
        match self {
            Self::Picture | Self::Title => Text::Title.get(language),
            Self::Input(field) => field.label(language),
            Self::Submit => Text::Submit.get(language),
            Self::Error | Self::Message | Self::Link(_) => "",
        }
    }

    pub fn state(self, screen: &Screen) -> CREDENTIAL_PROVIDER_FIELD_STATE {
        let visible = match self {
            Self::Picture | Self::Title => return CPFS_DISPLAY_IN_BOTH,
            Self::Error => screen.error.is_some(),
            Self::Message => !screen.message.is_empty() || self == Self::beside_submit(screen),
            Self::Input(field) => screen.fields.contains(&field),
            Self::Submit => true,
            Self::Link(index) => index < screen.links.len(),
        };
        if visible {
            CPFS_DISPLAY_IN_SELECTED_TILE
        } else {
            CPFS_HIDDEN
        }
    }

    pub fn focus(self, screen: &Screen) -> CREDENTIAL_PROVIDER_FIELD_INTERACTIVE_STATE {
        if screen.focus.map(Self::Input) == Some(self) {
            CPFIS_FOCUSED
        } else {
            CPFIS_NONE
        }
    }
}
