import { concat, hex, isBytes } from './bytes.js'
import { draftTemplate, isDraft, joinDraft } from './draft.js'
import { HearthError, hasCode, wrap } from './errors.js'
import { Notifier } from './notifier.js'
import { MAX_ITEM, storePending } from './queue.js'
import type { Remote } from './remote.js'
import type { Replica } from './replica.js'
import { reset } from './reset.js'
import { Session } from './session.js'
import type { Handler, ResetOptions, Status, Stream } from './types.js'
import { Refusal } from './wire.js'

// These delays are in milliseconds.
const STORE_RETRY = 1000
const MIN_BACKOFF = 250
const MAX_BACKOFF = 15_000

/** Returns the reason why an item cannot be pushed, if there is one. */
export function itemError(item: Uint8Array): HearthError | undefined {
  if (!isBytes(item)) {
    return new HearthError('invalid', 'an item must be a Uint8Array')
  }
  return item.length > MAX_ITEM ? new HearthError('too_large', `not saved: ${item.length} bytes exceed the limit of 16 MB`) : undefined
}

/** Runs one session after another, and reports their status. */
export class OpenStream implements Stream {
  status: Status = { online: false, queued: 0, unsaved: false, error: undefined }

  readonly #remote: Remote
  readonly #replica: Replica
  readonly #initial: readonly Uint8Array[]
  readonly #changed = new Notifier()
  readonly #listeners = new Set<(status: Status) => void>()
  readonly #lifetime = new AbortController()
  /** Ends the call of sync. */
  #syncing: AbortController | undefined
  /** Ends the current session, or the wait for the next. */
  #attempt = new AbortController()
  #session: Session | undefined
  #history: string
  #discards: number
  #online = false
  #failures = 0
  #errors: { session?: HearthError; write?: HearthError; item?: HearthError; store?: HearthError; discard?: HearthError } = {}
  /** The arguments of the last `reportUnsaved`. */
  #reported: { unsaved: boolean; error?: HearthError | undefined } = { unsaved: false }
  #storeTimer: ReturnType<typeof setTimeout> | undefined
  #closing: Promise<void> | undefined

