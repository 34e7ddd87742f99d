// A small app for tests: a grow-only set of lines.

import { fileStore, open } from 'hearth-client'
import { utf8 } from '../dist/bytes.js'
import { lock } from '../dist/keyentry.js'
import { Key } from '../dist/seal.js'

export const passphrase = 'correct horse'
export const key = new Key(new Uint8Array(32).fill(7))
/** A complete `stream.key`, so that tests rarely run Argon2id. */
export const streamKey = Uint8Array.of(...key.secret, ...(await lock(key, passphrase)))

const streams = []

/** Closes all devices, and then the relay, which removes their stores. */
export async function closeAll(relay) {
  await Promise.allSettled(streams.splice(0).map((stream) => stream.close()))
  await relay.close()
}

const parse = (data) => Buffer.from(data).toString().split('\n')
const format = (lines) => utf8([...lines].join('\n'))

/**
 * Opens a device and starts syncing. `without` names the functions that its handler lacks.
 * A slow relay may lack a new stream until `synced` resolves.
 */
export async function device(relay, stream, { dir, without = [], ...options } = {}) {
  const app = { dir: dir ?? (await relay.tempDir()), lines: new Set(), applied: [], epochs: [], loads: 0 }
  const absorb = (data) => {
    for (const line of parse(data)) {
      app.lines.add(line)
    }
  }

  const handler = {
    apply(items, epoch) {
      app.epochs.push(...items.map(() => epoch))
      items.forEach(absorb)
      app.applied.push(...items.flatMap(parse))
    },
    load(snapshot, epoch) {
      app.epochs.push(epoch)
      absorb(snapshot)
      app.loads++
    },
    save: () => format(app.lines),
    merge: (items) => format(items.flatMap(parse)),
    missing(snapshot, items) {
      const known = new Set([...(snapshot ? [snapshot] : []), ...items].flatMap(parse))
      const lines = [...app.lines].filter((line) => !known.has(line))
      return lines.length > 0 ? [format(lines)] : []
    },
  }
  for (const name of without) {
    delete handler[name]
  }

  app.stream = await open({ url: relay.url, stream, create: true, epoch: 0, key: streamKey, store: fileStore(app.dir), ...options })
  streams.push(app.stream)
  app.synced = app.stream.sync(handler)

  app.add = (...lines) => {
    const pushes = lines.map((line) => {
      app.lines.add(line)
      return app.stream.push(utf8(line))
    })
    return Promise.all(pushes)
  }
  app.send = async (...lines) => {
    await app.add(...lines)
    await app.stream.flush()
  }
  return app
}

/** Returns the lines that a new device reads from the whole log, in order. */
export async function readLog(relay, stream, options) {
  const reader = await device(relay, stream, { without: ['load'], create: false, ...options })
  await reader.synced
  await reader.stream.close()
  return reader.applied
}

export function numbered(prefix, count) {
  return Array.from({ length: count }, (_, i) => `${prefix}${i}`)
}
