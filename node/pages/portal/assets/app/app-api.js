// The phones' API, and the server's time. What is signed is described in node/protocols/api/src/phones.rs.

import { phones, remove, save } from "./app-store.js";

/** @typedef {import("./app-store.js").Phone} Phone */
/**
 * @typedef {{id: string, user: string, client: string, application: string, from: string, asked_ms: number,
 *   is_numbered: boolean, is_approval?: boolean}} Question
 */
/** @typedef {{question?: Question, is_near?: boolean, country?: string, owner?: string, is_woken?: boolean}} Heard */

export const P256 = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

/** Longer than a node holds a request, in ms. */
const PATIENCE_MS = 25_000;

/** An answer that took longer than this says too little about the time, in ms. */
const ROUND_TRIP_MS = 10_000;

/** A request that failed. The status is 0 if there was no answer. */
export class Refused extends Error {
  /** @param {number} status */
  constructor(status) {
    super(`status ${status}`);
    this.status = status;
  }
}

/** @param {ArrayBuffer | Uint8Array} bytes */
export const hex = (bytes) => Array.from(new Uint8Array(bytes), (byte) => byte.toString(16).padStart(2, "0")).join("");

/** @param {string} text */
export const utf8 = (text) => new TextEncoder().encode(text);

/** How far the device's clock was behind when it was last compared, in ms. */
export const behindMs = () => Number(localStorage.getItem("behind_ms"));

export const nowMs = () => Date.now() + behindMs();

export async function compareClock() {
  const sentMs = Date.now();
  const serverMs = await request("/app/time", {});
  const tookMs = Date.now() - sentMs;
  if (tookMs < ROUND_TRIP_MS) localStorage.setItem("behind_ms", String(Math.round(serverMs - sentMs - tookMs / 2)));
}

/**
 * Registers this device. Its key is stored first, so that a lost answer loses nothing.
 * @param {string} id
 * @param {string} secret
 */
export async function enrol(id, secret) {
  const phone = (await phones()).find((known) => known.id === id) ?? (await create(id));
  const bytes = Uint8Array.from(secret.match(/../g) ?? [], (pair) => parseInt(pair, 16));
  const shared = await crypto.subtle.importKey("raw", bytes, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  const text = signable("enrols", phone, [phone.publicKey]);
  const proof = hex(await crypto.subtle.sign("HMAC", shared, text));
  try {
    await send(phone, "enrol", text, { key: phone.publicKey, proof });
  } catch (error) {
    if (error instanceof Refused && error.status === 401 && !phone.name) await remove(phone);
    throw error;
  }
}

/** @param {string} id */
async function create(id) {
  const pair = await crypto.subtle.generateKey(P256, false, ["sign"]);
  const publicKey = hex(await crypto.subtle.exportKey("raw", pair.publicKey));
  /** @type {Phone} */
  const phone = { kind: "phone", id, name: "", key: pair.privateKey, publicKey };
  await save(phone);
  return phone;
}

/**
 * @param {Phone} phone
 * @param {boolean} at_once
 * @param {AbortSignal} signal
 * @returns {Promise<Heard>}
 */
export function listen(phone, at_once, signal) {
  const at_ms = nowMs();
  return send(phone, "listen", signable("listens", phone, [at_ms]), { at_ms, at_once }, signal);
}

/**
 * @param {Phone} phone
 * @param {string} code
 * @returns {Promise<Heard>}
 */
export function scan(phone, code) {
  const at_ms = nowMs();
  return send(phone, "scan", signable("scans", phone, [at_ms, code]), { at_ms, code });
}

/**
 * @param {Phone} phone
 * @param {Question} question
 * @param {"approve" | "deny" | "report"} word
 * @param {string} number
 * @returns {Promise<{outcome: string}>}
 */
export function answer(phone, question, word, number) {
  const { id, user, client, application, from, asked_ms } = question;
  const form = question.is_numbered ? "numbered" : "plain";
  const shown = [id, user, client, application, from, asked_ms, question.is_approval ? "approval" : form];
  const text = signable("answers", phone, [...shown, ...(word === "report" ? ["deny", word] : [word, number])]);
  return send(phone, "answer", text, { question, answer: word, number });
}

/**
 * @param {Phone} phone
 * @param {{endpoint: string, public_key: string, private_key: string}} [subscription]
 */
export function subscribe(phone, subscription) {
  const at_ms = nowMs();
  const text = signable("subscribes", phone, [at_ms, subscription?.endpoint ?? "", subscription?.public_key ?? ""]);
  return send(phone, "subscribe", text, { at_ms, subscription });
}

/**
 * @param {string} purpose
 * @param {Phone} phone
 * @param {(string | number)[]} parts
 */
function signable(purpose, phone, parts) {
  const lines = [`quorate phone ${purpose}`, phone.id, ...parts].map((part) => `${utf8(`${part}`).length}:${part}\n`);
  return utf8(lines.join(""));
}

/**
 * @param {Phone} phone
 * @param {string} action
 * @param {BufferSource} text
 * @param {object} fields
 * @param {AbortSignal} [signal]
 */
async function send(phone, action, text, fields, signal) {
  const body = JSON.stringify({ ...fields, signature: hex(await crypto.subtle.sign(P256, phone.key, text)) });
  const headers = { "content-type": "application/json" };
  return request(`/api/v1/phones/${phone.id}/${action}`, { method: "POST", headers, body, signal });
}

/**
 * @param {string} path
 * @param {RequestInit} options
 */
async function request(path, options) {
  const ending = new AbortController();
  options.signal?.addEventListener("abort", () => ending.abort(), { signal: ending.signal });
  setTimeout(() => ending.abort(), PATIENCE_MS);
  try {
    const response = await fetch(path, { ...options, signal: ending.signal });
    if (!response.ok) throw new Refused(response.status);
    return response.status === 204 ? undefined : await response.json();
  } catch (error) {
    throw error instanceof Refused ? error : new Refused(0);
  }
}
