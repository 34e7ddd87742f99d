import { equal, hex } from './bytes.js'
import { type Item, upgradeItem } from './epoch.js'
import { HearthError, hasCode, wrap } from './errors.js'
import { join, openItems, readToHead, skipToSnapshot, type Template } from './history.js'
import { initialID, itemID } from './itemid.js'
import { newerEntry } from './keyentry.js'
import { MAX_ITEM, sealItems } from './queue.js'
import type { Remote } from './remote.js'
import type { Replica } from './replica.js'
import type { Key } from './seal.js'
import { openSnapshot, parseCursor, snapshotEpoch } from './snapshot.js'
import type { Change, History, State } from './state.js'

interface Plan {
  /** Recreates a missing stream. */
  template?: Template
  /** Drops what the relay lacks instead of queuing it. */
  discard?: boolean
}

/** The relay's history up to its head, and its key. */
interface RelayCopy {
  key: Key
  history: History
}

/**
 * Replaces the local copy with the relay's history, and queues what that lacks. The store may be the
 * only copy, so one transaction does both. The comparison runs inside it, after the changes of other tabs.
 * The queue stays, because a repeated item does not harm a CRDT, but a lost item does.
 */
export async function reset(remote: Remote, replica: Replica, plan: Plan, signal: AbortSignal): Promise<void> {
  const { generation } = replica.state
  const { key, history } = await readRelay(remote, replica, plan, signal)
  if (!plan.discard) {
    replica.reveal() // `Handler.missing` needs the local copy
  }

  const prepare = (state: State): Change | undefined => {
    signal.throwIfAborted()

    const keyEntry = newerEntry(key, history.keyEntry, state.keyEntry) // a changed passphrase must keep opening the store
    const next: State = {
      ...state,
      ...history,
      keyEntry,
      access: replica.access,
      generation: state.generation + 1,
      queue: [],
      epoch: 0,
      fixed: 0,
      initial: undefined,
    }
    if (plan.discard) {
      return { type: 'base', state: { ...next, discards: (state.discards ?? 0) + 1 } }
    }
    if (state.generation !== generation) {
      return undefined // another tab was faster
    }

    const queue = sealItems(key, next, missingItems(replica, { key, history }))
    return { type: 'base', state: { ...next, queue } }
  }

  await replica.update(prepare, () => {
    replica.key = key
    replica.deliverHistory(history)
  })
}

/** Reads the relay's history. Only the app can look into a snapshot, so for `compareItems` it starts where the local copy starts. */
async function readRelay(remote: Remote, replica: Replica, { template, discard }: Plan, signal: AbortSignal): Promise<RelayCopy> {
  const { handler, key, state, epoch } = replica
  const comparesItems = !discard && !handler?.missing
  if (comparesItems && state.snapshot) {
    const start = { keyEntry: state.keyEntry, snapshot: state.snapshot, entries: [], cursor: parseCursor(state.snapshot) }
    return { key, history: await readToHead(remote, start, epoch, signal).catch(explainLostSnapshot) }
  }

  const joined = await join(remote, replica.secrets, template, signal)
  const start = handler?.load && !comparesItems ? await skipToSnapshot(remote, joined, epoch, signal) : joined.history
  return { key: joined.key, history: await readToHead(remote, start, epoch, signal) }
}

function explainLostSnapshot(error: unknown): never {
  if (!hasCode(error, 'not_found', 'replaced', 'ahead', 'diverged')) {
    throw error
  }

  throw new HearthError(
    'handler',
    'cannot reset: the relay has lost items that this device has only in a snapshot; the local copy is unchanged. ' +
      'Add missing() to the handler to send them, or call reset({ discard: true }) to delete them',
  )
}

function missingItems(replica: Replica, relay: RelayCopy): Item[] {
  if (replica.failure) {
    throw replica.failure
  }

  let items: Item[]
  try {
    items = askHandler(replica, relay) ?? compareItems(replica, relay)
  } catch (error) {
    throw wrap(error, 'handler', "the app cannot compare its state with the relay's")
  }

  if (items.some(({ data }) => data.length > MAX_ITEM)) {
    throw new HearthError('too_large', 'the changes that the relay lacks exceed 16 MB in one item; the local copy is unchanged')
  }
  return items
}

/** Returns the result of `Handler.missing`, if the handler has that function. */
function askHandler(replica: Replica, { key, history }: RelayCopy): Item[] | undefined {
  const snapshot = history.snapshot && openSnapshot(key, history.snapshot)
  const epochs = new WeakMap(snapshot && [[snapshot, snapshotEpoch(history.snapshot) ?? 0]])

  function* items(): Generator<Uint8Array> {
    for (const { epoch, data } of openItems(key, history.entries)) {
      epochs.set(data, epoch)
      yield data
    }
  }

  function epochOf(data: Uint8Array): number {
    const epoch = epochs.get(data)
    if (epoch === undefined) {
      throw new HearthError('handler', 'epochOf takes the snapshot or an item of this call, not a copy')
    }
    return epoch
  }

  const missing = replica.handler?.missing?.(snapshot, items(), epochOf)
  return missing?.map((data) => ({ epoch: replica.epoch, data }))
}

/** Returns the items of the local copy that the relay lacks, and then the queue. Each item on the relay matches one local item. */
function compareItems(replica: Replica, { key, history }: RelayCopy): Item[] {
  const { snapshot, entries } = replica.state
  if (snapshot && !equal(snapshot, history.snapshot ?? new Uint8Array())) {
    throw new HearthError('unavailable', 'the local copy changed during the reset; call reset again')
  }

  const positions = positionsByID({ key, history })
  const take = (id: Uint8Array): number | undefined => positions.get(hex(id))?.shift()

  const items: Item[] = []
  let last = -1 // the furthest position so far; an item that must be sent comes after all positions
  for (const item of openItems(replica.key, entries)) {
    // A recreated stream has the initial items again, perhaps in a newer format.
    const id = itemID(item)
    const position = take(id) ?? take(initialID(item.data)) ?? take(initialID(inCurrentFormat(replica, item)))
    if (position === undefined) {
      items.push({ epoch: item.epoch, data: item.data, id })
    }
    last = Math.max(last, position ?? Infinity)
  }

  // A queued item that has overtaken a lost item is repeated, or a deletion would stay ahead of what it deletes.
  for (const item of replica.queuedItems()) {
    const position = item.id && positions.get(hex(item.id))?.find((position) => position > last)
    if (position === undefined) {
      items.push(item)
    }
    last = position ?? Infinity
  }
  return items
}

/** Returns the positions of each ID among the relay's items, counted from 0. */
function positionsByID({ key, history }: RelayCopy): Map<string, number[]> {
  const ids = Array.from(openItems(key, history.entries), (item) => hex(itemID(item)))
  const positions = new Map<string, number[]>(ids.map((id) => [id, []]))
  for (const [position, id] of ids.entries()) {
    positions.get(id)?.push(position)
  }
  return positions
}

/** An item that cannot be converted is compared as it is. It fails only if the relay lacks it and refuses it. */
function inCurrentFormat({ epoch: current, upgrade }: Replica, { epoch, data }: Item): Uint8Array {
  try {
    return upgrade && epoch < current ? upgradeItem(upgrade, epoch, new Uint8Array(data)) : data
  } catch {
    return data
  }
}
