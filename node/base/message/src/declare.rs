//! The macro with which [`crate::msg`] declares messages.

/// A message as it is declared, for checking its translations.
#[derive(Debug, Clone, Copy)]
pub struct Declaration {
    pub code: &'static str,
    /// The text, with a `{placeholder}` for each argument.
    pub english: &'static str,
}

/// Turns each line into a function that creates the message, and lists the lines in `DECLARED`.
///
/// ```text
/// is_empty() = "is empty";
/// use_at_most(max) = "use at most {max}";                       any value that implements Display
/// is_invalid_because(reason: Message) = "is invalid: {reason}";   another message, which is translated too
/// ```
///
/// The text goes through `format!`, so the compiler rejects a placeholder without a parameter, and the reverse.
macro_rules! messages {
    ($($code:ident($($name:ident $(: $nested:ident)?),*) = $english:literal;)*) => {
        pub(super) const DECLARED: &[crate::Declaration] = &[
            $(crate::Declaration { code: stringify!($code), english: $english }),*
        ];
        $(
            #[doc = concat!("`` ", $english, " ``")]
            #[must_use]
            pub fn $code($($name: messages!(@type $($nested)?)),*) -> crate::Message {
                let text = messages!(@text $english $($name)*);
                let arguments = vec![$((stringify!($name).into(), messages!(@value $name $($nested)?))),*];
                crate::Message::from_parts(stringify!($code).into(), text.into(), arguments)
            }
        )*
    };
    (@type) => { impl std::fmt::Display };
    (@type Message) => { crate::Message };
    (@text $english:literal) => { $english };
    (@text $english:literal $($name:ident)+) => { format!($english, $($name = $name),+) };
    (@value $name:ident) => { crate::Message::verbatim($name) };
    (@value $name:ident Message) => { $name };
}

pub(crate) use messages;
