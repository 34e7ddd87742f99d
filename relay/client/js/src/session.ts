import { equal } from './bytes.js'
import { type Cursor, formatCursor, type LinkedEntry } from './chain.js'
import { type Instant, now, since } from './clock.js'
import { checkEpoch } from './epoch.js'
import { HearthError, hasCode, wrap } from './errors.js'
import { skipToSnapshot } from './history.js'
import { type Notifier, sleep } from './notifier.js'
import { waitForChange } from './poller.js'
import { adaptBatch, dropCoveredBatch, fixBatch } from './queue.js'
import type { Remote } from './remote.js'
import type { Replica } from './replica.js'
import { MAX_BLOB, SNAPSHOT_INTERVAL, sealSnapshot, snapshotEpoch } from './snapshot.js'
import { followSocket } from './socket.js'
import { bytesOf, type Change, type State, sealedEpoch } from './state.js'

/** The pause in milliseconds before a step that made no progress is repeated. */
const PAUSE = 1000
const QUOTA_PAUSE = 30_000
/** For this many milliseconds after a check of the cursor, a batch needs no new check. That covers a burst of writes. */
const MAX_CURSOR_AGE = 100
/** `Handler.missing` recovers in any order, so its limit also covers the pauses in typing. */
const MAX_CURSOR_AGE_WITH_MISSING = 2000

/** What a session needs of its stream. */
export interface Context {
  remote: Remote
  replica: Replica
  /** Notified after each change of the replica. */
  changed: Notifier
  /** Reports that the relay refuses writes, or with undefined that it has taken one. */
  onWrite(refusal: HearthError | undefined): void
}

/** One connection to the relay. Its tasks run until they fail or the signal aborts. */
export class Session {
  readonly #context: Context
  readonly #remote: Remote
  readonly #replica: Replica
  readonly #signal: AbortSignal
  /** The position up to which a snapshot was considered. */
  #considered: number
  /** Whether this tab wrote an entry at which a snapshot is due. */
  #uploads = false
  /** The start of the last request that proved the cursor valid. Its response may have waited through a sleep. */
  #checked: Instant | undefined
  #sending: Promise<unknown> = Promise.resolve()
  #snapshotting = Promise.resolve()

  constructor(context: Context, signal: AbortSignal) {
    this.#context = context
    this.#remote = context.remote
    this.#replica = context.replica
    this.#signal = signal

    const { cursor, entries } = context.replica.state
    this.#considered = cursor.position - entries.length
  }

