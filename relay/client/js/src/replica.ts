import { hasAccess, isSameStream, takenOver } from './account.js'
import { equal, random } from './bytes.js'
import type { Entry } from './chain.js'
import { checkEpoch, type Item, type Version } from './epoch.js'
import { HearthError, wrap } from './errors.js'
import { openItems } from './history.js'
import { isItemID, itemID } from './itemid.js'
import { resolveKey, type Secrets } from './keyentry.js'
import { DEVICE_SIZE, type Key } from './seal.js'
import { openSnapshot, snapshotEpoch } from './snapshot.js'
import { bytesOf, type Change, decodeChange, encodeChange, type Queued, reduce, type State, sealedEpoch } from './state.js'
import type { Handler, Journal } from './types.js'

/** Limits the bytes in one call of `apply`, because a page of compressed items could fill the memory. */
const APPLY_BYTES = 8 << 20
const WRITE_MODES = { base: 'replace', read: 'cache', push: 'append', batch: 'append' } as const

/** Returns the state in a journal, if it has one, and the number of its last record. */
export async function readState(journal: Journal): Promise<{ state: State | undefined; last: number }> {
  const { records, last } = await journal.read(0).catch(storeFailed)
  const state = records.map(decodeChange).reduce(reduce, undefined)
  if (!state && last !== 0) {
    throw new HearthError('corrupt', 'the local store lacks its first record')
  }
  return { state, last }
}

export function storeFailed(error: unknown): never {
  throw new HearthError('store', 'cannot use the local store', error)
}

/** The user of a tab. */
interface Account extends Secrets {
  key: Key
  access: Uint8Array
  refusal: HearthError | undefined
}

/** Keeps one tab's state and handler in step with the journal that all tabs share. */
export class Replica {
  state: State
  key: Key
  readonly epoch: number
  /** The hash of this tab's access key. */
  readonly access: Uint8Array
  /** Set while the state may belong to another account. The handler then gets nothing, and nothing is queued. */
  refusal: HearthError | undefined
  handler: Handler | undefined
  /** Set once the handler has missed an item. Its state must then not be saved or compared. */
  failure: HearthError | undefined
  /** The items that wait for the store. */
  readonly pending: Item[] = []
  onChange = (): void => {}

  readonly #upgrade: Version['upgrade']
  readonly #journal: Journal
  readonly #passphrase: string | undefined
  readonly #channel: BroadcastChannel
  #last: number
  #tail: Promise<unknown> = Promise.resolve()
  #closed = false

  constructor(journal: Journal, last: number, state: State, { key, passphrase, access, refusal }: Account, { epoch, upgrade }: Version) {
    this.state = state
    this.key = key
    this.epoch = epoch
    this.access = access
    this.refusal = refusal
    this.#upgrade = upgrade
    this.#journal = journal
    this.#last = last
    this.#passphrase = passphrase

    // A failure here recurs in the next transaction, which reports it.
    this.#channel = new BroadcastChannel(journal.name)
    this.#channel.onmessage = () => this.refresh().catch(() => {})
  }

