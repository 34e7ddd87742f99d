// The transactions that fill the queue and form its batches.

import { fit } from './bytes.js'
import { checkEpoch, type Item, upgradeItem } from './epoch.js'
import { HearthError } from './errors.js'
import type { Replica } from './replica.js'
import type { Key } from './seal.js'
import { appEpoch, bytesOf, type Change, type Queued, type State, sealedEpoch } from './state.js'
import { Refusal } from './wire.js'

/** The size in bytes of the largest item that `push` accepts. With its framing, it fits the relay's limit of 16 MiB. */
export const MAX_ITEM = 16_000_000

/** Limits the data in a batch of several entries. With its framing, it fits the 1 MiB that proxies commonly allow. */
const BATCH_BYTES = 1_000_000
/** Limits the items in one call of `merge`, whose time can grow with their square. */
const MAX_MERGE = 250

/** Moves the pending items to the queue. In an empty queue they form a batch at once, which saves a transaction. */
export function storePending(replica: Replica): Promise<void> {
  let count = 0

  const prepare = (state: State): Change | undefined => {
    count = replica.pending.length
    if (count === 0) {
      return undefined
    }
    if (replica.refusal) {
      throw replica.refusal
    }

    const entries = sealItems(replica.key, state, merge(replica, replica.pending))
    return { type: 'push', entries, fixed: state.queue.length === 0 ? batchLength(entries) : state.fixed }
  }
  return replica.update(prepare, () => replica.pending.splice(0, count))
}

/** Fixes the next batch, unless the queue has one. */
export function fixBatch(replica: Replica): Promise<void> {
  return replica.update((state) => {
    if (state.fixed > 0 || state.queue.length === 0) {
      return undefined
    }

    const replaces = batchLength(state.queue)
    const entries = sealItems(replica.key, state, merge(replica, replica.queuedItems(replaces)))
    return { type: 'batch', replaces, entries, fixed: entries.length, epoch: state.epoch }
  })
}

/** Removes the batch of a state, which the relay has confirmed, if a snapshot had already taken the cursor past its last position. */
export function dropCoveredBatch(replica: Replica, sent: State, last: number): Promise<void> {
  return replica.update((state) => {
    const covered = hasSameBatch(state, sent) && last <= sent.cursor.position
    return covered ? { type: 'batch', replaces: state.fixed, entries: [], fixed: 0, epoch: state.epoch } : undefined
  })
}

/** Replaces the batch of a state with one that the relay may accept, or else throws the error. */
export async function adaptBatch(replica: Replica, sent: State, error: unknown): Promise<void> {
  const behind = error instanceof Refusal && error.reason === 'epoch_behind' && error.epoch > sealedEpoch(sent, sent.queue[0])
  const divisible = error instanceof Refusal && error.code === 'too_large' && sent.fixed > 1
  if (!behind && !divisible) {
    throw error
  }

  await replica.update((state) => {
    if (!hasSameBatch(state, sent)) {
      return undefined // another tab was faster
    }
    if (divisible) {
      return { type: 'batch', replaces: 0, entries: [], fixed: state.fixed >> 1, epoch: state.epoch }
    }

    checkEpoch(error.epoch, replica.epoch)
    return upgradeBatch(replica)
  })
}

/** Encrypts items for the queue of a state. */
export function sealItems(key: Key, state: State, items: Item[]): Queued[] {
  return items.map(({ epoch, data, id }) => ({ epoch, data: key.sealItem(data, id ?? state.device, epoch) }))
}

/**
 * Converts the batch to the app's epoch. The relay looks for a repeated batch before it compares epochs,
 * so only `epoch_behind` proves that the items are not stored. Converting them any earlier could store them twice.
 */
function upgradeBatch(replica: Replica): Change {
  const { key, state, epoch, upgrade } = replica
  const from = sealedEpoch(state, state.queue[0])

  const items = replica.queuedItems(state.fixed).map(({ data, id }) => ({ epoch, data: upgradeItem(upgrade, from, data), id }))
  if (items.some(({ data }) => data.length > MAX_ITEM)) {
    throw new HearthError('too_large', `cannot upgrade an item of epoch ${from}, so it stays queued: the result exceeds 16 MB`)
  }

  const entries = sealItems(key, state, items)
  return { type: 'batch', replaces: state.fixed, entries, fixed: batchLength(entries), epoch: state.epoch }
}

function hasSameBatch(state: State, sent: State): boolean {
  return state.queue[0] === sent.queue[0] && state.fixed === sent.fixed
}

/** Returns the number of leading entries that fit into a batch, which has one epoch. */
function batchLength(queue: Queued[]): number {
  return fit(takeWhile(queue, (queued) => appEpoch(queued) === appEpoch(queue[0])).map(bytesOf), BATCH_BYTES)
}

/** Returns the leading elements that pass a test. */
function takeWhile<T>(list: T[], test: (element: T) => boolean): T[] {
  const end = list.findIndex((element) => !test(element))
  return end < 0 ? list : list.slice(0, end)
}

/** Merges neighboring items of the app's own epoch. The handler could not write another format, and a resent item would lose its ID. */
function merge({ handler, epoch }: Replica, items: Item[]): Item[] {
  const merged: Item[] = []
  for (let start = 0; start < items.length;) {
    const next = takeWhile(items.slice(start, start + MAX_MERGE), (item) => item.epoch === epoch && !item.id)
    const parts = next.map(({ data }) => data)
    const count = Math.max(fit(parts, BATCH_BYTES), 1)
    const group = items.slice(start, start + count)
    start += count

    try {
      const data = count > 1 ? handler?.merge?.(parts.slice(0, count)) : undefined
      merged.push(...(data ? [{ epoch, data }] : group))
    } catch {
      merged.push(...group)
    }
  }
  return merged
}
