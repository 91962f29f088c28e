// Confirms vectors.json with the crypto module of Node.js. It follows docs/protocols/records.md and shares no code with
// the Go implementation. Run it with: node check.mjs
import assert from "node:assert/strict";
import { createCipheriv, createHmac, hkdfSync } from "node:crypto";
import { readFileSync } from "node:fs";

const recordsPerKey = 2 ** 18;
const tagSize = 16;

/** @typedef {{cipher: string, sender: string, number: number, payload: string, record: string}} Vector */

/**
 * Computes HKDF-Expand for 32 bytes, which is a single HMAC block. Node.js has no separate function for it.
 * @param {Buffer} secret
 * @param {string} info
 */
function expand(secret, info) {
  return createHmac("sha256", secret).update(info).update(Buffer.of(1)).digest();
}

/**
 * Returns the key of a vector's record.
 * @param {Buffer} sessionKey
 * @param {Vector} vector
 */
function recordKey(sessionKey, { cipher, sender, number }) {
  /** @type {Buffer} */
  let secret = Buffer.from(hkdfSync("sha256", sessionKey, "", `zyre records 1 ${cipher} ${sender}`, 32));
  for (let i = 0; i < Math.floor(number / recordsPerKey); i++) {
    secret = expand(secret, "next");
  }
  return expand(secret, "key");
}

/**
 * Encodes an unsigned integer in big-endian byte order.
 * @param {number} value
 * @param {number} size in bytes, at least 8
 */
function bigEndian(value, size) {
  const bytes = Buffer.alloc(size);
  bytes.writeBigUInt64BE(BigInt(value), size - 8);
  return bytes;
}

/**
 * Returns the record for a vector's payload.
 * @param {Buffer} sessionKey
 * @param {Vector} vector
 */
function seal(sessionKey, vector) {
  const payload = Buffer.from(vector.payload, "hex");
  const size = payload.length + tagSize;
  const header = size <= 255 ? Buffer.of(0, size) : Buffer.concat([Buffer.of(2), bigEndian(size, 8)]);
  const key = recordKey(sessionKey, vector);
  const nonce = bigEndian(vector.number, 12);
  const aead =
    vector.cipher === "aes-256-gcm"
      ? createCipheriv("aes-256-gcm", key, nonce, { authTagLength: tagSize })
      : createCipheriv("chacha20-poly1305", key, nonce, { authTagLength: tagSize });
  aead.setAAD(header, { plaintextLength: payload.length });
  return Buffer.concat([header, aead.update(payload), aead.final(), aead.getAuthTag()]);
}

/** @type {{sessionKey: string, vectors: Vector[]}} */
const { sessionKey, vectors } = JSON.parse(readFileSync(new URL("vectors.json", import.meta.url), "utf8"));
assert.ok(vectors.length > 0);
for (const vector of vectors) {
  const record = seal(Buffer.from(sessionKey, "hex"), vector);
  assert.equal(record.toString("hex"), vector.record, `${vector.cipher}, ${vector.sender}, record ${vector.number}`);
}
console.log(`${vectors.length} vectors confirmed`);
