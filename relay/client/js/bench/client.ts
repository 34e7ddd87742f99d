// One device with one document, in a page or a Node thread. Times are in milliseconds.

import NodeSocket from 'ws'
import { WebsocketProvider } from 'y-websocket'
import * as Y from 'yjs'
import { indexedDBStore, open } from '../src/index.js'
import { HearthProvider } from '../src/yjs.js'

/** A document on a server. With a key the server is Hearth, and otherwise y-websocket. */
export type Target = { url: string; stream: string; accessKey?: string; key?: Uint8Array }

export const doc = new Y.Doc()

/** The time that each edit of `stamp` took to get here. */
export const delays: number[] = []

const now = () => performance.timeOrigin + performance.now() // comparable between browsers
const stamps = doc.getArray<number>('stamps')
stamps.observe(() => delays.push(...stamps.slice(delays.length).map((sent) => now() - sent)))

export function stamp(): void {
  stamps.push([now()])
}

/** Opens the document as a new device, and returns the time that this took and the length of the text. */
export async function connect(target: Target, store = indexedDBStore(crypto.randomUUID())): Promise<{ time: number; length: number }> {
  const start = now()
  if (target.key) {
    const stream = await open({ ...target, epoch: 1, store })
    await new HearthProvider(stream, doc).synced
  } else {
    const WebSocketPolyfill = globalThis.WebSocket ?? NodeSocket
    const provider = new WebsocketProvider(target.url, target.stream, doc, { WebSocketPolyfill, disableBc: true })
    await new Promise((resolve) => provider.once('sync', resolve))
  }
  return { time: now() - start, length: doc.getText().length }
}
