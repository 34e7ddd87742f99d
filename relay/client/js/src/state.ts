// A device's state is the sum of the changes in its journal. It holds only ciphertext.

import { sha256 } from '@noble/hashes/sha2.js'
import { decode, encode } from 'cborg'
import { concat, equal, isBytes } from './bytes.js'
import type { Cursor, Entry } from './chain.js'
import { HearthError } from './errors.js'

const FORMAT = 2
/** Up to release 0.12, a record without an app's epoch had this format. */
const FORMAT_WITHOUT_EPOCHS = 1
const CHECKSUM_SIZE = 8

/** A copy of a stream up to a cursor. */
export interface History {
  keyEntry: Uint8Array
  snapshot: Uint8Array | undefined
  /** The entries after the snapshot or the key entry. */
  entries: Entry[]
  cursor: Cursor
}

/** An encrypted item with its app's epoch. Up to release 0.12, an app without one stored only the bytes. */
export type Queued = Entry | Uint8Array

export interface State extends History {
  /** Names the writer in items. A store that was evicted gets a new one. */
  device: Uint8Array
  /** The hash of the access key that last used the store. Up to release 0.12, a store had none. */
  access?: Uint8Array
  /** Counts the resets. */
  generation: number
  /** Counts the resets with `discard`. It is absent before the first. */
  discards?: number
  /** The first items of a draft. They are written only if this device creates the stream, so the handler does not get them before. */
  initial?: Entry[]
  /** The entries that have not been read back. */
  queue: Queued[]
  /** The epoch in which the queued items without an epoch of their own are sealed. */
  epoch: number
  /** The length of the batch at the front of the queue. The relay may have it, so it must be sent unchanged. */
  fixed: number
}

export type Change =
  | { type: 'base'; state: State }
  | { type: 'read'; entries: Entry[]; cursor: Cursor }
  | { type: 'push'; entries: Queued[]; fixed: number }
  | { type: 'batch'; replaces: number; entries: Queued[]; fixed: number; epoch: number }

export function bytesOf(queued: Queued): Uint8Array {
  return isBytes(queued) ? queued : queued.data
}

/** Returns the epoch of the app that queued an item, if it has one. */
export function appEpoch(queued: Queued | undefined): number | undefined {
  return isBytes(queued) ? undefined : queued?.epoch
}

/** Returns the epoch in which a queued item is sealed. */
export function sealedEpoch(state: State, queued: Queued | undefined): number {
  return appEpoch(queued) ?? state.epoch
}

/** Returns the state after a change. It modifies the given state. */
export function reduce(state: State | undefined, change: Change): State | undefined {
  if (change.type === 'base') {
    return change.state
  }
  if (!state) {
    return undefined // an interrupted replacement left this change in front of its base
  }

  switch (change.type) {
    case 'read': {
      const last = state.queue[state.fixed - 1]
      for (const entry of change.entries) {
        state.entries.push(entry)
      }

      const readBack = last !== undefined && change.entries.some(({ data }) => equal(data, bytesOf(last)))
      const queue = readBack ? state.queue.slice(state.fixed) : state.queue
      return { ...state, cursor: change.cursor, queue, fixed: readBack ? 0 : state.fixed }
    }
    case 'push':
      return { ...state, queue: state.queue.concat(change.entries), fixed: change.fixed }
    case 'batch':
      return { ...state, queue: change.entries.concat(state.queue.slice(change.replaces)), fixed: change.fixed, epoch: change.epoch }
  }
}

/** Returns a record: the format, a checksum, and the change in CBOR. */
export function encodeChange(change: Change): Uint8Array {
  const body = view(encode(change))
  return concat(Uint8Array.of(FORMAT), checksum(body), body)
}

export function decodeChange(record: Uint8Array): Change {
  const bytes = view(record)
  const body = bytes.subarray(1 + CHECKSUM_SIZE)
  const supported = bytes[0] === FORMAT || bytes[0] === FORMAT_WITHOUT_EPOCHS
  if (!supported || !equal(bytes.subarray(1, 1 + CHECKSUM_SIZE), checksum(body))) {
    throw new HearthError('corrupt', 'the local store is damaged or from a newer version; deleting it loses only the unsent items')
  }
  return decode(body)
}

/** Returns the same bytes as this realm's Uint8Array. Under jsdom, the libraries refuse a Buffer and the arrays of a store. */
function view(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

function checksum(body: Uint8Array): Uint8Array {
  return sha256(body).subarray(0, CHECKSUM_SIZE)
}
