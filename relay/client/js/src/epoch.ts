// An app's epoch is the version of its item format.

import { isBytes } from './bytes.js'
import { HearthError } from './errors.js'
import type { Options } from './types.js'

/** A decrypted item. */
export interface Item {
  epoch: number
  data: Uint8Array
  /** Set if the item may have been sent before, so that other devices can recognize it. */
  id?: Uint8Array | undefined
}

/** The version of the app that runs in a tab. */
export type Version = Pick<Options, 'epoch' | 'upgrade'>

/** Throws `invalid` for options that name no version. */
export function checkVersion({ epoch, upgrade }: Version): void {
  if (epoch === undefined) {
    throw new HearthError(
      'invalid',
      'epoch is required: pass 1 in a new app, and in an existing app the epoch that "hearth streams" shows, usually 0',
    )
  }
  if (!(Number.isInteger(epoch) && epoch >= 0 && epoch < 2 ** 32)) {
    throw new HearthError('invalid', 'epoch must be a whole number from 0 to 4,294,967,295')
  }
  if (upgrade !== undefined && typeof upgrade !== 'function') {
    throw new HearthError('invalid', 'upgrade must be a function')
  }
}

/** Throws `newer_epoch` if data of an epoch is too new for an app. */
export function checkEpoch(epoch: number, app: number): void {
  if (epoch > app) {
    throw new HearthError('newer_epoch', `the stream has data of epoch ${epoch}, and this app supports ${app}: update or reload the app`)
  }
}

/** Converts an item of an earlier epoch. It throws `handler`. */
export function upgradeItem(upgrade: Version['upgrade'], epoch: number, item: Uint8Array): Uint8Array {
  const failed = `cannot upgrade an item of epoch ${epoch}, so it stays queued`
  if (!upgrade) {
    throw new HearthError('handler', `${failed}: pass upgrade to open`)
  }

  let converted: Uint8Array
  try {
    converted = upgrade(epoch, item)
  } catch (error) {
    throw new HearthError('handler', failed, error)
  }

  if (!isBytes(converted)) {
    throw new HearthError('handler', `${failed}: upgrade must return a Uint8Array, and cannot be async`)
  }
  return new Uint8Array(converted) // the app may reuse its buffer
}
