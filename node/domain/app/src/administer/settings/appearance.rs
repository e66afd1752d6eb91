//! How the pages look.

use quorate_core::change::SetAppearance;
use quorate_core::{Actor, Appearance, Change};
use quorate_message::msg;

use super::GlobalSettings;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;
use crate::limits;

impl GlobalSettings {
    /// Replaces the appearance, if it still has the revision that `appearance` names.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_appearance(&self, actor: Actor, appearance: Appearance) -> Result<(), AdminError> {
        let mut errors = FieldErrors::default();
        errors.add_violations(appearance.check());
        let contrast = appearance.accent.map(contrast_with_white);
        if contrast.is_some_and(|contrast| contrast < limits::ACCENT_CONTRAST) {
            errors.add("accent", msg::is_too_light(), msg::choose_darker_colour());
        }
        errors.finish()?;
        let change = Change::SetAppearance(SetAppearance { appearance });
        self.submitter.administer(actor, vec![change]).await
    }
}

/// The contrast ratio of a colour in sRGB, from 1 to 21 (WCAG 2.2).
fn contrast_with_white(colour: [u8; 3]) -> f64 {
    1.05 / (luminance(colour) + 0.05)
}

fn luminance(colour: [u8; 3]) -> f64 {
    let [red, green, blue] = colour.map(|value| match f64::from(value) / 255.0 {
        dark @ ..=0.04045 => dark / 12.92,
        light => ((light + 0.055) / 1.055).powf(2.4),
    });
    0.2126 * red + 0.7152 * green + 0.0722 * blue
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{ROOT, World};

    #[tokio::test]
    async fn the_lightest_readable_grey_is_taken_and_is_in_the_image() {
        let world = World::founded();
        world.raise_level();
        let grey = |value| Appearance {
            accent: Some([value; 3]),
            ..Appearance::default()
        };
        let refused = world.admin.settings.set_appearance(ROOT, grey(0x6b)).await.unwrap_err();
        assert!(refused.to_string().contains("too light"), "{refused}");
        world.admin.settings.set_appearance(ROOT, grey(0x6a)).await.unwrap();
        let read = quorate_core::State::from_rows(world.admin.state().rows()).unwrap();
        assert_eq!(read.appearance().accent, Some([0x6a; 3]));
    }
}
