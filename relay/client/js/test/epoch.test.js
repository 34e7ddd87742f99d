import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { fileStore, MAX_ITEM, open } from 'hearth-client'
import { HearthProvider } from 'hearth-client/yjs'
import * as Y from 'yjs'
import { concat, uint64, utf8 } from '../dist/bytes.js'
import { openItems } from '../dist/history.js'
import { Remote } from '../dist/remote.js'
import { openSnapshot, sealSnapshot } from '../dist/snapshot.js'
import { closeAll, device, key, numbered, streamKey } from './app.js'
import { startProxy, startSwitch } from './proxy.js'
import { startRelay, until } from './relay.js'
import { toReleasedStore } from './released.js'

let relay
before(async () => {
  relay = await startRelay()
})
after(() => closeAll(relay))

const { signal } = new AbortController()
const text = (data) => Buffer.from(data).toString()
const upgrade = (epoch, item) => utf8(`${text(item)} from ${epoch}`)
const stopped = (app, code = 'newer_epoch') => until(() => app.stream.status.error?.code === code)

/** Returns the epochs before which apps have reported to stop. */
const stuckReports = (fetches) => fetches.mock.calls.map((call) => call.arguments[1]?.headers?.['Hearth-Stuck']).filter(Boolean)

/** Returns the relay's items as "EPOCH:ITEM". */
async function stored(stream) {
  const { entries } = await new Remote({ url: relay.url, stream }).read(undefined, signal)
  return Array.from(openItems(key, entries), ({ epoch, data }) => `${epoch}:${text(data)}`)
}

/** Returns the store of a device that has joined a stream, and has then queued each line offline. */
async function queueOffline(t, stream, options, ...lines) {
  const line = await startSwitch(t, relay)
  const app = await device(line, stream, options)
  await app.synced

  line.up = false
  for (const next of lines) {
    await app.add(next)
  }
  await app.stream.close()
  return app.dir
}

async function write(stream, options, ...lines) {
  const app = await device(relay, stream, { without: ['merge'], ...options })
  await app.send(...lines)
  await app.stream.close()
}

test('open refuses a missing or invalid epoch, and an invalid upgrade', async () => {
  await assert.rejects(device(relay, 'invalid', { epoch: undefined }), { code: 'invalid', message: /epoch is required.*hearth streams/ })
  for (const options of [...[-1, 1.5, '2', null, 2 ** 32].map((epoch) => ({ epoch })), { epoch: 1, upgrade: true }]) {
    await assert.rejects(device(relay, 'invalid', options), { code: 'invalid' })
  }
})

test('an app reports when it stops before a newer epoch, and presents its cursor once when it passes', async (t) => {
  await write('present', { epoch: 1 }, 'old')
  await write('present', { epoch: 2 }, 'new')

  const fetches = t.mock.method(globalThis, 'fetch')
  const count = (pattern) => fetches.mock.calls.filter((call) => pattern.test(call.arguments[0])).length

  const old = await device(relay, 'present', { epoch: 1 })
  await assert.rejects(old.synced, { code: 'newer_epoch' })
  await old.stream.close()
  assert.equal(count(/present\/entries\?limit=1&after=2\./), 1)
  assert.deepEqual(stuckReports(fetches), ['2'])

  const updated = await device(relay, 'present', { epoch: 2, dir: old.dir })
  await updated.synced
  assert.equal(count(/watch=present:3\..*timeout=0/), 1)

  await updated.send('more')
  assert.equal(count(/watch=present:.*timeout=0/), 1)
})

test('an old app stops before newer data, and its update converts the queue', async (t) => {
  const dir = await queueOffline(t, 'stop', { epoch: 1 }, 'bread')
  await write('stop', { epoch: 1 }, 'old')
  await write('stop', { epoch: 2 }, 'new')

  const old = await device(relay, 'stop', { epoch: 1, dir })
  await assert.rejects(old.synced, { code: 'newer_epoch' })
  await old.add('late')
  await assert.rejects(old.stream.flush(), { code: 'newer_epoch' })
  await assert.rejects(old.stream.reset(), { code: 'newer_epoch' })
  assert.deepEqual(old.applied, ['bread', 'old'])
  await old.stream.close()

  const updated = await device(relay, 'stop', { epoch: 2, upgrade, dir })
  assert.deepEqual(updated.epochs, [1, 1, 1])
  await updated.send('jam')
  assert.deepEqual(await stored('stop'), ['1:old', '2:new', '2:bread from 1', '2:late from 1', '2:jam'])
})

test('an old app stops while it follows, and at a stream that starts in a newer epoch', async () => {
  const old = await device(relay, 'live', { epoch: 0 })
  await old.synced
  await write('live', { epoch: 1 }, 'new')
  await stopped(old)
  assert.deepEqual(old.applied, [])

  await write('born', { epoch: 2 })
  await assert.rejects((await device(relay, 'born', { epoch: 1 })).synced, { code: 'newer_epoch' })
})

