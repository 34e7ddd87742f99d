import type { HearthError } from './errors.js'

/** The options of `open`. It needs `stream`, `epoch`, and `passphrase` or `key`. */
export interface Options {
  /** The address of the relay or link. The default is `http://127.0.0.1:2451`. */
  url?: string | undefined
  /**
   * An access key. It is sent only over HTTPS or to this computer. If the store was last used with another key, or with
   * none, `open` needs the relay, which must have the stored stream for this key. If it does not, the stream stays empty
   * and stops with `not_found` or `replaced` until `reset`. With another passphrase than the store's, `open` rejects with that error.
   */
  accessKey?: string | undefined
  /** The name: 1 to 64 characters from `a-z 0-9 - _ .`, starting with a letter or digit. */
  stream: string
  /**
   * Creates a missing stream. Otherwise `open` fails with `not_found`. With a complete `key`, this
   * also works offline: the stream is created or joined once it syncs. `open` then waits 3 seconds for a silent relay.
   * Until it syncs, the stream starts empty, also without its `initial` items.
   *
   * If the relay's stream of that name has another key, the status shows `wrong_passphrase`, and the items stay in the store.
   * To merge them, open the stream with your `key` and its `passphrase`, and use the new `stream.key` from then on.
   */
  create?: boolean | undefined
  /**
   * Used byte for byte, without trimming or Unicode normalization. A changed or wrong passphrase makes `open` download
   * the whole stream, to look for later key entries. Once a new passphrase has opened a store, only that passphrase opens
   * it offline. If a restore undoes the change, new devices need the old passphrase until a Go device has reset the stream.
   */
  passphrase?: string | undefined
  /** A stored `stream.key`, or its first 32 bytes. It is tried first, and skips Argon2id. Many streams can share one key. */
  key?: Uint8Array | undefined
  /** The first items of a new stream. They are written once, together with the key entry, and arrive from the relay. */
  initial?: readonly Uint8Array[] | undefined
  /**
   * The version of the app's item format, from 0 to 2^32 - 1. The stream writes in this epoch, and stops
   * with `newer_epoch` before newer data. An updated tab also stops the old tabs that share its store.
   */
  epoch: number
  /**
   * Converts an item that an earlier version has queued, from the format of its epoch to the current one. It is
   * synchronous, and must always give the same result. That result is sent only after the relay has refused the item for its epoch.
   * If it throws or returns more than 16 MB, sending stops and the queue stays.
   * The status then shows `handler` or `too_large`, and reading goes on. It cannot drop an item, so convert an obsolete
   * item to one that the app ignores. The relay stores each item once, but `apply` can get it in both formats.
   */
  upgrade?: ((epoch: number, item: Uint8Array) => Uint8Array) | undefined
  /**
   * Holds the local copy and the queue, as ciphertext. The default is the IndexedDB database `hearth/STREAM`, and
   * `indexedDBStore(prefix)` separates relays or accounts. In Node, pass `fileStore(dir)`. A copy of that directory works
   * as another device, but both devices may send the items that were queued.
   */
  store?: Store | undefined
}

/**
 * Connects a stream to the app's state, which must be a CRDT: an item or snapshot can arrive
 * twice, and queued items arrive before their place in the stream is known. All functions are
 * synchronous. If one throws, the stream stops with `handler` until it is opened again.
 *
 * The functions also get the epoch of their data, which is never higher than the
 * app's. Their results must be in the app's current format.
 */
export interface Handler {
  /** Merges items into the state. The items that this Stream pushes arrive once they are read back. */
  apply(items: Uint8Array[], epoch: number): void
  /** Merges a result of `save` into the state. Without it, a new device reads the whole stream. With it, also set `missing`. */
  load?(snapshot: Uint8Array, epoch: number): void
  /** Returns the whole state. It must return undefined while a local change is not pushed. It requires `load`. */
  save?(): Uint8Array | undefined
  /** Combines unsent items of the app's current epoch into one. If it throws, they are sent as they are, like the items that a reset resends. */
  merge?(items: Uint8Array[]): Uint8Array
  /**
   * Returns the items, of up to 16 MB each, that the state has and the relay's history lacks.
   * That history is a snapshot, if any, and the items after it. With this function, the stream
   * resets itself after `ahead` and `diverged`. `epochOf` takes that snapshot or one of those items.
   */
  missing?(snapshot: Uint8Array | undefined, items: Iterable<Uint8Array>, epochOf: (data: Uint8Array) => number): Uint8Array[]
  /** The default for `Options.upgrade`. */
  upgrade?(epoch: number, item: Uint8Array): Uint8Array
}

