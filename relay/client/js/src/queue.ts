// The transactions that fill the queue and form its batches.

import { fit } from './bytes.js'
import type { Replica } from './replica.js'
import type { Change, State } from './state.js'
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

    const entries = seal(replica, merge(replica, replica.pending), state.epoch)
    return { type: 'push', entries, fixed: state.queue.length === 0 ? fit(entries, BATCH_BYTES) : state.fixed }
  }
  return replica.update(prepare, () => replica.pending.splice(0, count))
}

/** Fixes the next batch, unless the queue has one. */
export function fixBatch(replica: Replica): Promise<void> {
  return replica.update(({ queue, fixed, epoch }) => {
    if (fixed > 0 || queue.length === 0) {
      return undefined
    }

    const replaces = fit(queue, BATCH_BYTES)
    const entries = seal(replica, merge(replica, replica.queuedItems(replaces)), epoch)
    return { type: 'batch', replaces, entries, fixed: entries.length, epoch }
  })
}

/** Replaces the batch of a state with one that the relay may accept, or else throws the error. */
export async function adaptBatch(replica: Replica, sent: State, error: unknown): Promise<void> {
  const newerEpoch = error instanceof Refusal && error.reason === 'epoch_behind' && error.epoch > sent.epoch
  const divisible = error instanceof Refusal && error.code === 'too_large' && sent.fixed > 1
  if (!newerEpoch && !divisible) {
    throw error
  }

  await replica.update(({ queue, fixed, epoch }) => {
    if (queue[0] !== sent.queue[0] || fixed !== sent.fixed) {
      return undefined // another tab was faster
    }
    if (divisible) {
      return { type: 'batch', replaces: 0, entries: [], fixed: fixed >> 1, epoch }
    }

    // Any write key can raise the epoch, so it must not end the stream.
    const entries = seal(replica, replica.queuedItems(), error.epoch)
    return { type: 'batch', replaces: queue.length, entries, fixed, epoch: error.epoch }
  })
}

function seal({ key, state }: Replica, items: Uint8Array[], epoch: number): Uint8Array[] {
  return items.map((item) => key.sealItem(item, state.device, epoch))
}

function merge({ handler }: Replica, items: Uint8Array[]): Uint8Array[] {
  const merged: Uint8Array[] = []
  for (let start = 0; start < items.length; ) {
    const next = items.slice(start, start + MAX_MERGE)
    const group = next.slice(0, fit(next, BATCH_BYTES))
    start += group.length

    try {
      merged.push(...(handler?.merge && group.length > 1 ? [handler.merge(group)] : group))
    } catch {
      merged.push(...group)
    }
  }
  return merged
}
