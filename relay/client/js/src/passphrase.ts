// Unlocks a stream whose passphrase another client has changed; see docs/protocol/entries.md.

import { equal } from './bytes.js'
import type { Cursor, Entry } from './chain.js'
import { hasCode } from './errors.js'
import { hasSameKey, resolveKey, type Secrets } from './keyentry.js'
import type { Remote } from './remote.js'
import type { Key } from './seal.js'

/** The number of recent key entries on which a passphrase is tried. It limits the Argon2id work that a relay can cause. */
const MAX_LATER_KEYS = 8

/** A key, and the entry that gave it. */
export interface Unlocked {
  key: Key
  keyEntry: Uint8Array
}

/** Unlocks a key entry. If the passphrase does not fit, it tries the entries that findOthers returns, the last first. */
export async function unlockAny(keyEntry: Uint8Array, secrets: Secrets, findOthers: () => Promise<Uint8Array[]>): Promise<Unlocked> {
  try {
    return { key: await resolveKey(keyEntry, secrets), keyEntry }
  } catch (error) {
    const others = secrets.passphrase && hasCode(error, 'wrong_passphrase') ? await findOthers() : []
    for (const other of others.reverse()) {
      const key = await resolveKey(other, secrets).catch(skipInvalid)
      if (key) {
        return { key, keyEntry: other }
      }
    }
    throw error
  }
}

/** Returns the last few other key entries for the key of keyEntry. */
export function otherKeyEntries(keyEntry: Uint8Array, entries: Entry[]): Uint8Array[] {
  const others = entries.filter(({ data }) => hasSameKey(keyEntry, data) && !equal(keyEntry, data))
  return others.slice(-MAX_LATER_KEYS).map(({ data }) => data)
}

/** Is like `otherKeyEntries` for the relay's whole stream, of which it holds one page at a time. */
export async function readOtherKeyEntries(remote: Remote, keyEntry: Uint8Array, signal: AbortSignal): Promise<Uint8Array[]> {
  let found: Uint8Array[] = []
  for (let after: Cursor | undefined; ;) {
    const page = await remote.read(after, signal)
    found = found.concat(otherKeyEntries(keyEntry, page.entries)).slice(-MAX_LATER_KEYS)
    if (page.end.position === page.head) {
      return found
    }
    after = page.end
  }
}

/** Any write key can append an invalid key entry. */
function skipInvalid(error: unknown): undefined {
  if (!hasCode(error, 'wrong_passphrase', 'corrupt')) {
    throw error
  }
}
