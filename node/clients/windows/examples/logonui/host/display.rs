//! What the user would see. Like LogonUI, it reads a tile once and then learns of changes only through its callback.

use std::sync::{Mutex, MutexGuard};

use serde_json::{Map, Value, json};
use windows::Win32::Foundation::{E_INVALIDARG, E_NOTIMPL, HWND};
use windows::Win32::Graphics::Gdi::{BITMAP, DeleteObject, GetBitmapBits, GetObjectW, HBITMAP};
use windows::Win32::System::Com::CoTaskMemFree;
use windows::Win32::UI::Shell::*;
use windows_core::{BOOL, PCWSTR, PWSTR, Ref, Result, implement};

type Sender<'a> = Ref<'a, ICredentialProviderCredential>;

#[implement(ICredentialProviderCredentialEvents, Agile = false)]
#[derive(Default)]
pub struct Display(Mutex<Vec<Field>>);

#[derive(Default)]
struct Field {
    kind: CREDENTIAL_PROVIDER_FIELD_TYPE,
    state: CREDENTIAL_PROVIDER_FIELD_STATE,
    focus: CREDENTIAL_PROVIDER_FIELD_INTERACTIVE_STATE,
    label: String,
    text: String,
    beside: u32,
}

impl Display {
    pub fn read(&self, provider: &ICredentialProvider, credential: &ICredentialProviderCredential) -> Result<()> {
        self.fields().clear();
        // SAFETY: the provider returns descriptors and strings from COM's allocator. Each is copied, then freed.
        unsafe {
            let take = |text: PWSTR| text.to_string().inspect(|_| CoTaskMemFree(Some(text.0.cast())));
            for id in 0..provider.GetFieldDescriptorCount()? {
                let descriptor = provider.GetFieldDescriptorAt(id)?;
                assert_eq!((*descriptor).dwFieldID, id);
                let mut field = Field {
                    kind: (*descriptor).cpft,
                    label: take((*descriptor).pszLabel)?,
                    ..Field::default()
                };
                CoTaskMemFree(Some(descriptor.cast()));
                credential.GetFieldState(id, &mut field.state, &mut field.focus)?;
                match field.kind {
                    CPFT_TILE_IMAGE => field.text = portable_bitmap(credential.GetBitmapValue(id)?),
                    CPFT_SUBMIT_BUTTON => field.beside = credential.GetSubmitButtonValue(id)?,
                    _ => field.text = take(credential.GetStringValue(id)?)?,
                }
                self.fields().push(field);
            }
            assert!(credential.GetStringValue(u32::MAX).is_err() && provider.GetFieldDescriptorAt(u32::MAX).is_err());
        }
        Ok(())
    }

    /// Types into the visible text box with this label, and returns its ID.
    pub fn enter(&self, label: &str, text: &str) -> u32 {
        let id = self.find(|field| field.label == label);
        self.fields()[id as usize].text = text.to_owned();
        id
    }

    pub fn link(&self, text: &str) -> u32 {
        self.find(|field| field.kind == CPFT_COMMAND_LINK && field.text.contains(text))
    }

    fn find(&self, wanted: impl Fn(&Field) -> bool) -> u32 {
        let position = self
            .fields()
            .iter()
            .position(|field| field.state != CPFS_HIDDEN && wanted(field));
        position.unwrap_or_else(|| panic!("no such field in {}", self.describe())) as u32
    }

    pub fn describe(&self) -> Value {
        let fields = self.fields();
        let visible = |kind| {
            fields
                .iter()
                .filter(move |field| field.kind == kind && field.state != CPFS_HIDDEN)
        };
        let texts = |kind| visible(kind).map(|field| field.text.as_str()).collect::<Vec<_>>();
        let boxes = || visible(CPFT_EDIT_TEXT).chain(visible(CPFT_PASSWORD_TEXT));
        json!({
            "text": texts(CPFT_SMALL_TEXT).join("\n"),
            "links": texts(CPFT_COMMAND_LINK),
            "boxes": boxes().map(|field| (field.label.clone(), json!(field.text))).collect::<Map<_, _>>(),
            "focus": boxes().find(|field| field.focus == CPFIS_FOCUSED).map(|field| &field.label),
            "submit": visible(CPFT_SUBMIT_BUTTON).next().map(|button| &fields[button.beside as usize].label),
            "qr": texts(CPFT_TILE_IMAGE).concat(),
        })
    }

