// The encrypted formats of items and pieces; see docs/protocol/entries.md.

import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { concat, equal, random, uint32, utf8 } from './bytes.js'
import { HearthError } from './errors.js'
import { decompress } from './zstd.js'

export const KEY_SIZE = 32
export const NONCE_SIZE = 24
export const DEVICE_SIZE = 16

const SEAL_MAGIC = utf8('S\x01')
const SEAL_LABEL = utf8('lacodda-seal/v1/sealed')
const ITEM_LABEL = utf8('efema/entry/v1')
const PIECE_LABEL = utf8('hearth/piece/v1')
const ITEM_FORMAT = 2
const RAW = 0
const ZSTD = 1

/** A stream key. */
export class Key {
  readonly secret: Uint8Array
  readonly id: Uint8Array
  readonly #prefix: Uint8Array

  constructor(secret: Uint8Array) {
    this.secret = Uint8Array.from(secret)
    this.id = sha256(concat(utf8('lacodda-seal/v1/key-id'), secret)).subarray(0, 8)
    this.#prefix = concat(SEAL_MAGIC, this.id)
  }

  /** Returns magic, key ID, nonce, ciphertext and tag. */
  seal(plaintext: Uint8Array, context: Uint8Array, nonce: Uint8Array = random(NONCE_SIZE)): Uint8Array {
    const header = concat(this.#prefix, nonce)
    const cipher = xchacha20poly1305(this.secret, nonce, concat(SEAL_LABEL, header, context))
    return concat(header, cipher.encrypt(plaintext))
  }

  /** Reverses seal. It returns undefined for anything that was not sealed with this key and context. */
  open(sealed: Uint8Array, context: Uint8Array): Uint8Array | undefined {
    const header = sealed.subarray(0, this.#prefix.length + NONCE_SIZE)
    if (!equal(header.subarray(0, this.#prefix.length), this.#prefix)) {
      return undefined
    }

    const nonce = header.subarray(this.#prefix.length)
    return decrypt(this.secret, nonce, concat(SEAL_LABEL, header, context), sealed.subarray(header.length))
  }

  /** Returns the entry for an item, without compression. */
  sealItem(item: Uint8Array, device: Uint8Array, epoch: number, nonce?: Uint8Array): Uint8Array {
    const plaintext = concat(Uint8Array.of(ITEM_FORMAT, ...device, RAW), item)
    return this.seal(plaintext, concat(ITEM_LABEL, uint32(epoch)), nonce)
  }

  /** Returns the item and the device field of an entry, or undefined if the entry is foreign. It throws `corrupt`. */
  openItem(entry: Uint8Array, epoch: number): { data: Uint8Array; device: Uint8Array } | undefined {
    const plaintext = this.open(entry, concat(ITEM_LABEL, uint32(epoch)))
    if (!plaintext) {
      return undefined
    }

    if (plaintext[0] !== ITEM_FORMAT) {
      throw new HearthError('corrupt', 'an item has an unsupported format')
    }

    const data = expand(plaintext[1 + DEVICE_SIZE], plaintext.subarray(2 + DEVICE_SIZE))
    return { data, device: plaintext.subarray(1, 1 + DEVICE_SIZE) }
  }

  /** Returns the piece for data, without compression. */
  sealPiece(data: Uint8Array, label: Uint8Array, nonce: Uint8Array = random(NONCE_SIZE)): Uint8Array {
    const codec = Uint8Array.of(RAW)
    const cipher = xchacha20poly1305(this.secret, nonce, concat(PIECE_LABEL, codec, label))
    return concat(codec, nonce, cipher.encrypt(data))
  }

  /** Returns the data in a piece. It throws `corrupt`. */
  openPiece(piece: Uint8Array, label: Uint8Array): Uint8Array {
    const associated = concat(PIECE_LABEL, piece.subarray(0, 1), label)
    const body = decrypt(this.secret, piece.subarray(1, 1 + NONCE_SIZE), associated, piece.subarray(1 + NONCE_SIZE))
    if (!body) {
      throw new HearthError('corrupt', 'a piece fails authentication')
    }
    return expand(piece[0], body)
  }
}

/** Returns the plaintext, or undefined if the input is truncated or fails authentication. */
export function decrypt(secret: Uint8Array, nonce: Uint8Array, associated: Uint8Array, ciphertext: Uint8Array): Uint8Array | undefined {
  try {
    return xchacha20poly1305(secret, nonce, associated).decrypt(ciphertext)
  } catch {
    return undefined
  }
}

function expand(codec: number | undefined, body: Uint8Array): Uint8Array {
  if (codec === RAW) {
    return body
  }
  if (codec !== ZSTD) {
    throw new HearthError('corrupt', 'an item or piece has an unsupported codec')
  }

  try {
    return decompress(body)
  } catch (error) {
    throw new HearthError('corrupt', 'cannot decompress an item or piece', error)
  }
}
