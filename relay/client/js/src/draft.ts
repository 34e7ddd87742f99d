// A draft is a stream that was opened without the relay. It has a key and a queue, but no identity yet.

import { equal, random } from './bytes.js'
import { genesis } from './chain.js'
import { HearthError, hasCode } from './errors.js'
import { join, openItems, type Template } from './history.js'
import { newerEntry } from './keyentry.js'
import { sealItems } from './queue.js'
import type { Remote } from './remote.js'
import type { Replica } from './replica.js'
import { DEVICE_SIZE, type Key } from './seal.js'
import { type Change, type History, type State, sealedEpoch } from './state.js'

const NO_IDENTITY = new Uint8Array(16)

/** Returns the history of a new draft. */
export function newDraft(key: Key, keyEntry: Uint8Array, { initial: items, epoch }: Template): History & Pick<State, 'initial'> {
  const device = random(DEVICE_SIZE)
  const initial = items.map((item) => ({ epoch, data: key.sealItem(item, device, epoch) }))
  return { keyEntry, snapshot: undefined, entries: [], cursor: genesis(NO_IDENTITY), initial }
}

export function isDraft({ cursor }: State): boolean {
  return cursor.position === 0
}

/** Returns what a draft's stream is created from. It starts in the epoch of its oldest item, which an earlier version may have written. */
export function draftTemplate({ key, state, epoch }: Replica): Template {
  const initial = Array.from(openItems(key, state.initial ?? []), ({ data }) => data)
  const oldest = state.initial?.[0] ?? state.queue[0]
  return { keyEntry: state.keyEntry, initial, epoch: oldest ? sealedEpoch(state, oldest) : epoch }
}

/** Creates a draft's stream on the relay, or joins it if another device was first. If it fails, the store is unchanged. */
export async function joinDraft(remote: Remote, replica: Replica, signal: AbortSignal): Promise<void> {
  const { key, history } = await join(remote, replica.secrets, draftTemplate(replica), signal).catch(explainOtherKey)

  const prepare = (state: State): Change | undefined => {
    signal.throwIfAborted()
    if (!isDraft(state)) {
      return undefined // another tab was faster
    }

    const sameKey = equal(key.secret, replica.key.secret)
    const queue = sameKey ? state.queue : sealItems(key, state, replica.queuedItems())
    const keyEntry = newerEntry(key, history.keyEntry, state.keyEntry)
    return { type: 'base', state: { ...state, ...history, keyEntry, queue, initial: undefined } }
  }

  await replica.update(prepare, () => {
    replica.key = key
  })
}

function explainOtherKey(error: unknown): never {
  if (!hasCode(error, 'wrong_passphrase')) {
    throw error
  }

  throw new HearthError(
    'wrong_passphrase',
    'this stream was created offline, but the relay has a stream of that name with another key; the items stay on this device. ' +
      "To merge them, open it with this key and that stream's passphrase; or copy them to a stream with another name",
  )
}