  constructor(remote: Remote, replica: Replica, initial: readonly Uint8Array[]) {
    this.#remote = remote
    this.#replica = replica
    this.#initial = initial
    this.#history = this.#historyID()
    this.#discards = replica.state.discards ?? 0
    this.#errors.session = replica.refusal

    replica.onChange = () => this.#onChange()

    // A relay on this computer stays reachable offline, so only a new attempt tells the status.
    for (const event of ['online', 'offline']) {
      globalThis.addEventListener?.(event, () => this.retry(), { signal: this.#lifetime.signal })
    }
    globalThis.addEventListener?.('beforeunload', this.#onBeforeUnload)
    this.#publish()
  }

  get key(): Uint8Array {
    return concat(this.#replica.key.secret, this.#replica.state.keyEntry)
  }

  sync(handler: Handler, signal?: AbortSignal): Promise<void> {
    this.#lifetime.signal.throwIfAborted()
    signal?.throwIfAborted()
    if (this.#syncing) {
      throw new HearthError('invalid', 'the stream is syncing already')
    }

    const syncing = new AbortController()
    this.#syncing = syncing
    signal?.addEventListener('abort', () => this.#stop(), { signal: syncing.signal })

    this.#replica.attach(handler)
    this.#errors.session = this.#replica.refusal ?? this.#replica.failure
    this.#publish()
    void this.#run(syncing.signal)

    const synced = this.#waitFor(() => this.#online)
    synced.catch(() => {}) // the status has the error too
    return synced
  }

  async push(item: Uint8Array): Promise<void> {
    this.#lifetime.signal.throwIfAborted()

    const invalid = itemError(item)
    this.#errors.item = invalid
    if (invalid) {
      this.#publish()
      throw invalid
    }

    this.#replica.pending.push({ epoch: this.#replica.epoch, data: new Uint8Array(item) })
    this.#publish()
    await this.#store()
  }

  reportUnsaved(unsaved: boolean, error?: HearthError): void {
    this.#reported = { unsaved, error }
    this.#publish()
  }

  async flush(): Promise<void> {
    const isSent = (): boolean => this.status.queued === 0 && !isDraft(this.#replica.state) && !this.#replica.refusal
    await this.#waitFor(() => isSent() || this.#errors.write !== undefined)

    const failure = this.#errors.write ?? this.#errors.item
    if (failure) {
      throw failure
    }

    // Otherwise a program that pushes or closes right after each flush would never upload a snapshot.
    await this.#session?.snapshotIfDue().catch(() => {}) // the session reports a failure
  }

  retry(): void {
    this.#errors.session = undefined
    this.#errors.write = undefined
    this.#online = false
    this.#attempt.abort()
    this.#publish()
  }

  async reset(options?: ResetOptions): Promise<void> {
    const signal = this.#syncSignal()
    const { state, epoch } = this.#replica
    const template = isDraft(state) ? draftTemplate(this.#replica) : { keyEntry: state.keyEntry, initial: this.#initial, epoch }
    await reset(this.#remote, this.#replica, { template, discard: options?.discard === true }, signal)
  }

  on(_event: 'status', listener: (status: Status) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): Promise<void> {
    this.#lifetime.abort(new HearthError('closed', 'the stream is closed'))
    this.#stop()

    if (this.#replica.refusal) {
      this.#replica.pending.length = 0 // push has refused them, and the store must not take them
    }

    this.#closing ??= storePending(this.#replica).finally(() => {
      globalThis.removeEventListener?.('beforeunload', this.#onBeforeUnload) // not earlier, because the last items were still unsaved
      this.#replica.close()
    })
    return this.#closing
  }

  /** Makes the browser ask before it leaves the page, because it would not wait for the store. */
  readonly #onBeforeUnload = (event: BeforeUnloadEvent): void => {
    if (this.status.unsaved) {
      event.preventDefault()
      event.returnValue = true // for Chromium before 119
    }
  }

  #stop(): void {
    this.#syncing?.abort(new HearthError('closed', 'the stream has stopped syncing'))
    this.#syncing = undefined
    this.#replica.handler = undefined
    this.retry()
  }

  async #run(syncing: AbortSignal): Promise<void> {
    while (!syncing.aborted) {
      const attempt = new AbortController()
      const session = new AbortController()
      this.#attempt = attempt
      attempt.signal.addEventListener('abort', () => session.abort())

      const failure = await this.#connect(session.signal).catch((error: unknown) => wrap(error, 'unavailable', 'the sync failed'))
      session.abort()
      if (!attempt.signal.aborted) {
        await this.#pause(failure, attempt.signal).catch(() => {})
      }
    }
  }

  /** Runs a session until it fails. */
  async #connect(signal: AbortSignal): Promise<never> {
    const replica = this.#replica
    const onWrite = (refusal: HearthError | undefined): void => {
      this.#errors.write = refusal
      this.#failures = 0
      this.#publish()
    }

    await replica.refresh()
    if (replica.refusal) {
      throw replica.refusal
    }

    this.#checkHandler()
    if (isDraft(replica.state)) {
      await joinDraft(this.#remote, replica, signal)
    }

    const session = new Session({ remote: this.#remote, replica, changed: this.#changed, onWrite }, signal)
    this.#session = session

    try {
      await session.start()
      if (!replica.state.access) {
        await replica.claim() // a store of release 0.12 was opened without the relay
      }

      this.#checkHandler()
      signal.throwIfAborted()

      this.#online = true
      this.#errors.session = undefined
      this.#publish()

      const watch = this.#changed.until(() => replica.failure !== undefined, signal).then(() => Promise.reject(replica.failure))
      return await Promise.race([session.follow(), session.send(), session.compact(), watch])
    } catch (error) {
      if (hasCode(error, 'ahead', 'diverged') && replica.handler?.missing && !signal.aborted) {
        this.#online = false
        this.#publish()
        await reset(this.#remote, replica, {}, signal)
      }
      throw error
    }
  }

  /** Reports the failure of a session, and waits for the backoff or, if that cannot help, for `retry`. */
  async #pause(failure: HearthError, signal: AbortSignal): Promise<void> {
    // Failing writes must back off even though each session connects.
    const wasHealthy = this.#online && this.status.queued === 0
    this.#failures = wasHealthy ? 0 : this.#failures + 1
    this.#online = false
    this.#errors.session = failure
    this.#publish()

    const backoff = Math.min(MIN_BACKOFF * 2 ** this.#failures, MAX_BACKOFF) * (0.5 + Math.random() / 2)
    const delay = Math.max(backoff, failure instanceof Refusal ? failure.delay : 0)

    // Another tab can stop the handler meanwhile, which the next attempt reports.
    const known = this.#replica.failure
    await this.#changed.until(() => this.#replica.failure !== known, signal, isFinal(failure) ? undefined : delay)
  }

  /** Stores the pending items. After a failure, it tries again until the stream closes. */
  async #store(): Promise<void> {
    try {
      await storePending(this.#replica)
      this.#errors.store = undefined
    } catch (error) {
      this.#errors.store = wrap(error, 'store', 'cannot queue the item')

      clearTimeout(this.#storeTimer)
      this.#storeTimer = setTimeout(() => this.#storeLater(), STORE_RETRY)
      throw this.#errors.store
    } finally {
      this.#publish()
    }
  }

  #storeLater(): void {
    if (!this.#closing) {
      this.#store().catch(() => {}) // the status has the error
    }
  }

  #onChange(): void {
    const { discards = 0 } = this.#replica.state
    if (discards > this.#discards) {
      this.#closeAfterDiscard()
    }
    this.#discards = discards

    const history = this.#historyID()
    if (history !== this.#history) {
      this.#history = history
      this.retry()
      this.#storeLater()
    }

    if (this.#replica.state.queue.length === 0) {
      this.#errors.write = undefined
    }
    this.#publish()
  }

  /** Further edits would depend on the discarded items in the app's state, so no device could apply them. */
  #closeAfterDiscard(): void {
    const reason = new HearthError('closed', 'a reset has discarded the local items; open the stream again with an empty state')
    this.#errors = { discard: reason }
    this.#replica.pending.length = 0

    this.#lifetime.abort(reason)
    this.close().catch(() => {}) // nothing is left to store
  }

  /** Changes when any tab resets the stream or refills an evicted store. */
  #historyID(): string {
    const { device, generation } = this.#replica.state
    return `${hex(device)}.${generation}`
  }

  #publish(): void {
    const stored = this.#replica.refusal ? 0 : this.#replica.state.queue.length
    const queued = stored + this.#replica.pending.length
    const unsaved = this.#replica.pending.length > 0 || this.#errors.item !== undefined || this.#reported.unsaved
    const failure = this.#errors.discard ?? this.#errors.item ?? this.#errors.store ?? this.#errors.session ?? this.#errors.write
    const error = failure ?? this.#reported.error

    const { status } = this
    const unchanged = status.online === this.#online && status.queued === queued && status.unsaved === unsaved && status.error === error
    if (!unchanged) {
      const next = { online: this.#online, queued, unsaved, error }
      this.status = next

      // A listener that throws must not break a transaction.
      for (const listener of this.#listeners) {
        queueMicrotask(() => this.#listeners.has(listener) && listener(next))
      }
    }
    this.#changed.notify()
  }

  /** Waits for a condition, and rejects if the stream stops first. */
  async #waitFor(condition: () => boolean): Promise<void> {
    let failure: HearthError | undefined
    await this.#changed.until(() => {
      const { session } = this.#errors
      failure = session && isFinal(session) ? session : undefined
      return failure !== undefined || condition()
    }, this.#syncSignal())

    if (failure) {
      throw failure
    }
  }

  #syncSignal(): AbortSignal {
    this.#lifetime.signal.throwIfAborted()
    if (!this.#syncing) {
      throw new HearthError('invalid', 'call sync first')
    }
    return this.#syncing.signal
  }

  #checkHandler(): void {
    if (this.#replica.failure) {
      throw this.#replica.failure
    }
  }
}

function isFinal(error: HearthError): boolean {
  return !hasCode(error, 'unavailable', 'store', 'quota')
}
