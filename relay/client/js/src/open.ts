import { checkAccess, hasAccess, hashAccessKey, type Verdict } from './account.js'
import { fit, isBytes, random } from './bytes.js'
import { newDraft } from './draft.js'
import { checkVersion } from './epoch.js'
import { HearthError, hasCode } from './errors.js'
import { join, type Template } from './history.js'
import { indexedDBStore } from './indexeddb.js'
import { newerEntry, parseKey, type Secrets } from './keyentry.js'
import { otherKeyEntries, readOtherKeyEntries, type Unlocked, unlockAny } from './passphrase.js'
import { MAX_ITEM } from './queue.js'
import { Remote } from './remote.js'
import { Replica, readState, storeFailed } from './replica.js'
import { DEVICE_SIZE, type Key } from './seal.js'
import { encodeChange, type History, type State } from './state.js'
import { itemError, OpenStream } from './stream.js'
import type { Options, Stream } from './types.js'

/** The milliseconds that `open` waits for a relay that it can do without. Away from home, requests often hang instead of failing. */
const PATIENCE = 3000

/**
 * Opens a stream. It needs no relay if the store knows the stream and the access key, or with `create` and a complete `key`.
 * The caller must close the stream.
 */
export async function open(options: Options): Promise<Stream> {
  const remote = new Remote(options)
  const { passphrase, initial = [], epoch } = options
  checkVersion(options)

  const invalid = initial.map(itemError).find(Boolean)
  if (invalid) {
    throw invalid
  }
  if (options.key ? !isBytes(options.key) : !passphrase || typeof passphrase !== 'string') {
    throw new HearthError('invalid', 'a passphrase (a string) or a stream key (a Uint8Array) is required')
  }
  if (!options.store && typeof indexedDB === 'undefined') {
    throw new HearthError('invalid', 'there is no IndexedDB; in Node, pass store: fileStore(dir)')
  }

  const given = options.key && parseKey(options.key)
  const template = options.create ? { keyEntry: given?.entry, initial, epoch } : undefined
  const secrets = { passphrase, key: given?.key }
  const access = hashAccessKey(remote.accessKey)
  const journal = (options.store ?? indexedDBStore())(options.stream)

  try {
    for (;;) {
      const { state, last } = await readState(journal)
      if (state) {
        const identify = (): Promise<Uint8Array> => readIdentity(remote)
        const { confirmed, refusal }: Verdict = hasAccess(state, access) ? {} : await checkAccess(remote, state, identify)
        const { key, keyEntry } = await unlockStore(remote, state, secrets, refusal)
        const replica = new Replica(journal, last, state, { passphrase, key, access, refusal }, options)

        // After a failure, the next open repeats these steps.
        if (confirmed) {
          await replica.claim().catch(() => {})
        }
        if (!refusal) {
          await storeKeyEntry(replica, keyEntry).catch(() => {})
        }
        return bind(new OpenStream(remote, replica, initial))
      }

      // If another tab writes first, its state is read instead.
      const { key, history } = await joinOrDraft(remote, secrets, template)
      const first = { ...history, access, device: random(DEVICE_SIZE), generation: 0, queue: [], epoch: 0, fixed: 0 }
      await journal.write(0, encodeChange({ type: 'base', state: first }), 'append').catch(storeFailed)
      secrets.key = key
    }
  } catch (error) {
    journal.close()
    throw error
  }
}

/** Joins a stream. If the relay is unavailable and the stream can be created later, it returns a draft. */
async function joinOrDraft(remote: Remote, secrets: Secrets, template: Template | undefined): Promise<{ key: Key; history: History }> {
  const { key } = secrets

  // Initial items that exceed one request would block the draft's queue for good.
  if (!key || !template?.keyEntry || fit(template.initial, MAX_ITEM) < template.initial.length) {
    return join(remote, secrets, template, new AbortController().signal)
  }

  try {
    return await unlessSilent(remote, (signal) => join(remote, secrets, template, signal))
  } catch (error) {
    if (!hasCode(error, 'unavailable')) {
      throw error
    }
    return { key, history: newDraft(key, template.keyEntry, template) }
  }
}

/** Returns the identity of the stream that the access key reaches. */
async function readIdentity(remote: Remote): Promise<Uint8Array> {
  const { identity } = await unlessSilent(remote, (signal) => remote.read(undefined, signal, 1))
  return identity
}

/**
 * Returns the key of a store. A refused store is unlocked only so that `reset` can upload it. If that fails,
 * the refusal is the error, because the passphrase may be right for the user's own account.
 */
function unlockStore(remote: Remote, state: State, secrets: Secrets, refusal: HearthError | undefined): Promise<Unlocked> {
  if (!refusal) {
    return unlockAny(state.keyEntry, secrets, () => findKeyEntries(remote, state))
  }

  const findStored = async (): Promise<Uint8Array[]> => otherKeyEntries(state.keyEntry, state.entries)
  return unlockAny(state.keyEntry, secrets, findStored).catch(() => Promise.reject(refusal))
}

/** Returns the other key entries of a stored stream, from the relay or else from the local copy. */
async function findKeyEntries(remote: Remote, { keyEntry, entries }: State): Promise<Uint8Array[]> {
  const found = await unlessSilent(remote, (signal) => readOtherKeyEntries(remote, keyEntry, signal)).catch(() => [])
  return found.length > 0 ? found : otherKeyEntries(keyEntry, entries)
}

/** Stores a key entry if it is newer, so that its passphrase also works offline. */
function storeKeyEntry(replica: Replica, entry: Uint8Array): Promise<void> {
  return replica.update((state) => {
    const keyEntry = newerEntry(replica.key, state.keyEntry, entry)
    return keyEntry === state.keyEntry ? undefined : { type: 'base', state: { ...state, keyEntry } }
  })
}

/** Runs requests, and ends them with `unavailable` if the relay's first response takes too long. */
async function unlessSilent<T>(remote: Remote, requests: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const attempt = new AbortController()
  const timer = setTimeout(() => {
    if (!remote.reached) {
      attempt.abort(new HearthError('unavailable', 'the relay does not respond'))
    }
  }, PATIENCE)

  try {
    return await requests(attempt.signal)
  } finally {
    clearTimeout(timer)
  }
}

/** Returns a stream that does not depend on `this`. Vue wraps objects in a Proxy, which has no access to private fields. */
function bind(stream: Stream): Stream {
  const bound: Stream = {
    get key() {
      return stream.key
    },
    get status() {
      return stream.status
    },
    sync: (handler, signal) => stream.sync(handler, signal),
    push: (item) => stream.push(item),
    reportUnsaved: (unsaved, error) => stream.reportUnsaved(unsaved, error),
    flush: () => stream.flush(),
    retry: () => stream.retry(),
    reset: (options) => stream.reset(options),
    on: (event, listener) => stream.on(event, listener),
    close: () => stream.close(),
  }

  // The key must not show when an app logs or serializes its state.
  return Object.defineProperty(bound, 'key', { enumerable: false })
}
