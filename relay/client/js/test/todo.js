// A to-do list for update_test.go in relay/client/internal/interop, which describes its commands and formats.
//
// Usage: node todo.js URL ACCESS_KEY STATE STREAM_KEY EPOCH

import assert from 'node:assert/strict'
import { createInterface } from 'node:readline'
import { fileStore, open } from 'hearth-client'
import { until } from './relay.js'

const [url, accessKey, state, key, version] = process.argv.slice(2)
const epoch = Number(version)
const formats = { 1: ['add:', ''], 2: ['{"add":"', '"}'], 3: ['["add","', '"]'] }

const encode = (task) => Buffer.from(formats[epoch].join(task))

function decode(from, item) {
  const text = Buffer.from(item).toString()
  assert.ok(from <= epoch, `epoch ${epoch} received ${text} in epoch ${from}`)

  const [prefix, suffix] = formats[from]
  assert.ok(text.startsWith(prefix), `${text} has epoch ${from}`)
  return text.slice(prefix.length, text.length - suffix.length)
}

const upgrade = (from, item) => encode(decode(from, item))
const stream = await open({ url, accessKey, stream: 'todo', key: Buffer.from(key, 'hex'), store: fileStore(state), epoch, upgrade })

const tasks = new Set()
stream.sync({
  apply(items, from) {
    for (const item of items) {
      tasks.add(decode(from, item))
    }
  },
})

const wallClock = Date.now
let slept = 0
Date.now = () => wallClock() + slept

const commands = {
  add: (task) => stream.push(encode(task)).then(() => 'ok'),
  list: () => [...tasks].sort().join(' '),
  wake() {
    slept += 3_600_000
    return 'ok'
  },
  async recover() {
    // A device that has slept has seen no error, and keeps its connection.
    if (stream.status.error) {
      stream.retry()
    }

    await stream.flush().catch((error) => {
      assert.match(error.code, /^(ahead|diverged)$/)
      return stream.reset()
    })
    await stream.flush()
    return 'ok'
  },
  async sync() {
    stream.retry()
    await until(() => stream.status.error || (stream.status.online && stream.status.queued === 0))

    const { error } = stream.status
    return ['unavailable', 'newer_epoch'].includes(error?.code) ? error.code : (error?.message ?? 'ok')
  },
}

for await (const line of createInterface(process.stdin)) {
  const [name, argument] = line.split(' ')
  console.log(await commands[name](argument))
}
await stream.close()
