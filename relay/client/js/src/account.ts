// Keeps the accounts apart that use one store in turn; see docs/design/javascript.md.
// An app without an access key counts as one more account. An unchanged key costs no request. For another key,
// `open` reads one entry, and compares the stream's identity with the stored identity.
//
// - A changed key never opens an empty store, because the old store may hold the only copy.
// - A refused store opens as an empty, stopped stream. The client cannot tell another account from a wiped relay,
//   and only the user can decide on `reset`. The refusal comes before the passphrase, so a second account's own
//   passphrase is never called wrong.
// - A draft has no identity to confirm, so only a reset gives it to another key.
// - A tab checks each `base` record of another tab. It stops unless the record has its own hash or its own stream's
//   identity. The channel between tabs carries no data.
// - A store without a hash opens unless the relay contradicts it. It records the first key that the relay confirms.
//   A draft without a hash records the first key that opens it.

import { sha256 } from '@noble/hashes/sha2.js'
import { equal, utf8 } from './bytes.js'
import { HearthError, hasCode, wrap } from './errors.js'
import type { Remote } from './remote.js'
import type { State } from './state.js'

const OWN_STORE = 'Give each account its own store, with indexedDBStore(prefix) or fileStore(dir).'

/** The relay's answer about a store. Without either field, the store opens as it is. */
export interface Verdict {
  /** The relay has the stored stream for the access key, so the store may record the key. */
  confirmed?: boolean
  /** Why the local state stays hidden. */
  refusal?: HearthError
}

/** Returns what a store keeps of an access key, which is empty if the app has none. */
export function hashAccessKey(accessKey: string): Uint8Array {
  return sha256(utf8(`hearth/store-access/v1 ${accessKey}`))
}

/** Reports whether a state was last used with the access key of a hash. */
export function hasAccess(state: State, access: Uint8Array): boolean {
  return state.access !== undefined && equal(state.access, access)
}

/** Reports whether two states are copies of one stream on the relay. A draft is not on the relay. */
export function isSameStream(a: State, b: State): boolean {
  return a.cursor.position > 0 && equal(a.cursor.identity, b.cursor.identity)
}

/**
 * Asks the relay whether the access key reaches the stream of a state. It throws if the key has changed and the relay
 * gives no answer about the stream.
 *
 * A state of release 0.12 does not tell whether the key has changed, so it is refused only if the stream is replaced
 * or missing. A missing stream does not count without an access key, because the app then runs for the relay's owner.
 */
export async function checkAccess(remote: Remote, state: State, identify: () => Promise<Uint8Array>): Promise<Verdict> {
  const unknown = state.access === undefined
  if (unknown && state.cursor.position === 0) {
    return { confirmed: true } // a draft of that release belongs to its first user, because no relay can know it
  }

  try {
    const identity = await identify()
    return equal(identity, state.cursor.identity) ? { confirmed: true } : { refusal: refuse('replaced') }
  } catch (error) {
    if (hasCode(error, 'not_found')) {
      return unknown && !remote.accessKey ? {} : { refusal: refuse('not_found') }
    }
    if (unknown) {
      return {}
    }

    const cause = wrap(error, 'unavailable', 'the request failed')
    throw new HearthError(cause.code, 'the access key has changed, so the local store stays closed until the relay confirms it', cause)
  }
}

/** Returns the error of a tab whose store now holds the stream of another access key. */
export function takenOver(): HearthError {
  return new HearthError('replaced', `another access key has taken over the local store; open the stream again. ${OWN_STORE}`)
}

function refuse(code: 'not_found' | 'replaced'): HearthError {
  return new HearthError(
    code,
    `the local store may belong to another account: the relay does not have its stream for this access key. ${OWN_STORE} ` +
      'If the store is yours, as after a wipe of the relay, open it with its passphrase, and call reset() to upload it',
  )
}
