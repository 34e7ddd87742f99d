// A browser opens only six connections to a relay, so all streams of a page share one long poll.
// Tabs do not share it: six tabs without sockets use all of the browser's HTTP/1.1 connections, and edits then wait.

import { type Cursor, formatCursor } from './chain.js'
import { hasCode } from './errors.js'
import { Notifier, sleep } from './notifier.js'
import type { Remote } from './remote.js'

const POLL_SECONDS = 25
/** The length of a poll while other streams wait for their turn. */
const TURN_SECONDS = 1
/** With the longest names, this many streams fit the 8 KiB that proxies commonly allow for a URL. */
const MAX_STREAMS = 40
/** The milliseconds that the next poll waits for more streams. Adding a stream to a running poll costs its connection. */
const GATHER_TIME = 100

interface Watch {
  remote: Remote
  cursor: string
  /** The time after which the stream reads even without a change, because a poll does not compare links. */
  expires: number
  resolve(): void
  reject(error: unknown): void
}

/** The running pollers, by the relay's address. */
const pollers = new Map<string, Poller>()

/** Waits until a stream may differ from a cursor. */
export async function waitForChange(remote: Remote, cursor: Cursor, signal: AbortSignal): Promise<void> {
  if (typeof location === 'undefined') {
    await remote.poll(new Map([[remote.stream, formatCursor(cursor)]]), POLL_SECONDS, signal) // Node has no such limit
    return
  }

  signal.throwIfAborted()
  const poller = pollers.get(remote.base) ?? new Poller()
  const changed = poller.watch(remote, formatCursor(cursor), signal)
  if (!pollers.has(remote.base)) {
    pollers.set(remote.base, poller)
    void poller.run(() => pollers.delete(remote.base))
  }
  await changed
}

/** Sends one poll at a time. Streams that do not fit into one request take turns. */
class Poller {
  /** The watches in the order of their turns. */
  readonly #watches = new Set<Watch>()
  readonly #added = new Notifier()
  #request = new AbortController()
  #takesTurns = false

  watch(remote: Remote, cursor: string, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const abort = (): void => watch.reject(signal.reason)
      const end = (settle: () => void): void => {
        signal.removeEventListener('abort', abort)
        this.#remove(watch)
        settle()
      }

      const expires = performance.now() + POLL_SECONDS * 1000
      const watch: Watch = { remote, cursor, expires, resolve: () => end(resolve), reject: (error) => end(() => reject(error)) }
      signal.addEventListener('abort', abort)
      this.#add(watch)
    })
  }

  /** Polls until no watch is left, and then calls onIdle. */
  async run(onIdle: () => void): Promise<void> {
    while (this.#watches.size > 0) {
      const count = this.#watches.size
      await this.#poll()

      // The streams that woke return after their read. After an interruption, more streams are likely to follow.
      const complete = (): boolean => this.#watches.size === count
      await this.#added.until(complete, new AbortController().signal, GATHER_TIME)
    }
    onIdle()
  }

  #add(watch: Watch): void {
    this.#watches.add(watch)
    this.#added.notify()
    if (!this.#takesTurns) {
      this.#request.abort()
    }
  }

  #remove(watch: Watch): void {
    this.#watches.delete(watch)
    if (this.#watches.size === 0) {
      this.#request.abort()
    }
  }

  async #poll(): Promise<void> {
    const [first] = this.#watches
    if (!first) {
      return
    }

    const { remote } = first
    const { group, cursors } = this.#nextTurn(remote.accessKey)
    this.#takesTurns = group.length < this.#watches.size
    this.#request = new AbortController()

    const seconds = this.#takesTurns ? TURN_SECONDS : POLL_SECONDS
    const started = performance.now()

    try {
      const changed = await remote.poll(cursors, seconds, this.#request.signal)
      for (const watch of group) {
        if (changed.includes(watch.remote.stream) || performance.now() >= watch.expires) {
          watch.resolve()
        }
      }

      // A relay that is stopping responds at once, without a change.
      if (group.every((watch) => this.#watches.has(watch))) {
        await sleep(started + TURN_SECONDS * 1000 - performance.now(), this.#request.signal)
      }
    } catch (error) {
      if (!this.#request.signal.aborted) {
        this.#fail(group, error)
      }
    }
  }

  /** Returns the first watches that fit into one request, and moves them to the end. A request names a stream only once. */
  #nextTurn(accessKey: string): { group: Watch[]; cursors: Map<string, string> } {
    const group: Watch[] = []
    const cursors = new Map<string, string>()

    for (const watch of [...this.#watches]) {
      const { remote, cursor } = watch
      const fits = cursors.has(remote.stream) ? cursors.get(remote.stream) === cursor : cursors.size < MAX_STREAMS
      if (fits && remote.accessKey === accessKey) {
        group.push(watch)
        cursors.set(remote.stream, cursor)
        this.#watches.delete(watch)
        this.#watches.add(watch)
      }
    }
    return { group, cursors }
  }

  /** A refusal may concern only one stream of the group, so each stream finds out with its own read. */
  #fail(group: Watch[], error: unknown): void {
    for (const watch of group) {
      if (hasCode(error, 'unavailable')) {
        watch.reject(error)
      } else {
        watch.resolve()
      }
    }
  }
}