test('old items are sent unchanged while the relay accepts them, and are not merged with new items', async (t) => {
  const dir = await queueOffline(t, 'first', { epoch: 1 }, 'a', 'b', 'c')
  const line = await startSwitch(t, relay, false)
  const updated = await device(line, 'first', { epoch: 2, upgrade: assert.fail, dir })
  await updated.add('d')
  await updated.add('e')

  line.up = true
  await updated.stream.flush()
  assert.deepEqual(await stored('first'), ['1:a', '1:b', '1:c', '2:d\ne'])
})

test('the items that an app without an epoch has stored are converted from epoch 0', async (t) => {
  const dir = await queueOffline(t, 'none', {}, 'a', 'b')
  await toReleasedStore(dir, 'none')
  await write('none', { epoch: 1 }, 'new')
  await write('none', { epoch: 1, upgrade, dir })
  assert.deepEqual(await stored('none'), ['1:new', '1:a from 0', '1:b from 0'])
})

test('a failed conversion keeps the queue, and reading goes on', async (t) => {
  const dir = await queueOffline(t, 'fails', { epoch: 1 }, 'kept')
  await write('fails', { epoch: 2 }, 'new')

  const cases = [
    [undefined, 'handler', /pass upgrade/],
    [() => assert.fail('no such format'), 'handler', /no such format/],
    [async (_, item) => item, 'handler', /async/],
    [() => new Uint8Array(MAX_ITEM + 1), 'too_large', /16 MB/],
  ]
  for (const [i, [upgrade, code, message]] of cases.entries()) {
    const app = await device(relay, 'fails', { epoch: 2, upgrade, dir })
    await assert.rejects(app.stream.flush(), { code, message })
    await write('fails', { epoch: 2 }, `other ${i}`)
    await until(() => app.lines.has(`other ${i}`))
    assert.equal(app.stream.status.queued, 1)
    await app.stream.close()
  }

  await write('fails', { epoch: 2, upgrade, dir })
  assert.equal((await stored('fails')).at(-1), '2:kept from 1')
})

test('an old and an updated tab share a store', async (t) => {
  const line = await startSwitch(t, relay)
  const old = await device(line, 'tabs', { epoch: 1 })
  await old.synced
  line.up = false

  await old.add('before')
  const updated = await device(line, 'tabs', { epoch: 2, upgrade, dir: old.dir })
  await updated.add('new')
  await stopped(old)
  await old.add('after')
  await until(() => updated.lines.has('after'))
  assert.deepEqual(updated.epochs, [1, 1])

  line.up = true
  await updated.stream.flush()
  assert.deepEqual(await stored('tabs'), ['1:before', '2:new', '2:after from 1'])
  assert.deepEqual([...old.lines], ['before', 'after'])
})

test("an app that had no epoch sends its stored items unchanged with the stream's epoch", async (t) => {
  for (const epoch of [0, 3]) {
    const stream = `stated-${epoch}`
    const dir = await queueOffline(t, stream, { epoch }, 'a', 'b')
    await toReleasedStore(dir, stream)

    await write(stream, { epoch, dir }, 'c')
    assert.deepEqual(await stored(stream), [`${epoch}:a`, `${epoch}:b`, `${epoch}:c`])
  }
})

test("an update creates a draft's stream in the draft's epoch", async (t) => {
  const draft = await device(await startSwitch(t, relay, false), 'draft', { epoch: 1, initial: [utf8('template')] })
  await draft.add('old')
  await draft.stream.close()

  await write('draft', { epoch: 2, initial: [utf8('new template')], dir: draft.dir }, 'new')
  assert.deepEqual(await stored('draft'), ['1:template', '1:old', '2:new'])
})

test('a reset keeps the epochs of lost items, and tells `missing` those of the history', async (t) => {
  await write('reset', { epoch: 1 }, 'kept')
  const backup = await relay.backup()
  await write('reset', { epoch: 1 }, 'lost')
  await write('reset', { epoch: 2 }, 'lost too')
  const dir = await queueOffline(t, 'reset', { epoch: 2 }, 'queued')
  await relay.restore(backup)

  const app = await device(relay, 'reset', { epoch: 3, dir, without: ['missing'] })
  await assert.rejects(app.synced, { code: 'ahead' })
  await app.stream.reset()
  await app.stream.flush()
  const want = ['1:kept', '1:lost', '2:lost too', '2:queued']
  assert.deepEqual(await stored('reset'), want)
  await app.stream.close()

  const stream = await open({ url: relay.url, stream: 'reset', key: streamKey, store: fileStore(dir), epoch: 3 })
  t.after(() => stream.close())
  await stream.sync({ apply() {}, missing: (_, items, epochOf) => [utf8(Array.from(items, epochOf).join())] })
  await stream.reset()
  await stream.flush()
  assert.deepEqual(await stored('reset'), [...want, '3:1,1,2,2'])
})

