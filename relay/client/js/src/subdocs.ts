// A subdocument's edits are no part of its parent's updates, so they are saved only by a provider of its own.

import type * as Y from 'yjs'
import { HearthError } from './errors.js'
import type { Stream } from './types.js'

/** The milliseconds that an app gets to connect an edited subdocument. `open` alone can wait 3 seconds for a silent relay. */
const GRACE = 5000

/** The number of providers of each document that has ever had one. */
const providerCounts = new WeakMap<Y.Doc, number>()
/** The watchers of each subdocument's parent. */
const parentWatchers = new WeakMap<Y.Doc, Set<SubdocWatcher>>()

/** Reports the edited subdocuments of a connected document that have no provider, in the status of the document's stream. */
export class SubdocWatcher {
  readonly #stream: Stream
  readonly #doc: Y.Doc
  readonly #watched = new Set<Y.Doc>()
  /** The edited subdocuments without a provider, each with the timer of its grace period. */
  readonly #unsaved = new Map<Y.Doc, ReturnType<typeof setTimeout>>()
  /** The errors of the unsaved subdocuments whose grace period has ended. */
  readonly #errors = new Map<Y.Doc, HearthError>()

  /** Counts doc as connected until `stop`. Its provider must have pushed its content. */
  constructor(stream: Stream, doc: Y.Doc) {
    this.#stream = stream
    this.#doc = doc

    countProvider(doc, 1)
    for (const watcher of parentWatchers.get(doc) ?? []) {
      watcher.#clear(doc)
    }

    doc.on('subdocs', this.#onSubdocs)
    for (const subdoc of doc.getSubdocs()) {
      this.#watch(subdoc)
    }
  }

  /** Stops watching, and withdraws the reports. Call it once. */
  stop(): void {
    countProvider(this.#doc, -1)

    this.#doc.off('subdocs', this.#onSubdocs)
    for (const subdoc of this.#watched) {
      this.#unwatch(subdoc)
    }
  }

  readonly #onSubdocs = ({ added, removed }: { added: Set<Y.Doc>; removed: Set<Y.Doc> }): void => {
    for (const subdoc of added) {
      this.#watch(subdoc)
    }
    for (const subdoc of removed) {
      this.#unwatch(subdoc)
    }
  }

  #watch(subdoc: Y.Doc): void {
    const watchers = parentWatchers.get(subdoc) ?? new Set()
    watchers.add(this)
    parentWatchers.set(subdoc, watchers)

    this.#watched.add(subdoc)
    subdoc.on('update', this.#onUpdate)

    const hasContent = subdoc.store.clients.size > 0
    if (hasContent && !providerCounts.has(subdoc)) {
      this.#markUnsaved(subdoc)
    }
  }

  #unwatch(subdoc: Y.Doc): void {
    parentWatchers.get(subdoc)?.delete(this)
    this.#watched.delete(subdoc)
    subdoc.off('update', this.#onUpdate)
    this.#clear(subdoc)
  }

  readonly #onUpdate = (_update: Uint8Array, _origin: unknown, subdoc: Y.Doc): void => {
    if (!providerCounts.get(subdoc)) {
      this.#markUnsaved(subdoc)
    }
  }

  #markUnsaved(subdoc: Y.Doc): void {
    if (this.#unsaved.has(subdoc)) {
      return
    }

    const timer = setTimeout(() => {
      const message = `not saved: the subdocument ${subdoc.guid} has edits, but no provider; open a stream for it`
      this.#errors.set(subdoc, new HearthError('subdocument', message))
      this.#report()
    }, GRACE)

    this.#unsaved.set(subdoc, timer)
    this.#report()
  }

  #clear(subdoc: Y.Doc): void {
    clearTimeout(this.#unsaved.get(subdoc))
    this.#unsaved.delete(subdoc)
    this.#errors.delete(subdoc)
    this.#report()
  }

  #report(): void {
    const [oldest] = this.#errors.values()
    this.#stream.reportUnsaved(this.#unsaved.size > 0, oldest)
  }
}

function countProvider(doc: Y.Doc, change: number): void {
  providerCounts.set(doc, (providerCounts.get(doc) ?? 0) + change)
}
