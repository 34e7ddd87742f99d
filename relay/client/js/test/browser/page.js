// The app that the tests run, in a tab or in Node: one shared list.

import { indexedDBStore, open } from 'hearth-client'
import { HearthProvider } from 'hearth-client/yjs'
import * as Y from 'yjs'

const doc = new Y.Doc()
const list = doc.getArray('list')
let stream
let provider

globalThis.app = {
  /** Opens the stream, and returns the error if that fails. */
  async open({ key, initial = [], prefix, ...options }) {
    const binary = { key: key && Uint8Array.from(key), initial: initial.map((item) => Uint8Array.from(item)) }
    try {
      stream = await open({ stream: 'list', create: true, epoch: 0, store: prefix && indexedDBStore(prefix), ...binary, ...options })
    } catch ({ code, message }) {
      return { code, message }
    }

    provider = new HearthProvider(stream, doc)
    await provider.loaded
  },

  add: (text) => list.push([text]),
  remove: (text) => list.delete(list.toArray().indexOf(text)),
  items: () => list.toArray(),
  key: () => [...stream.key],
  status: () => ({ ...stream.status, error: stream.status.error?.code }),
  synced: () => provider.synced,
  flush: () => stream.flush(),
  destroy: () => provider.destroy(),
  reset: () => stream.reset(),
  retry: () => stream.retry(),
  close: () => stream.close(),

  /** Resolves once the earlier edits are in the store, by queuing an empty update behind them. */
  stored: () => stream.push(Y.encodeStateAsUpdate(new Y.Doc())),

  /** Returns the list that some items make. */
  decode(items) {
    const other = new Y.Doc()
    for (const item of items) {
      Y.applyUpdate(other, item)
    }
    return other.getArray('list').toArray()
  },
}