test('a reset recognizes a lost item that another device has converted', async (t) => {
  const backup = await relay.backup()
  await write('twice', { epoch: 1 }, 'add')
  await write('twice', { epoch: 2 }, 'delete')
  const dirs = [await queueOffline(t, 'twice', { epoch: 2 }), await queueOffline(t, 'twice', { epoch: 2 })]
  await relay.restore(backup)

  for (const dir of dirs) {
    const app = await device(relay, 'twice', { epoch: 2, upgrade, dir, without: ['missing', 'merge'] })
    await assert.rejects(app.synced)
    await app.stream.reset()
    await app.stream.flush()
  }
  assert.deepEqual(await stored('twice'), ['2:add from 1', '2:delete'])
})

test('an update that has only read can be taken back', async (t) => {
  await write('rollback', { epoch: 1 }, 'first')
  const dir = await queueOffline(t, 'rollback', { epoch: 1 })
  await write('rollback', { epoch: 1 }, ...numbered('line', 1000))

  for (const epoch of [2, 1]) {
    const app = await device(relay, 'rollback', { epoch, dir })
    await app.synced
    await app.stream.flush()
    await app.stream.close()
    assert.equal(app.lines.size, 1001)
  }
})

test('a snapshot authenticates its epoch', () => {
  const cursor = { position: 1000, identity: new Uint8Array(16), link: new Uint8Array(32) }
  const snapshot = sealSnapshot(key, cursor, utf8('state'), 2)
  assert.equal(text(openSnapshot(key, snapshot)), 'state')

  for (const forged of [snapshot.with(60, 1), Uint8Array.of(...snapshot.subarray(0, 56), ...snapshot.subarray(61))]) {
    assert.throws(() => openSnapshot(key, forged), { code: 'corrupt' })
  }
})

test('a newer snapshot stops an old app, from the relay and from the store', async (t) => {
  await write('snapshot', { epoch: 2 }, ...numbered('line', 1000))
  const updated = await device(relay, 'snapshot', { epoch: 3 })
  await updated.synced
  assert.deepEqual([updated.loads, updated.epochs], [1, [2]])

  const fetches = t.mock.method(globalThis, 'fetch')
  for (const dir of [undefined, updated.dir]) {
    const old = await device(relay, 'snapshot', { epoch: 1, dir })
    await assert.rejects(old.synced, { code: 'newer_epoch' })
    assert.equal(old.lines.size, 0)
  }
  assert.deepEqual(stuckReports(fetches), ['2']) // the device with the store has the update
})

test('a snapshot without an epoch loads, unless it may hold newer data', async () => {
  await write('legacy', { epoch: 2 }, 'new')
  await write('legacy', { epoch: 2, without: ['merge', 'save'] }, ...numbered('line', 1000))

  const remote = new Remote({ url: relay.url, stream: 'legacy' })
  const { position, identity, link } = (await remote.read(undefined, signal)).end
  const header = concat(uint64(position), identity, link)
  const piece = key.sealPiece(utf8('new'), concat(utf8('hearth/snapshot/v1'), header))
  await remote.putBlob(identity, concat(header, piece), signal)

  const current = await device(relay, 'legacy', { epoch: 2 })
  await current.synced
  assert.deepEqual([current.loads, current.epochs], [1, [0]])

  const old = await device(relay, 'legacy', { epoch: 1 })
  await assert.rejects(old.synced, { code: 'newer_epoch' })
  assert.equal(old.lines.size, 0)
})

test('a stored batch that a snapshot covers is not converted', async (t) => {
  await write('covered', { epoch: 1 })
  let cut = false
  const line = await startProxy(t, relay, async ({ method }, forward) => {
    cut ||= method === 'POST'
    const response = await forward()
    return cut ? undefined : response
  })

  const old = await device(line, 'covered', { epoch: 1 })
  await old.add('once')
  await until(async () => (await stored('covered')).length === 1)
  await old.stream.close()
  await write('covered', { epoch: 2 }, ...numbered('line', 1000))

  const updated = await device(relay, 'covered', { epoch: 2, upgrade, dir: old.dir })
  await updated.stream.flush()
  assert.equal(updated.loads, 1)
  assert.equal((await stored('covered')).length, 1001)
})

test('an old page never sees a new kind of block, and its Yjs updates are sent unchanged', async (t) => {
  async function page(epoch, dir) {
    const stream = await open({ url: relay.url, stream: 'yjs', create: true, key: streamKey, store: fileStore(dir), epoch })
    t.after(() => stream.close())
    const doc = new Y.Doc()
    return { stream, provider: new HearthProvider(stream, doc), blocks: doc.getMap() }
  }

  const dir = await relay.tempDir()
  const old = await page(1, dir)
  old.blocks.observe(() => old.blocks.delete('table')) // as an editor does with an unknown block
  await old.provider.synced

  const other = await page(2, await relay.tempDir())
  other.blocks.set('table', 1)
  await stopped(old)
  old.blocks.set('text', 2)
  await old.stream.close()

  const reloaded = await page(2, dir)
  await reloaded.stream.flush()
  await until(() => other.blocks.has('text'))
  assert.deepEqual(other.blocks.toJSON(), { table: 1, text: 2 })

  const cached = await page(1, dir)
  await assert.rejects(cached.provider.loaded, { code: 'newer_epoch' })
})
