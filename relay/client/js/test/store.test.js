import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cp, readdir, rm, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { promisify } from 'node:util'
import { fileStore, open } from 'hearth-client'
import { Remote } from '../dist/remote.js'
import { closeAll, device, numbered, readLog, streamKey } from './app.js'
import { startSwitch } from './proxy.js'
import { startRelay, until } from './relay.js'

const relay = await startRelay()
after(() => closeAll(relay))

test('offline tabs agree, survive a restart, and send their edits merged and once', async (t) => {
  const proxy = await startSwitch(t, relay)
  const a = await device(proxy, 'tabs')
  proxy.up = false

  const tabs = [a, await device(proxy, 'tabs', { dir: a.dir }), await device(proxy, 'tabs', { dir: a.dir })]
  for (const round of numbered('round', 10)) {
    await Promise.all(tabs.map((tab, i) => tab.add(`${round}-${i}`)))
  }
  await until(() => tabs.every((tab) => tab.lines.size === 30 && tab.stream.status.queued === 30))

  await a.stream.close()
  tabs[0] = await device(proxy, 'tabs', { dir: a.dir })
  assert.deepEqual(tabs[0].lines, a.lines)

  proxy.up = true
  for (const { stream } of tabs) {
    stream.retry()
  }
  await Promise.all(tabs.map(({ stream }) => stream.flush()))
  assert.deepEqual((await readLog(relay, 'tabs')).sort(), [...a.lines].sort())

  const { head } = await new Remote({ url: relay.url, stream: 'tabs' }).read(undefined, new AbortController().signal)
  assert.equal(head, 3)
})

test('a copied store sends the shared batch once, and each copy its own edits', async (t) => {
  const proxy = await startSwitch(t, relay)
  const original = await device(proxy, 'copied')
  proxy.up = false
  await original.add('shared')
  await original.stream.close()

  const dirs = [original.dir, await relay.tempDir()]
  await cp(dirs[0], dirs[1], { recursive: true })

  const copies = await Promise.all(dirs.map((dir) => device(relay, 'copied', { dir })))
  await Promise.all(copies.map((copy, i) => copy.send(`copy ${i}`)))
  await until(() => copies.every(({ lines }) => lines.size === 3))
  assert.deepEqual((await readLog(relay, 'copied')).sort(), ['copy 0', 'copy 1', 'shared'])
})

test('an open tab refills an evicted store', async (t) => {
  const proxy = await startSwitch(t, relay)
  const a = await device(proxy, 'evicted')
  await a.send('sent')
  proxy.up = false
  await a.add('before')

  await rm(a.dir, { recursive: true })
  await a.add('after')
  await a.stream.close()

  const again = await device(relay, 'evicted', { dir: a.dir })
  await again.stream.flush()
  assert.deepEqual(await readLog(relay, 'evicted'), ['sent', 'before', 'after'])
})

test('an open tab keeps its queue if a new tab refills an evicted store', async (t) => {
  const proxy = await startSwitch(t, relay)
  const a = await device(proxy, 'refilled')
  proxy.up = false
  await a.add('one')
  await a.add('two')

  await rm(a.dir, { recursive: true })
  const tab = await device(relay, 'refilled', { dir: a.dir })
  await tab.synced
  a.stream.retry()
  await until(async () => new Set(await readLog(relay, 'refilled')).size === 2)
})

test('a full store is reported, and takes the item later', async () => {
  let full = false
  const files = fileStore(await relay.tempDir())
  const store = (stream) => {
    const journal = files(stream)
    const write = journal.write.bind(journal)
    journal.write = (...args) => (full ? Promise.reject(new Error('no space left')) : write(...args))
    return journal
  }
  const a = await device(relay, 'quota', { store })

  full = true
  await assert.rejects(a.add('one'), { code: 'store', message: /no space left/ })
  assert.deepEqual([a.stream.status.queued, a.stream.status.unsaved, a.stream.status.error.code], [1, true, 'store'])

  full = false
  await a.stream.flush()
  assert.deepEqual(await readLog(relay, 'quota'), ['one'])
  assert.equal(a.stream.status.error, undefined)
})

test('a socket that died silently, as in sleep, does not hold up the queue', async (t) => {
  const sockets = []
  const { WebSocket } = globalThis
  globalThis.WebSocket = class extends WebSocket {
    constructor(...args) {
      super(...args)
      sockets.push(this)
    }
  }
  t.after(() => Object.assign(globalThis, { WebSocket }))

  const a = await device(relay, 'sleep')
  await a.send('awake')
  for (const socket of sockets) {
    socket.onmessage = null
  }

  await a.send('asleep')
  assert.deepEqual(a.applied, ['awake', 'asleep'])
})

test('close stores an earlier push, and a damaged store is refused', async () => {
  const a = await device(relay, 'damaged')
  await Promise.all([a.add('last words'), a.stream.close()])

  const again = await device(relay, 'damaged', { dir: a.dir })
  await again.stream.close()
  assert.ok(again.lines.has('last words'))

  for (const size of [20, 0]) {
    await truncate(join(a.dir, 'damaged', '2'), size)
    await assert.rejects(device(relay, 'damaged', { dir: a.dir }), { code: 'corrupt', message: /local store/ })
  }
})

test('a handler that takes over during a write misses nothing', async (t) => {
  await (await device(relay, 'remount')).send('one')

  const stream = await open({ url: relay.url, stream: 'remount', epoch: 0, key: streamKey, store: fileStore(await relay.tempDir()) })
  t.after(() => stream.close())

  const first = new AbortController()
  await new Promise((resolve) => stream.sync({ apply: resolve }, first.signal))
  first.abort()

  const items = []
  await stream.sync({ apply: (more) => items.push(...more) })
  assert.equal(items.length, 1)
})

test('a snapshot replaces the stored entries', async () => {
  const a = await device(relay, 'compact', { without: ['merge'] })
  await a.send(...numbered('line', 1000))
  await until(async () => (await readdir(join(a.dir, 'compact'))).length === 1)

  const again = await device(relay, 'compact', { dir: a.dir })
  assert.deepEqual([again.loads, again.applied, again.lines], [1, [], a.lines])
})

test('a program that closes right after a flush leaves a snapshot', async () => {
  const writer = await device(relay, 'script', { without: ['merge'] })
  await writer.send(...numbered('line', 1000))
  await writer.stream.close()

  const reader = await device(relay, 'script')
  await reader.synced
  assert.equal(reader.loads, 1)
  assert.equal(reader.lines.size, 1000)
})

test('processes that share a directory lose no write', async () => {
  // Each record holds a counter that is one higher than the last. Every third one replaces the others.
  const script = `
    import assert from 'node:assert'
    import { fileStore, open } from ${JSON.stringify(import.meta.resolve('hearth-client'))}
    const journal = fileStore(process.argv[1])('counter')
    for (let done = 0, known = 0; done < 60; ) {
      const { records, last } = await journal.read(known)
      records.forEach((record, i) => assert.equal(record[0], last - records.length + i + 1))
      known = last
      done += (await journal.write(last, Uint8Array.of(last + 1), last % 3 ? 'append' : 'replace')) ? 1 : 0
    }`
  const dir = await relay.tempDir()
  await Promise.all([1, 2, 3].map(() => promisify(execFile)(process.execPath, ['--input-type=module', '-e', script, dir])))

  const { last } = await fileStore(dir)('counter').read(0)
  assert.equal(last, 180)
})
