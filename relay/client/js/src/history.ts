// Reads a stream from its start.

import { equal, random, utf8 } from './bytes.js'
import type { Entry } from './chain.js'
import { checkEpoch } from './epoch.js'
import { HearthError, hasCode } from './errors.js'
import { initialID } from './itemid.js'
import { lock, type Secrets } from './keyentry.js'
import { readOtherKeyEntries, unlockAny } from './passphrase.js'
import type { Remote } from './remote.js'
import { KEY_SIZE, Key } from './seal.js'
import { findSnapshot } from './snapshot.js'
import type { History } from './state.js'
import { Refusal } from './wire.js'

const FOLDER_MAGIC = utf8('hearth-sync')

/** What a missing stream is created from. Without a key entry, it gets a new key. */
export interface Template {
  keyEntry: Uint8Array | undefined
  initial: readonly Uint8Array[]
  epoch: number
}

/** A stream's key, a history, and the relay's head when the reading started. */
export interface Joined {
  key: Key
  history: History
  head: number
}

/** A decrypted entry, with its device field and its ciphertext. */
interface Opened extends Entry {
  device: Uint8Array
  sealed: Uint8Array
}

/** Reads and unlocks the key entry. With a template, it first creates a missing stream. */
export async function join(remote: Remote, secrets: Secrets, template: Template | undefined, signal: AbortSignal): Promise<Joined> {
  let known = secrets
  const page = await remote.read(undefined, signal, 1).catch(async (error: unknown) => {
    if (!template || !hasCode(error, 'not_found')) {
      throw error
    }
    known = { ...secrets, key: await create(remote, secrets, template, signal) }
    return remote.read(undefined, signal, 1)
  })

  const first = page.entries[0]?.data ?? new Uint8Array()
  const { key, keyEntry } = await unlockAny(first, known, () => readOtherKeyEntries(remote, first, signal))
  return { key, history: { keyEntry, snapshot: undefined, entries: [], cursor: page.end }, head: page.head }
}

/** Returns the history up to the furthest snapshot, or the given one if there is none. It throws `newer_epoch`. */
export async function skipToSnapshot(remote: Remote, { key, history, head }: Joined, epoch: number, signal: AbortSignal): Promise<History> {
  const found = await findSnapshot(remote, key, { identity: history.cursor.identity, head, epoch }, signal)
  return found ? { keyEntry: history.keyEntry, entries: [], ...found } : history
}

/** Returns a history extended to the relay's head. It throws `newer_epoch`. */
export async function readToHead(remote: Remote, history: History, epoch: number, signal: AbortSignal): Promise<History> {
  const page = await remote.read(history.cursor, signal)
  checkEpoch(page.epoch, epoch)

  const entries = history.entries.concat(page.entries.map(({ epoch, data }) => ({ epoch, data })))
  const longer = { ...history, entries, cursor: page.end }
  return page.end.position === page.head ? longer : readToHead(remote, longer, epoch, signal)
}

/** Decrypts entries one at a time, and skips foreign ones. It refuses the log of a synced folder, which an app's items would spoil. */
export function* openItems(key: Key, entries: Iterable<Entry>): Generator<Opened> {
  for (const { data, epoch } of entries) {
    const item = key.openItem(data, epoch)
    if (item && equal(item.data.subarray(0, FOLDER_MAGIC.length), FOLDER_MAGIC)) {
      throw new HearthError('invalid', 'the stream is a synced folder: choose another name, or a key for another space')
    }
    if (item) {
      yield { epoch, data: item.data, device: item.device, sealed: data }
    }
  }
}

/** Writes the key entry and the initial items, unless another device is first. It returns the key that it used. */
async function create(remote: Remote, secrets: Secrets, template: Template, signal: AbortSignal): Promise<Key> {
  let { key } = secrets
  let { keyEntry } = template
  if (!key || !keyEntry) {
    if (!secrets.passphrase) {
      throw new HearthError('not_found', 'the stream is not on the relay, and creating it requires a passphrase')
    }
    key = new Key(random(KEY_SIZE))
    keyEntry = await lock(key, secrets.passphrase)
  }

  const entries = template.initial.map((item) => key.sealItem(item, initialID(item), template.epoch))
  try {
    await remote.append(undefined, template.epoch, [keyEntry, ...entries], signal)
  } catch (error) {
    const exists = error instanceof Refusal && (error.reason === 'out_of_place' || error.reason === 'epoch_behind')
    if (!exists) {
      throw error
    }
  }
  return key
}
