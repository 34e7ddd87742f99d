// A key entry is a stream key locked with a passphrase, then its sealed generation; see docs/protocol/entries.md.

import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { argon2idAsync } from '@noble/hashes/argon2.js'
import { bigEndian, concat, equal, random, uint32, uint64, utf8 } from './bytes.js'
import { HearthError } from './errors.js'
import { decrypt, KEY_SIZE, Key, NONCE_SIZE } from './seal.js'

const MAGIC = utf8('L\x01')
const SALT_OFFSET = 22
const KEY_ID_OFFSET = 38
const NONCE_OFFSET = 46
const HEADER_SIZE = 70
const LOCK_SIZE = 118
const ENTRY_SIZE = 172
const GENERATION_LABEL = utf8('efema/key-entry/v1')

/** The secrets that the app passed to `open`. */
export interface Secrets {
  passphrase: string | undefined
  key: Key | undefined
}

/** Locks a key with the Go client's default parameters: 64 MiB, 3 passes and 4 lanes. */
export async function lock(key: Key, passphrase: string): Promise<Uint8Array> {
  const now = Math.floor(Date.now() / 1000)
  const nonce = random(NONCE_SIZE)
  const header = concat(MAGIC, uint32(64 << 10), uint32(3), uint32(4), uint64(now), random(16), key.id, nonce)

  const cipher = xchacha20poly1305(await derive(header, passphrase), nonce, lockContext(header))
  const locked = concat(header, cipher.encrypt(key.secret))
  return concat(locked, key.seal(uint32(0), concat(GENERATION_LABEL, locked)))
}

/** Checks the layout, and the bounds that limit the work that a forged entry can cause. It throws `corrupt`. */
export function checkKeyEntry(entry: Uint8Array): void {
  if (entry.length !== ENTRY_SIZE || !equal(entry.subarray(0, MAGIC.length), MAGIC)) {
    throw new HearthError('corrupt', 'the first entry is not a key entry; another kind of app may use the stream')
  }

  const { m, t, p } = parameters(entry)
  const within = (n: number, min: number, max: number): boolean => n >= min && n <= max
  if (!within(m, 19 << 10, 1 << 20) || !within(t, 2, 16) || !within(p, 1, 16)) {
    throw new HearthError('corrupt', 'invalid Argon2id parameters: want 19 MiB to 1 GiB, 2 to 16 passes and 1 to 16 lanes')
  }
}

/** Returns the key in an entry, or undefined if the passphrase is wrong. */
export async function unlock(entry: Uint8Array, passphrase: string): Promise<Key | undefined> {
  checkKeyEntry(entry)

  const header = entry.subarray(0, HEADER_SIZE)
  const derived = await derive(header, passphrase)
  const secret = decrypt(derived, header.subarray(NONCE_OFFSET), lockContext(header), entry.subarray(HEADER_SIZE, LOCK_SIZE))
  const key = secret && new Key(secret)
  return locks(entry, key) ? key : undefined
}

/** Checks that the writer of an entry had the key, and returns the entry's generation. It throws `corrupt`. */
export function authenticate(key: Key, entry: Uint8Array): number {
  const generation = key.open(entry.subarray(LOCK_SIZE), concat(GENERATION_LABEL, entry.subarray(0, LOCK_SIZE)))
  if (!generation) {
    throw new HearthError('corrupt', 'the key entry fails authentication')
  }
  return bigEndian(generation)
}

/** Returns the key of an entry. It tries the known key, and then the passphrase. */
export async function resolveKey(entry: Uint8Array, secrets: Secrets): Promise<Key> {
  checkKeyEntry(entry)

  let key = locks(entry, secrets.key) ? secrets.key : undefined
  if (!key && secrets.passphrase) {
    key = await unlock(entry, secrets.passphrase)
  }
  if (!key) {
    throw new HearthError('wrong_passphrase', 'wrong passphrase or stream key')
  }

  authenticate(key, entry)
  return key
}

/** Reports whether data has the form of a key entry for the same key as entry. */
export function hasSameKey(entry: Uint8Array, data: Uint8Array): boolean {
  return data.length === ENTRY_SIZE && equal(data.subarray(KEY_ID_OFFSET, NONCE_OFFSET), entry.subarray(KEY_ID_OFFSET, NONCE_OFFSET))
}

/** Returns other if it locks the same key in a higher generation, and otherwise entry. Both must be authentic. */
export function newerEntry(key: Key, entry: Uint8Array, other: Uint8Array): Uint8Array {
  return locks(other, key) && authenticate(key, other) > authenticate(key, entry) ? other : entry
}

/** Splits a `stream.key` into the key and, if it is complete, the key entry. */
export function parseKey(data: Uint8Array): { key: Key; entry: Uint8Array | undefined } {
  const key = new Key(data.subarray(0, KEY_SIZE))
  if (data.length === KEY_SIZE) {
    return { key, entry: undefined }
  }

  const entry = Uint8Array.from(data.subarray(KEY_SIZE))
  try {
    checkKeyEntry(entry)
    authenticate(key, entry)
  } catch {
    throw new HearthError('wrong_passphrase', 'the stream key is truncated or corrupt')
  }
  return { key, entry }
}

function locks(entry: Uint8Array, key: Key | undefined): boolean {
  return key !== undefined && equal(entry.subarray(KEY_ID_OFFSET, NONCE_OFFSET), key.id)
}

function lockContext(header: Uint8Array): Uint8Array {
  return concat(utf8('lacodda-seal/v1/locked'), header, utf8('efema/stream-key/v1'))
}

/** Returns Argon2id's memory in KiB, passes and lanes. */
function parameters(header: Uint8Array): { m: number; t: number; p: number } {
  return { m: bigEndian(header.subarray(2, 6)), t: bigEndian(header.subarray(6, 10)), p: bigEndian(header.subarray(10, 14)) }
}

/** Argon2id in WebAssembly would be faster, but it enlarges the bundle and needs a CSP exception. */
async function derive(header: Uint8Array, passphrase: string): Promise<Uint8Array> {
  // It yields only every 200 ms, because a hidden tab's timers can take a second each.
  const options = { ...parameters(header), dkLen: KEY_SIZE, maxmem: 1 << 30, asyncTick: 200 }
  try {
    return await argon2idAsync(utf8(passphrase), header.subarray(SALT_OFFSET, KEY_ID_OFFSET), options)
  } catch (error) {
    throw new HearthError('invalid', `cannot run Argon2id with ${options.m >> 10} MiB; pass the stream key instead`, error)
  }
}
