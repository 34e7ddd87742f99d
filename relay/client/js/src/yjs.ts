import * as Y from 'yjs'
import { HearthError, hasCode } from './errors.js'
import { MAX_ITEM } from './queue.js'
import { SubdocWatcher } from './subdocs.js'
import type { Handler, Stream } from './types.js'

/** An update that is too large for an item. */
interface Held {
  update: Uint8Array
  /** The document's state vector without the update. */
  before: Uint8Array
  /** For each client, the update's first clock and the clock after its last. */
  from: Map<number, number>
  to: Map<number, number>
}

/** Syncs a Yjs document through a stream. The stream's status has the connection and the errors. */
export class HearthProvider {
  /**
   * Resolves when the local copy is applied. It needs no network. It rejects if a newer version of the app has stored data.
   * If the store may belong to another account, the document stays empty, and `synced` rejects.
   */
  readonly loaded: Promise<void>
  /** Resolves when the relay's head is first applied. It rejects if syncing stops before that. */
  readonly synced: Promise<void>

  readonly #stream: Stream
  readonly #doc: Y.Doc
  readonly #lifetime = new AbortController()
  /** Receives the local copy too, while a document that already has content is loading. */
  #copy: Y.Doc | undefined
  /** Later edits depend on this update, so they wait until the user has deleted enough of it. */
  #held: Held | undefined

  /** Starts to sync. A stream serves one provider at a time. Content that doc already has is pushed too. */
  constructor(stream: Stream, doc: Y.Doc) {
    if (!(doc instanceof Y.Doc)) {
      throw new HearthError(
        'invalid',
        'doc is not a Y.Doc, or the app has two copies of Yjs: use import, not require, and see "npm ls yjs"',
      )
    }

    this.#stream = stream
    this.#doc = doc
    this.#copy = doc.store.clients.size > 0 ? new Y.Doc() : undefined
    doc.on('update', this.#onUpdate)
    doc.on('destroy', this.destroy)

    const handler: Handler = {
      apply: (items) => this.#receive((target) => applyAll(target, items)),
      load: (snapshot) => this.#receive((target) => Y.applyUpdateV2(target, snapshot)),
      save: () => (this.#held ? undefined : Y.encodeStateAsUpdateV2(doc)),
      merge: Y.mergeUpdates,
      missing: (snapshot, items) => difference(doc, replay(snapshot, items)),
      upgrade: (_epoch, update) => update, // later updates depend on this one, whatever the document's schema
    }
    this.synced = stream.sync(handler, this.#lifetime.signal)

    const { error } = stream.status
    this.loaded = hasCode(error, 'handler', 'newer_epoch') ? Promise.reject(error) : Promise.resolve()
    this.loaded.catch(() => {}) // the app may use the status instead

    const earlier = this.#copy ? difference(doc, this.#copy) : []
    this.#copy = undefined
    for (const update of earlier) {
      this.#onUpdate(update, undefined)
    }

    const subdocs = new SubdocWatcher(stream, doc)
    this.#lifetime.signal.addEventListener('abort', () => subdocs.stop())
  }

  /** Stops syncing, as destroying the document does. The stream keeps its queue and stays open. */
  readonly destroy = (): void => {
    this.#doc.off('update', this.#onUpdate)
    this.#doc.off('destroy', this.destroy)
    this.#lifetime.abort()
  }

  readonly #onUpdate = (update: Uint8Array, origin: unknown): void => {
    if (this.#held && deletesFrom(update, this.#held)) {
      this.#pushSince(this.#held.before)
      return
    }
    if (origin === this) {
      return
    }

    if (this.#held) {
      this.#push(this.#held.update) // the stream refuses it again, and so reports this edit as unsaved
    } else if (update.length > MAX_ITEM) {
      this.#pushSince(hold(this.#doc, update).before)
    } else {
      this.#push(update)
    }
  }

  /** Pushes the changes after a state vector without their deleted content, or holds them. It copies the whole document. */
  #pushSince(before: Uint8Array): void {
    const update = Y.encodeStateAsUpdate(withoutDeleted(this.#doc), before)
    this.#held = update.length > MAX_ITEM ? hold(this.#doc, update) : undefined
    this.#push(update)
  }

  #push(item: Uint8Array): void {
    // The status shows a failure too, and the stream retries its store.
    this.#stream.push(item).catch(console.error)
  }

  /** Runs change in one remote transaction. An observer that throws does not stop the stream. */
  #receive(change: (target: Y.Doc) => void): void {
    if (this.#copy) {
      change(this.#copy)
    }

    let applied = false
    const apply = (): void => {
      change(this.#doc)
      applied = true
    }

    try {
      Y.transact(this.#doc, apply, this, false)
    } catch (error) {
      if (!applied) {
        throw error
      }
      console.error(error)
    }
  }
}

/** Applies the items that are Yjs updates, and skips the others. */
function applyAll(doc: Y.Doc, items: Iterable<Uint8Array>): void {
  for (const item of items) {
    try {
      Y.decodeUpdate(item) // applyUpdate alone would apply the first half of a truncated update
      Y.applyUpdate(doc, item)
    } catch (error) {
      console.warn(`hearth-client: skipped an item of ${item.length} bytes that is not a Yjs update: ${error}`)
    }
  }
}

function replay(snapshot: Uint8Array | undefined, items: Iterable<Uint8Array>): Y.Doc {
  const doc = new Y.Doc()
  if (snapshot) {
    Y.applyUpdateV2(doc, snapshot)
  }

  doc.transact(() => applyAll(doc, items))
  return doc
}

/** Returns a copy of doc without the deleted content that an UndoManager keeps. */
function withoutDeleted(doc: Y.Doc): Y.Doc {
  return replay(Y.encodeStateAsUpdateV2(doc), [])
}

/** Returns an update with what doc has and other lacks, if there is any. It changes other. */
function difference(doc: Y.Doc, other: Y.Doc): Uint8Array[] {
  const update = Y.encodeStateAsUpdate(doc, Y.encodeStateVector(other))

  // A state vector does not show deletions, so only applying the update tells whether it is needed.
  const before = Y.snapshot(other)
  Y.applyUpdate(other, update)
  const changed = !Y.equalSnapshots(before, Y.snapshot(other))

  return changed || other.store.pendingStructs || other.store.pendingDs ? [update] : []
}

/** Locates an update in the document that contains it. */
function hold(doc: Y.Doc, update: Uint8Array): Held {
  const { from, to } = Y.parseUpdateMeta(update)
  const clocks = Y.decodeStateVector(Y.encodeStateVector(doc))
  return { update, before: Y.encodeStateVector(new Map([...clocks, ...from])), from, to }
}

/** Reports whether update deletes content of a held update. */
function deletesFrom(update: Uint8Array, { from, to }: Held): boolean {
  return [...Y.decodeUpdate(update).ds.clients].some(([client, ranges]) => {
    const start = from.get(client) ?? 0
    const end = to.get(client) ?? 0
    return ranges.some(({ clock, len }) => clock < end && clock + len > start)
  })
}