    fn fields(&self) -> MutexGuard<'_, Vec<Field>> {
        self.0.lock().expect("invariant: a panic ends this program")
    }

    fn change(&self, id: u32, change: impl FnOnce(&mut Field)) -> Result<()> {
        self.fields()
            .get_mut(id as usize)
            .map(change)
            .ok_or_else(|| E_INVALIDARG.into())
    }
}

/// Deletes a picture, and returns it in PBM format, cropped to a circle. The result is empty if no pixel is black.
fn portable_bitmap(bitmap: HBITMAP) -> String {
    const BLACK: u32 = 0xff00_0000;
    let mut format = BITMAP::default();
    // SAFETY: both buffers have the stated sizes.
    let pixels = unsafe {
        GetObjectW(
            bitmap.into(),
            size_of::<BITMAP>() as i32,
            Some((&raw mut format).cast()),
        );
        let mut pixels = vec![0_u32; (format.bmWidth * format.bmHeight) as usize];
        GetBitmapBits(bitmap, size_of_val(&pixels[..]) as i32, pixels.as_mut_ptr().cast());
        assert!(DeleteObject(bitmap.into()).as_bool());
        pixels
    };
    if !pixels.contains(&BLACK) {
        return String::new();
    }
    let (side, radius) = (format.bmWidth, format.bmWidth / 2);
    let outside = |index: i32| (index % side - radius).pow(2) + (index / side - radius).pow(2) > radius.pow(2);
    let bits = (0..)
        .zip(pixels)
        .map(|(index, pixel)| if pixel == BLACK || outside(index) { "1 " } else { "0 " });
    format!("P1\n{side} {side}\n{}\n", bits.collect::<String>())
}

impl ICredentialProviderCredentialEvents_Impl for Display_Impl {
    fn SetFieldState(&self, _: Sender, id: u32, state: CREDENTIAL_PROVIDER_FIELD_STATE) -> Result<()> {
        self.change(id, |field| field.state = state)
    }

    fn SetFieldInteractiveState(
        &self,
        _: Sender,
        id: u32,
        focus: CREDENTIAL_PROVIDER_FIELD_INTERACTIVE_STATE,
    ) -> Result<()> {
        self.change(id, |field| field.focus = focus)
    }

    fn SetFieldString(&self, sender: Sender, id: u32, text: &PCWSTR) -> Result<()> {
        // SAFETY: the string ends in zero and is valid during this call.
        let text = unsafe {
            // A text box reports every change, so the provider must tolerate being called back.
            let _ = sender.ok()?.SetStringValue(id, *text);
            text.to_string()?
        };
        self.change(id, |field| field.text = text)
    }

    fn SetFieldBitmap(&self, _: Sender, id: u32, bitmap: HBITMAP) -> Result<()> {
        self.change(id, |field| field.text = portable_bitmap(bitmap))
    }

    fn SetFieldSubmitButton(&self, _: Sender, id: u32, beside: u32) -> Result<()> {
        self.change(id, |field| field.beside = beside)
    }

    fn SetFieldCheckbox(&self, _: Sender, _: u32, _: BOOL, _: &PCWSTR) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn SetFieldComboBoxSelectedItem(&self, _: Sender, _: u32, _: u32) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn DeleteFieldComboBoxItem(&self, _: Sender, _: u32, _: u32) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn AppendFieldComboBoxItem(&self, _: Sender, _: u32, _: &PCWSTR) -> Result<()> {
        Err(E_NOTIMPL.into())
    }

    fn OnCreatingWindow(&self) -> Result<HWND> {
        Err(E_NOTIMPL.into())
    }
}
