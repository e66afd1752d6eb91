// Time-based codes (RFC 6238), which need no network.

import { hex, utf8 } from "./app-api.js";

/** @typedef {import("./app-store.js").Generator} Generator */

const BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/**
 * The generator that an otpauth link describes, if it is one for time-based codes.
 * @param {string} link
 * @returns {Promise<Generator | undefined>}
 */
export async function generatorOf(link) {
  const [, label, query] = link.match(/^otpauth:\/\/totp\/([^?]*)\?(.*)$/i) ?? [];
  const given = new URLSearchParams(query);
  const secret = (given.get("secret") ?? "").toUpperCase().replace(/[ =]/g, "");
  const [, bits] = (given.get("algorithm") ?? "SHA1").match(/^SHA(1|256|512)$/i) ?? [];
  const [digits, periodS] = [Number(given.get("digits") ?? 6), Number(given.get("period") ?? 30)];
  const hasPeriod = Number.isInteger(periodS) && periodS > 0;
  if (!/^[A-Z2-7]{16,}$/.test(secret) || !bits || ![6, 7, 8].includes(digits) || !hasPeriod) return undefined;

  const binary = Array.from(secret, (letter) => BASE32.indexOf(letter).toString(2).padStart(5, "0")).join("");
  const bytes = Uint8Array.from(binary.match(/.{8}/g) ?? [], (byte) => parseInt(byte, 2));
  const key = await crypto.subtle.importKey("raw", bytes, { name: "HMAC", hash: `SHA-${bits}` }, false, ["sign"]);
  // The same key is the same entry, and no link can replace another one by its name.
  const id = hex(await crypto.subtle.sign("HMAC", key, utf8("identifier of the entry")));
  const name = new URLSearchParams(`name=${label.replace(/[+&]/g, encodeURIComponent)}`).get("name") ?? "";
  return { kind: "code", id, name: name.replace(":", " · "), key, digits, periodS };
}

/**
 * @param {Generator} generator
 * @param {number} atMs
 */
export async function codeAt({ key, digits, periodS }, atMs) {
  const timestep = new DataView(new ArrayBuffer(8));
  timestep.setBigUint64(0, BigInt(Math.floor(atMs / 1000 / periodS)));
  const mac = new DataView(await crypto.subtle.sign("HMAC", key, timestep));
  const number = mac.getUint32(mac.getUint8(mac.byteLength - 1) & 0xf) & 0x7fffffff;
  return String(number % 10 ** digits).padStart(digits, "0");
}