/** The state of a stream's connection and queue. It is not reactive, so in Vue, copy it into a `ref` in a `status` listener. */
export interface Status {
  /** The stream has read to the relay's head, and follows it. If the relay falls silent, this stays true for about a minute. */
  readonly online: boolean
  /** The number of items, of all tabs, that have not been read back from the relay. */
  readonly queued: number
  /**
   * Closing the page now would lose changes, because they wait for the store, `push` has refused them, or `reportUnsaved` says so.
   * Until the stream is closed, the browser then asks the user before it leaves the page.
   */
  readonly unsaved: boolean
  /** The current failure. */
  readonly error: HearthError | undefined
}

/** The options of `Stream.reset`. */
export interface ResetOptions {
  /**
   * Deletes the queue and the local items that the relay lacks, even if they are the only copy. The app's state
   * still contains them, so the stream closes in every tab. Open it again with an empty state.
   */
  discard?: boolean | undefined
}

/** One device's access to a stream. */
export interface Stream {
  /** A value for `Options.key`, in the format of the Go client. Store it as a secret. */
  readonly key: Uint8Array
  readonly status: Status

  /**
   * Applies the local copy and the queue before it returns, and then syncs until `close` or the
   * signal. Only one call can be active. The promise resolves when the relay's head is applied.
   * It stays pending while the stream retries, and rejects if the stream stops or closes first. It may be ignored.
   */
  sync(handler: Handler, signal?: AbortSignal): Promise<void>

  /**
   * Queues an item of up to 16 MB, and resolves once it is in the store. It needs no network.
   * After the error `store`, the item stays in memory and is retried, so do not push it again.
   * After `not_found` or `replaced`, the store may belong to another account. The item then stays in memory until `reset` or `close`.
   */
  push(item: Uint8Array): Promise<void>

  /**
   * Tells the status whether the app has changes that it cannot push. Each call replaces the last. The status shows
   * error while the stream has no failure of its own, and syncing goes on. The Yjs provider calls it for subdocuments.
   */
  reportUnsaved(unsaved: boolean, error?: HearthError): void

  /**
   * Resolves once the relay has the stream, its queue and a snapshot that is due. It requires `sync`. It rejects
   * if the stream stops, the relay refuses a write, or the last `push` refused its item.
   */
  flush(): Promise<void>

  /** Reconnects now, also after an error that stopped the stream. The browser's `online` and `offline` events reconnect too. */
  retry(): void

  /**
   * Starts over after `not_found`, `replaced`, `ahead` or `diverged`. It recreates a missing stream
   * with the same key; a stream with another key must match the passphrase. One transaction replaces
   * the local copy with the relay's history, and the queue with the result of `Handler.missing`.
   * Without that function, it puts the local items that the relay lacks in front of the queue, and rejects
   * with `handler` if only a snapshot has some of them. Equal items count separately.
   * If it fails, the store is unchanged. It requires `sync`.
   *
   * A reset also takes over a store that was last used with another access key. It shows and uploads the
   * items of that store, so call it only after the user has confirmed that they are theirs.
   *
   * Resent items follow whatever was written since the restore. A reset skips the items that another device's
   * reset has sent, but an item can be stored twice:
   *
   * - Two devices reset at once, and the second reads the relay before the first has sent its items.
   * - A Go or Rust app, a handler with `missing`, or a client before 0.7 has sent the lost item again.
   * - The relay lost the item before its writer had read it back, and another device resends it before the writer retries.
   * - The restore falls between the client's check of its cursor and its write. The reset repeats that write after the lost items.
   */
  reset(options?: ResetOptions): Promise<void>

  /** Calls listener after each change of the status, and returns a function that removes it. */
  on(event: 'status', listener: (status: Status) => void): () => void

  /** Stops syncing, and resolves once earlier pushes are stored. The queue stays in the store. */
  close(): Promise<void>
}

/** Opens the journal of a stream. */
export type Store = (stream: string) => Journal

/** A list of opaque records with increasing numbers, which tabs or processes share. */
export interface Journal {
  /** Identifies the journal among the tabs. */
  readonly name: string
  /** Returns the records after a number, or all if that record is gone. `last` is 0 in an empty journal. */
  read(after: number): Promise<{ records: Uint8Array[]; last: number }>
  /**
   * Adds a record atomically and returns its number, or returns undefined if `after` is not the last
   * number. A `replace` also deletes the earlier records. A `cache` record may be lost in a power failure.
   */
  write(after: number, record: Uint8Array, mode: 'append' | 'cache' | 'replace'): Promise<number | undefined>
  close(): void
}
