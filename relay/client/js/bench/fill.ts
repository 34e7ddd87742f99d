// Writes the documents that the benchmark opens.

import * as Y from 'yjs'
import { fileStore, open } from '../src/node.js'
import type { Target } from './client.js'
import { newFolder } from './programs.js'

/** Types into doc, and returns the updates. Every tenth edit deletes, and every 50th moves the caret. */
export function typeText(doc: Y.Doc, edits: number): Uint8Array[] {
  const text = doc.getText()
  const updates: Uint8Array[] = []
  doc.on('update', (update) => updates.push(update))

  let caret = 0
  for (let i = 1; i <= edits; i++) {
    if (i % 10 === 0) {
      text.delete(caret - 1, 1)
      caret = i % 50 === 0 ? (i * 7919) % text.length : caret - 1
    } else {
      text.insert(caret, String.fromCharCode(97 + (i % 26)))
      caret++
    }
  }
  return updates
}

/** Creates a stream with one entry per update, and with snapshots, as the provider does for a typist who is online. */
export async function createStream(target: Target, updates: Uint8Array[] = []): Promise<Target> {
  const doc = new Y.Doc()
  const stream = await open({ ...target, create: true, epoch: 1, passphrase: 'benchmark', store: fileStore(newFolder()) })
  await stream.sync({
    apply: (items) => Y.applyUpdate(doc, Y.mergeUpdates(items)),
    load: (snapshot) => Y.applyUpdateV2(doc, snapshot),
    save: () => Y.encodeStateAsUpdateV2(doc),
  })

  for (let i = 0; i < updates.length; i += 250) {
    await Promise.all(updates.slice(i, i + 250).map((update) => stream.push(update)))
    await stream.flush()
  }

  await stream.close()
  return { ...target, key: stream.key }
}