  /** Reads to the relay's head. A new device starts at a snapshot. */
  async start(): Promise<void> {
    const { state, key, handler, epoch } = this.#replica
    if (state.cursor.position === 1 && handler?.load) {
      const page = await this.#remote.read(state.cursor, this.#signal, 1)
      const joined = { key, history: state, head: page.head }
      const history = await skipToSnapshot(this.#remote, joined, epoch, this.#signal).catch(async (error: unknown) => {
        if (hasCode(error, 'newer_epoch')) {
          await this.#reportStuck(page.epoch)
        }
        throw error
      })

      await this.#replica.update((current) => {
        if (!history.snapshot || current.cursor !== state.cursor) {
          return undefined
        }

        this.#replica.deliverHistory(history)
        return { type: 'base', state: { ...current, ...history } }
      })
      this.#considered = history.cursor.position
    }

    await this.#pull()
  }

  /**
   * Receives new entries, on the live socket if possible. After a silent socket it reads over HTTP, where the timeout
   * restarts with each chunk, so a large entry cannot time out forever.
   */
  async follow(): Promise<never> {
    const receive = (after: Cursor, entries: LinkedEntry[]): Promise<void> => this.#receive(after, entries)

    for (;;) {
      const started = performance.now()
      const { cursor } = this.#replica.state
      const accepted = await followSocket(this.#remote, cursor, receive, this.#signal)

      // A relay without the socket is asked for it again only now and then.
      do {
        const before = this.#replica.state.cursor
        const asked = performance.now()
        if (!accepted) {
          await waitForChange(this.#remote, before, this.#signal)
        }

        await this.#pull()
        if (this.#replica.state.cursor === before) {
          await sleep((accepted ? started : asked) + PAUSE - performance.now(), this.#signal)
        }
      } while (!accepted && performance.now() - started < 60 * PAUSE)
    }
  }

  /**
   * Sends the queue. If the relay refuses only writes, or an item cannot be upgraded, reading goes on, so that a full
   * space or a read key does not hide the edits of other devices.
   */
  async send(): Promise<never> {
    for (;;) {
      await this.#until(() => this.#replica.state.queue.length > 0)

      // The relay accepts a batch even if a restore has lost the items before it. Only a read is refused.
      if (this.#replica.state.fixed > 0 && this.#isCursorStale()) {
        await this.#pull()
      }

      try {
        await this.#sendBatch()
      } catch (error) {
        if (!(error instanceof HearthError && hasCode(error, 'quota', 'forbidden', 'too_large', 'handler', 'newer_epoch'))) {
          throw error
        }
        this.#context.onWrite(error)
        await this.#until(() => this.#replica.state.queue.length === 0, error.code === 'quota' ? QUOTA_PAUSE : undefined)
      }
    }
  }

  /** Takes each snapshot when it is due. */
  async compact(): Promise<never> {
    for (;;) {
      await this.#until(() => this.#isDue())
      await this.snapshotIfDue()
    }
  }

  /** Resolves once a snapshot that is due or under way is finished. */
  snapshotIfDue(): Promise<void> {
    this.#snapshotting = this.#snapshotting.then(() => (this.#isDue() ? this.#snapshot() : undefined))
    return this.#snapshotting
  }

  /** Replaces the local entries with a snapshot. The writer of the due entry also uploads it. */
  async #snapshot(): Promise<void> {
    const replica = this.#replica
    await this.#sending

    let snapshot: Uint8Array | undefined
    let upload = false
    await replica.update((state) => {
      if (!this.#isIdle()) {
        snapshot = undefined
        return undefined
      }

      upload ||= this.#uploads
      this.#uploads = false
      this.#considered = state.cursor.position
      snapshot = this.#save(state) ?? (upload && state.entries.length === 0 ? state.snapshot : undefined)
      return snapshot && { type: 'base', state: { ...state, snapshot, entries: [] } }
    })

    if (upload && snapshot && snapshot.length <= MAX_BLOB) {
      // Without the snapshot, new devices read the log.
      await this.#remote.putBlob(replica.state.cursor.identity, snapshot, this.#signal).catch(() => {})
    }
  }

  #isDue(): boolean {
    return this.#isIdle() && crossesInterval(this.#considered, this.#replica.state.cursor.position)
  }

  /** An unsent edit in a snapshot would stall the devices that lack it. */
  #isIdle(): boolean {
    const { state, pending, failure } = this.#replica
    return state.queue.length === 0 && pending.length === 0 && !failure && !this.#signal.aborted
  }

  /** Returns a new snapshot if the entries since the last one outweigh it. */
  #save({ entries, snapshot, cursor }: State): Uint8Array | undefined {
    const { handler, key, epoch } = this.#replica
    const weight = entries.reduce((size, { data }) => size + data.length, 0)
    if (!handler?.load || weight <= (snapshot?.length ?? 0)) {
      return undefined
    }

    // Until the stream has reached the app's epoch, a snapshot would lock out older versions too early.
    if (epoch > (entries.at(-1)?.epoch ?? epoch)) {
      return undefined
    }

    try {
      const saved = handler.save?.()
      return saved && sealSnapshot(key, cursor, saved, epoch)
    } catch (error) {
      throw wrap(error, 'handler', 'the app cannot save its state')
    }
  }

  #isCursorStale(): boolean {
    const limit = this.#replica.handler?.missing ? MAX_CURSOR_AGE_WITH_MISSING : MAX_CURSOR_AGE
    return !this.#checked || since(this.#checked) > limit
  }

  async #sendBatch(): Promise<void> {
    if (this.#replica.state.fixed === 0) {
      return fixBatch(this.#replica)
    }

    const started = now()
    const sent = this.#replica.state
    const batch = sent.queue.slice(0, sent.fixed)
    const append = this.#remote.append(sent.cursor.identity, sealedEpoch(sent, batch[0]), batch.map(bytesOf), this.#signal)
    const confirm = append.then((last) => {
      this.#uploads ||= crossesInterval(last - sent.fixed, last)
      this.#context.onWrite(undefined)
    })
    this.#sending = confirm.catch(() => {})

    try {
      await confirm
    } catch (error) {
      return adaptBatch(this.#replica, sent, error)
    }

    const readBack = await this.#until(() => this.#replica.state.queue[0] !== sent.queue[0], PAUSE)
    if (readBack) {
      this.#checked = started
    } else {
      await this.#pull() // the socket may be dead
      await dropCoveredBatch(this.#replica, sent, await append)
    }
  }

  async #pull(): Promise<void> {
    for (;;) {
      const started = now()
      const after = this.#replica.state.cursor
      const page = await this.#remote.read(after, this.#signal)
      this.#checked = started

      await this.#receive(after, page.entries)
      if (page.end.position === page.head) {
        return checkEpoch(page.epoch, this.#replica.epoch) // a stream can start in a newer epoch
      }
    }
  }

  /** Takes the verified entries after a cursor, and throws before an entry that is too new for the app. */
  async #receive(after: Cursor, entries: LinkedEntry[]): Promise<void> {
    const newer = entries.find(({ epoch }) => epoch > this.#replica.epoch)
    const before = lastEpoch(this.#replica.state)
    await this.#store(after, newer ? entries.slice(0, entries.indexOf(newer)) : entries)

    if (newer) {
      await this.#reportStuck(newer.epoch)
    } else if (lastEpoch(this.#replica.state) > before) {
      await this.#reportProgress()
    }
    checkEpoch(newer?.epoch ?? 0, this.#replica.epoch)
  }

  /** Tells the relay that the app has stopped before an epoch, because the relay knows only what it has served. It ignores a failure. */
  async #reportStuck(epoch: number): Promise<void> {
    await this.#remote.reportStuck(this.#replica.state.cursor, epoch, this.#signal).catch(() => {})
  }

  /** Shows the relay that the app has passed into a newer epoch. It ignores a failure. */
  async #reportProgress(): Promise<void> {
    const cursors = new Map([[this.#remote.stream, formatCursor(this.#replica.state.cursor)]])
    await this.#remote.poll(cursors, 0, this.#signal).catch(() => {})
  }

  /** Applies and stores the entries after a cursor, without those that another tab or task has stored. */
  #store(after: Cursor, entries: LinkedEntry[]): Promise<void> {
    return this.#replica.update(({ cursor }): Change | undefined => {
      this.#signal.throwIfAborted()

      const known = cursor.position - after.position
      const last = entries.at(-1)
      if (!last || known >= entries.length) {
        return undefined
      }

      const previous = known === 0 ? after : entries[known - 1]
      if (!previous || !equal(previous.link, cursor.link)) {
        throw new HearthError('unavailable', 'the local copy changed during a read')
      }

      const fresh = entries.slice(known).map(({ epoch, data }) => ({ epoch, data }))
      this.#replica.deliver(fresh)
      return { type: 'read', entries: fresh, cursor: { position: last.position, identity: after.identity, link: last.link } }
    })
  }

  #until(condition: () => boolean, timeout?: number): Promise<boolean> {
    return this.#context.changed.until(condition, this.#signal, timeout)
  }
}

/** Returns the epoch of the entry at the cursor. */
function lastEpoch({ entries, snapshot }: State): number {
  return entries.at(-1)?.epoch ?? snapshotEpoch(snapshot) ?? 0
}

function crossesInterval(from: number, to: number): boolean {
  return Math.floor(to / SNAPSHOT_INTERVAL) > Math.floor(from / SNAPSHOT_INTERVAL)
}
