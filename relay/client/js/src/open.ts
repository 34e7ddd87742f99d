import { random } from './bytes.js'
import { HearthError } from './errors.js'
import { join } from './history.js'
import { indexedDBStore } from './indexeddb.js'
import { parseKey, resolveKey } from './keyentry.js'
import { Remote } from './remote.js'
import { Replica, readState, storeFailed } from './replica.js'
import { DEVICE_SIZE } from './seal.js'
import { encodeChange } from './state.js'
import { itemError, OpenStream } from './stream.js'
import type { Options, Stream } from './types.js'

/** Opens a stream. It needs the relay only if the store does not know the stream yet. The caller must close the stream. */
export async function open(options: Options): Promise<Stream> {
  const remote = new Remote(options)
  const { passphrase, initial = [] } = options

  const invalid = initial.map(itemError).find(Boolean)
  if (invalid) {
    throw invalid
  }
  if (options.key ? !(options.key instanceof Uint8Array) : !passphrase || typeof passphrase !== 'string') {
    throw new HearthError('invalid', 'a passphrase (a string) or a stream key (a Uint8Array) is required')
  }
  if (!options.store && typeof indexedDB === 'undefined') {
    throw new HearthError('invalid', 'there is no IndexedDB; in Node, pass store: fileStore(dir)')
  }

  const given = options.key && parseKey(options.key)
  const template = options.create ? { keyEntry: given?.entry, initial } : undefined
  const secrets = { passphrase, key: given?.key }
  const journal = (options.store ?? indexedDBStore())(options.stream)

  try {
    for (;;) {
      const { state, last } = await readState(journal)
      if (state) {
        const key = await resolveKey(state.keyEntry, secrets)
        return new OpenStream(remote, new Replica(journal, last, state, { passphrase, key }), initial)
      }

      // If another tab writes first, its state is read instead.
      const { key, history } = await join(remote, secrets, template, new AbortController().signal)
      const first = { ...history, device: random(DEVICE_SIZE), generation: 0, queue: [], epoch: 0, fixed: 0 }
      await journal.write(0, encodeChange({ type: 'base', state: first }), 'append').catch(storeFailed)
      secrets.key = key
    }
  } catch (error) {
    journal.close()
    throw error
  }
}
