import { sha256 } from '@noble/hashes/sha2.js'
import { concat, equal, hex, uint32, uint64, utf8 } from './bytes.js'
import { HearthError } from './errors.js'

/** A position in one history of a stream. */
export interface Cursor {
  position: number
  identity: Uint8Array
  link: Uint8Array
}

/** An entry. Its data is encrypted, except in the results of `openItems`. */
export interface Entry {
  epoch: number
  data: Uint8Array
}

/** An entry with the position and link that the relay claims for it. */
export interface LinkedEntry extends Entry {
  position: number
  link: Uint8Array
}

/** Returns the cursor before the first entry of a stream. */
export function genesis(identity: Uint8Array): Cursor {
  return { position: 0, identity, link: sha256(concat(utf8('efema/chain/v1/genesis'), identity)) }
}

/** Returns the cursor of the entry that follows a cursor. */
export function advance(cursor: Cursor, { epoch, data }: Entry): Cursor {
  const position = cursor.position + 1
  const header = concat(cursor.link, uint64(position), uint32(epoch), uint64(data.length))
  return { position, identity: cursor.identity, link: sha256.create().update(header).update(data).digest() }
}

/** Checks that entries continue the chain after a cursor, and returns the cursor of the last. */
export function verify(after: Cursor, entries: readonly LinkedEntry[]): Cursor {
  let cursor = after
  for (const entry of entries) {
    cursor = advance(cursor, entry)
    if (entry.position !== cursor.position || !equal(entry.link, cursor.link)) {
      throw new HearthError('corrupt', `entry ${cursor.position} breaks the hash chain`)
    }
  }
  return cursor
}

export function formatCursor({ position, identity, link }: Cursor): string {
  return `${position}.${hex(identity)}.${hex(link)}`
}
