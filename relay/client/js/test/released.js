// Imitates what release 0.12 has stored.

import { sha256 } from '@noble/hashes/sha2.js'
import { encode } from 'cborg'
import { fileStore } from 'hearth-client'
import { concat } from '../dist/bytes.js'
import { readState } from '../dist/replica.js'

/**
 * Rewrites a store as release 0.12 wrote it for an app without an epoch: in format 1, without the hash of an access key,
 * and with a queue of bare ciphertexts.
 */
export async function toReleasedStore(dir, stream) {
  const journal = fileStore(dir)(stream)
  const { state, last } = await readState(journal)

  delete state.access
  state.epoch = state.queue[0]?.epoch ?? 0
  state.queue = state.queue.map(({ data }) => data)

  const body = encode({ type: 'base', state })
  await journal.write(last, concat(Uint8Array.of(1), sha256(body).subarray(0, 8), body), 'replace')
}
