// A snapshot is a cursor, the app's epoch, and a piece with the app's state at that cursor; see docs/design/javascript.md.

import { bigEndian, concat, uint32, uint64, utf8 } from './bytes.js'
import type { Cursor } from './chain.js'
import { checkEpoch } from './epoch.js'
import { hasCode } from './errors.js'
import type { Remote } from './remote.js'
import type { Key } from './seal.js'

/** A snapshot is due at each multiple of this position. */
export const SNAPSHOT_INTERVAL = 1000
export const MAX_BLOB = 16 << 20

const CURSOR_SIZE = 56
const LABEL = utf8('hearth/snapshot/v1')
const LABEL_WITH_EPOCH = utf8('hearth/snapshot/v2')
/** Precedes the epoch. It is "E", which is not a codec, so no piece starts with it. */
const EPOCH_MARK = 0x45
const EPOCH_END = CURSOR_SIZE + 5
/** Any write key can add junk, so a new device looks at the newest blobs only, and tries few. */
const MAX_CANDIDATES = 8
const MAX_TRIES = 3

export function sealSnapshot(key: Key, { position, identity, link }: Cursor, state: Uint8Array, epoch: number): Uint8Array {
  const cursor = concat(uint64(position), identity, link)
  const header = concat(cursor, Uint8Array.of(EPOCH_MARK), uint32(epoch))
  return concat(header, key.sealPiece(state, label(header)))
}

/** Returns the state in a snapshot. It throws `corrupt`. */
export function openSnapshot(key: Key, snapshot: Uint8Array): Uint8Array {
  const headerSize = snapshotEpoch(snapshot) === undefined ? CURSOR_SIZE : EPOCH_END
  return key.openPiece(snapshot.subarray(headerSize), label(snapshot.subarray(0, headerSize)))
}

/** Returns the epoch of a snapshot's writer, if it had one. Only `openSnapshot` authenticates it. */
export function snapshotEpoch(snapshot: Uint8Array | undefined): number | undefined {
  return snapshot?.[CURSOR_SIZE] === EPOCH_MARK ? bigEndian(snapshot.subarray(CURSOR_SIZE + 1, EPOCH_END)) : undefined
}

function label(header: Uint8Array): Uint8Array {
  return concat(header.length === CURSOR_SIZE ? LABEL : LABEL_WITH_EPOCH, header)
}

/** Returns the furthest snapshot that belongs to the relay's history up to head, if it finds one. It throws `newer_epoch`. */
export async function findSnapshot(
  remote: Remote,
  key: Key,
  { identity, head, epoch }: { identity: Uint8Array; head: number; epoch: number },
  signal: AbortSignal,
): Promise<{ snapshot: Uint8Array; cursor: Cursor } | undefined> {
  if (head < SNAPSHOT_INTERVAL) {
    return undefined
  }

  // The log has everything, so no failure here matters.
  const ids = await remote.listBlobs(identity, signal).catch(() => [])
  const reads = ids.slice(0, MAX_CANDIDATES).map(async (id) => {
    const header = await remote.getBlob(identity, id, signal, CURSOR_SIZE).catch(() => new Uint8Array())
    return { id, position: parseCursor(header).position }
  })

  // A restore keeps newer blobs.
  const candidates = (await Promise.all(reads)).filter(({ position }) => position >= SNAPSHOT_INTERVAL && position <= head)
  candidates.sort((a, b) => b.position - a.position)

  for (const { id } of candidates.slice(0, MAX_TRIES)) {
    try {
      const snapshot = await remote.getBlob(identity, id, signal)
      openSnapshot(key, snapshot)

      const cursor = parseCursor(snapshot)
      const page = await remote.read(cursor, signal, 1)
      const written = snapshotEpoch(snapshot)
      checkEpoch(written ?? 0, epoch)

      // Up to release 0.12, an app without an epoch applied every item, so its snapshot can be as new as the stream.
      if (written !== undefined || page.epoch <= epoch) {
        return { snapshot, cursor }
      }
    } catch (error) {
      if (hasCode(error, 'newer_epoch')) {
        throw error
      }
      if (hasCode(error, 'unavailable')) {
        break
      }
    }
  }
  return undefined
}

/** Returns the cursor at which a snapshot was taken. */
export function parseCursor(snapshot: Uint8Array): Cursor {
  return { position: bigEndian(snapshot.subarray(0, 8)), identity: snapshot.slice(8, 24), link: snapshot.slice(24, CURSOR_SIZE) }
}
