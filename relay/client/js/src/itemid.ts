// An item's ID tells a resent item from a new item with equal bytes. The ID derives from the item's first entry.
// Each later entry of the item carries the ID in its device field; see docs/design/javascript.md.

import { sha256 } from '@noble/hashes/sha2.js'
import { concat, equal, utf8 } from './bytes.js'
import { DEVICE_SIZE } from './seal.js'

const PREFIX = utf8('itemid')

/** Reports whether a device field holds an item's ID. */
export function isItemID(device: Uint8Array): boolean {
  return equal(device.subarray(0, PREFIX.length), PREFIX)
}

/** Returns the ID that an entry carries, or else derives it from the entry's authentication tag. */
export function itemID({ device, sealed }: { device: Uint8Array; sealed: Uint8Array }): Uint8Array {
  return isItemID(device) ? device : fromSuffix(sealed)
}

/** Returns the ID of an initial item. It depends only on the content, because any device may recreate the stream. */
export function initialID(item: Uint8Array): Uint8Array {
  return fromSuffix(sha256(new Uint8Array(item)))
}

function fromSuffix(bytes: Uint8Array): Uint8Array {
  return concat(PREFIX, bytes.subarray(PREFIX.length - DEVICE_SIZE))
}
