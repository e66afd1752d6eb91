//! The picture of the tile. Windows crops it to a circle.

use std::{ptr, slice};

use windows::Win32::Graphics::Gdi::{BITMAPINFO, BITMAPINFOHEADER, CreateDIBSection, DIB_RGB_COLORS, HBITMAP};
use windows_core::Result;

use crate::limits::PICTURE_PIXELS;

const WHITE: u32 = 0xffff_ffff;
const BLACK: u32 = 0xff00_0000;
const BLUE: u32 = 0xff3b_4bd8;

/// Quorate's mark: three nodes on a ring, in the coordinates of `mark.svg`.
pub fn mark() -> Result<HBITMAP> {
    draw(|x, y| {
        let [x, y] = [x, y].map(|pixel| pixel as f32 * 32.0 / PICTURE_PIXELS as f32);
        let distance = |to_x: f32, to_y: f32| ((x - to_x).powi(2) + (y - to_y).powi(2)).sqrt();
        let to_node = distance(16.0, 8.5).min(distance(9.0, 20.5)).min(distance(23.0, 20.5));
        let on_ring = (7.0..9.0).contains(&distance(16.0, 16.5));
        if to_node < 3.25 || (on_ring && to_node > 4.75) {
            WHITE
        } else {
            BLUE
        }
    })
}

/// A QR code that takes at most two thirds of the width, so that its corners stay inside the circle.
pub fn qr_code(rows: &[Vec<bool>]) -> Result<HBITMAP> {
    let scale = (PICTURE_PIXELS * 2 / 3 / rows.len().max(1)).max(1);
    let margin = PICTURE_PIXELS.saturating_sub(rows.len() * scale) / 2;
    let module = |x: usize, y: usize| {
        rows.get(y.checked_sub(margin)? / scale)?
            .get(x.checked_sub(margin)? / scale)
    };
    draw(|x, y| if module(x, y) == Some(&true) { BLACK } else { WHITE })
}

/// A device-independent bitmap, which suits any colour depth of a remote session.
fn draw(colour: impl Fn(usize, usize) -> u32) -> Result<HBITMAP> {
    let header = BITMAPINFOHEADER {
        biSize: size_of::<BITMAPINFOHEADER>() as u32,
        biWidth: PICTURE_PIXELS as i32,
        biHeight: PICTURE_PIXELS as i32,
        biPlanes: 1,
        biBitCount: 32,
        ..Default::default()
    };
    let (format, mut bits) = (
        BITMAPINFO {
            bmiHeader: header,
            ..Default::default()
        },
        ptr::null_mut(),
    );
    // SAFETY: on success `bits` points to the aligned pixels that the header describes, and nothing else uses them yet.
    let (bitmap, pixels) = unsafe {
        let bitmap = CreateDIBSection(None, &format, DIB_RGB_COLORS, &mut bits, None, 0)?;
        (
            bitmap,
            slice::from_raw_parts_mut(bits.cast::<u32>(), PICTURE_PIXELS * PICTURE_PIXELS),
        )
    };
    // The bottom row comes first.
    for (y, row) in pixels.rchunks_mut(PICTURE_PIXELS).enumerate() {
        row.iter_mut().enumerate().for_each(|(x, pixel)| *pixel = colour(x, y));
    }
    Ok(bitmap)
}