  get secrets(): Secrets {
    return { key: this.key, passphrase: this.#passphrase }
  }

  get upgrade(): Version['upgrade'] {
    return this.#upgrade ?? this.handler?.upgrade?.bind(this.handler)
  }

  /** Sets the handler, and gives it the whole state. */
  attach(handler: Handler): void {
    this.handler = handler
    this.failure = undefined
    this.#deliverState()
    this.#apply([...this.pending])
  }

  /** Records this tab's access key in the store, so that the next open needs no relay. */
  claim(): Promise<void> {
    const { access } = this
    return this.update((state) => (hasAccess(state, access) ? undefined : { type: 'base', state: { ...state, access } }))
  }

  /** Ends a refusal, and gives the handler the whole state. */
  reveal(): void {
    if (this.refusal) {
      this.refusal = undefined
      this.#deliverState()
    }
  }

  /** Adopts the changes of other tabs. */
  refresh(): Promise<void> {
    return this.#serialize(() => this.#catchUp())
  }

  /**
   * Stores and adopts the change that prepare returns, if any. If another tab was faster, it adopts that
   * tab's changes and calls prepare again. onCommit runs before the change is adopted.
   */
  update(prepare: (state: State) => Change | undefined, onCommit?: () => void): Promise<void> {
    return this.#serialize(async () => {
      for (let change = prepare(this.state); change; change = prepare(this.state)) {
        const { handler } = this
        if (await this.#write(change)) {
          onCommit?.()
          this.state = reduce(this.state, change) ?? this.state

          if (this.handler !== handler) {
            this.#deliverState() // it was attached during the write
          }
          return this.onChange()
        }
        await this.#catchUp()
      }
    })
  }

  /** Passes the items in entries to the handler. */
  deliver(entries: Entry[]): void {
    this.#apply(openItems(this.key, entries))
  }

  /** Passes a snapshot, if any, and the entries after it to the handler. */
  deliverHistory({ snapshot, entries }: Pick<State, 'snapshot' | 'entries'>): void {
    this.#call((handler) => {
      const epoch = snapshotEpoch(snapshot) ?? 0
      checkEpoch(epoch, this.epoch)
      if (snapshot && !handler.load) {
        throw new HearthError('handler', 'the local copy starts with a snapshot, so the handler needs load')
      }
      return snapshot && handler.load?.(openSnapshot(this.key, snapshot), epoch)
    })
    this.deliver(entries)
  }

  /** Decrypts the first count entries of the queue, or all. */
  queuedItems(count?: number): Item[] {
    return this.state.queue.slice(0, count).flatMap((queued, index) => {
      return Array.from(openItems(this.key, this.#inEpoch([queued])), (item) => {
        const maybeSent = index < this.state.fixed || isItemID(item.device)
        return { epoch: item.epoch, data: item.data, id: maybeSent ? itemID(item) : undefined }
      })
    })
  }

  /** Closes the journal after the transactions that have started. */
  close(): Promise<void> {
    return this.#serialize(async () => {
      this.#closed = true
      this.#channel.close()
      this.#journal.close()
    })
  }

  #serialize(task: () => Promise<void>): Promise<void> {
    const result = this.#tail.then(() => (this.#closed ? Promise.reject(new HearthError('closed', 'the stream is closed')) : task()))
    this.#tail = result.catch(() => {})
    return result
  }

  async #write(change: Change): Promise<boolean> {
    const number = await this.#journal.write(this.#last, encodeChange(change), WRITE_MODES[change.type]).catch(storeFailed)
    if (number === undefined) {
      return false
    }

    this.#last = number
    this.#channel.postMessage(null)
    return true
  }

  async #catchUp(): Promise<void> {
    const { records, last } = await this.#journal.read(this.#last).catch(storeFailed)
    if (last === 0) {
      // The store was evicted or deleted, so this tab has the only copy of the queue.
      const state = { ...this.state, device: random(DEVICE_SIZE) }
      this.#last = 0
      if (!(await this.#write({ type: 'base', state }))) {
        return this.#catchUp()
      }
      this.state = state
      return this.onChange()
    }

    const changes = records.map(decodeChange)
    const base = changes.findLastIndex(({ type }) => type === 'base')
    for (const change of changes.slice(Math.max(base, 0))) {
      await this.#adopt(change)
    }

    this.#last = last
    this.onChange()
  }

  async #adopt(change: Change): Promise<void> {
    if (change.type === 'base') {
      this.#checkOwner(change.state)

      const key = await resolveKey(change.state.keyEntry, this.secrets)
      if (!equal(change.state.device, this.state.device)) {
        // Another tab has refilled an evicted store, perhaps without this queue.
        for (const item of this.queuedItems()) {
          this.pending.push(item)
        }
      }
      this.key = key

      if (hasAccess(change.state, this.access)) {
        this.refusal = undefined // another tab with this access key has reset the stream
      }
    }

    this.state = reduce(this.state, change) ?? this.state
    if (change.type === 'base') {
      this.#deliverState()
    } else if (change.type !== 'batch') {
      this.deliver(change.type === 'read' ? change.entries : this.#inEpoch(change.entries))
    }
  }

  /** Throws if another tab has replaced the state with that of another account, by a reset or in an evicted store. */
  #checkOwner(next: State): void {
    // A refused tab must not carry the hidden queue into a new store.
    if (this.refusal && !equal(next.device, this.state.device)) {
      throw this.refusal
    }
    if (!hasAccess(next, this.access) && !isSameStream(next, this.state)) {
      throw takenOver()
    }
  }

  #deliverState(): void {
    this.deliverHistory(this.state)
    this.deliver(this.#inEpoch(this.state.queue))
  }

  #inEpoch(queue: Queued[]): Entry[] {
    return queue.map((queued) => ({ epoch: sealedEpoch(this.state, queued), data: bytesOf(queued) }))
  }

  /** Passes items to the handler, in groups of one epoch. It fails before an item that an updated tab has stored. */
  #apply(items: Iterable<Item>): void {
    this.#call((handler) => {
      let group: Uint8Array[] = []
      let groupEpoch = 0
      let size = 0
      const commit = (): void => {
        if (group.length > 0) {
          handler.apply(group, groupEpoch)
        }
        group = []
        size = 0
      }

      for (const { epoch, data } of items) {
        if (size > APPLY_BYTES || epoch !== groupEpoch) {
          commit()
        }
        checkEpoch(epoch, this.epoch)

        group.push(data)
        groupEpoch = epoch
        size += data.length
      }
      commit()
    })
  }

  #call(use: (handler: Handler) => unknown): void {
    try {
      if (this.handler && !this.failure && !this.refusal) {
        use(this.handler)
      }
    } catch (error) {
      this.failure = wrap(error, 'handler', 'the app cannot apply an item or snapshot')
    }
  }
}
