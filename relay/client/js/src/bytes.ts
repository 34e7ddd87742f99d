export { equalBytes as equal } from '@noble/ciphers/utils.js'
export { concatBytes as concat, isBytes, utf8ToBytes as utf8 } from '@noble/hashes/utils.js'

export function random(size: number): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(size))
}

export function hex(data: Uint8Array): string {
  return Array.from(data, (byte) => byte.toString(16).padStart(2, '0')).join('')
}

/** Encodes a big-endian integer of 4 bytes. */
export function uint32(n: number): Uint8Array {
  return Uint8Array.of(n >>> 24, n >>> 16, n >>> 8, n)
}

/** Encodes a big-endian integer of 8 bytes. */
export function uint64(n: number): Uint8Array {
  return Uint8Array.of(...uint32(Math.floor(n / 2 ** 32)), ...uint32(n))
}

/** Decodes a big-endian integer. It is exact up to 2^53. */
export function bigEndian(data: Uint8Array): number {
  return data.reduce((n, byte) => n * 256 + byte, 0)
}

/** Returns the number of leading parts that fit in limit bytes, but at least one if there is one. */
export function fit(parts: readonly Uint8Array[], limit: number): number {
  let size = 0
  for (const [i, part] of parts.entries()) {
    size += part.length
    if (i > 0 && size > limit) {
      return i
    }
  }
  return parts.length
}
