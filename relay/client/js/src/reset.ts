import { HearthError, wrap } from './errors.js'
import { type Joined, join, openItems, readToHead, skipToSnapshot, type Template } from './history.js'
import { MAX_ITEM } from './queue.js'
import type { Remote } from './remote.js'
import type { Replica } from './replica.js'
import { openSnapshot } from './snapshot.js'
import type { Change, State } from './state.js'

/**
 * Replaces the local copy with the relay's history, and queues what that lacks. The store may be the
 * only copy, so one transaction does both. With a template, it recreates a missing stream.
 */
export async function reset(remote: Remote, replica: Replica, template: Template | undefined, signal: AbortSignal): Promise<void> {
  const { generation } = replica.state
  const joined = await join(remote, replica.secrets, template, signal)
  const start = replica.handler?.load ? await skipToSnapshot(remote, joined, signal) : joined.history
  const history = await readToHead(remote, start, signal)

  const prepare = (state: State): Change | undefined => {
    signal.throwIfAborted()
    if (state.generation !== generation) {
      return undefined // another tab was faster
    }

    const queue = missingItems(replica, { ...joined, history }).map((item) => joined.key.sealItem(item, state.device, 0))
    return { type: 'base', state: { ...history, device: state.device, generation: generation + 1, queue, epoch: 0, fixed: 0 } }
  }

  await replica.update(prepare, () => {
    replica.key = joined.key
    replica.deliverHistory(history)
  })
}

function missingItems(replica: Replica, { key, history }: Joined): Uint8Array[] {
  if (replica.failure) {
    throw replica.failure
  }

  let items: Uint8Array[]
  try {
    const snapshot = history.snapshot && openSnapshot(key, history.snapshot)
    items = replica.handler?.missing?.(snapshot, openItems(key, history.entries)) ?? replica.queuedItems()
  } catch (error) {
    throw wrap(error, 'handler', "the app cannot compare its state with the relay's")
  }

  if (items.some((item) => item.length > MAX_ITEM)) {
    throw new HearthError('too_large', 'the changes that the relay lacks exceed 16 MB in one item; the local copy is unchanged')
  }
  return items
}
