import assert from 'node:assert/strict'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileStore, open } from 'hearth-client'
import { closeAll, device, passphrase, readLog, streamKey } from './app.js'
import { startSwitch } from './proxy.js'
import { startRelay, until } from './relay.js'
import { toReleasedStore } from './released.js'

const cure = /another account.*indexedDBStore\(prefix\).*reset\(\)/
const otherPassphrase = { key: undefined, passphrase: 'other words' }

/** Starts a relay with two accounts. The first has a store with the line "sent" in its copy and "queued" in its queue. */
async function setUp(t, { keyless = false } = {}) {
  const relay = await startRelay()
  t.after(() => closeAll(relay))

  const first = keyless ? undefined : await relay.addKey('first', '--space', 'first')
  const second = await relay.addKey('second', '--space', 'second')
  const line = await startSwitch(t, relay)
  const app = await device(line, 'notes', { accessKey: first })
  await app.send('sent')

  line.up = false
  await app.add('queued')
  await app.stream.close()
  return { relay, offline: line, dir: app.dir, first, second }
}

/** Checks that a device is refused, shows nothing, and queues nothing. */
async function assertRefused(app, code) {
  await assert.rejects(app.synced, { code, message: cure })
  assert.deepEqual([app.applied, app.loads, app.stream.status.queued], [[], 0, 0])

  await assert.rejects(app.add('stray'), { code })
  await assert.rejects(app.stream.flush(), { code })
  assert.equal(app.stream.status.unsaved, true)
  await app.stream.close()
}

/** Checks that the store of setUp still has its lines, and no others. */
async function assertSyncs(relay, dir, accessKey) {
  const app = await device(relay, 'notes', { dir, accessKey })
  assert.deepEqual([...app.lines], ['sent', 'queued'])
  await app.stream.flush()
  await app.stream.close()
  assert.deepEqual(await readLog(relay, 'notes', { accessKey }), ['sent', 'queued'])
}

async function readStore(dir) {
  const names = await readdir(join(dir, 'notes'))
  return Buffer.concat(await Promise.all(names.map((name) => readFile(join(dir, 'notes', name)))))
}

for (const released of [false, true]) {
  test(`another account neither sees nor changes ${released ? 'a store of release 0.12' : 'the store'}`, async (t) => {
    const { relay, dir, first, second } = await setUp(t)
    if (released) {
      await toReleasedStore(dir, 'notes')
    }
    const before = await readStore(dir)

    await assertRefused(await device(relay, 'notes', { dir, accessKey: second }), 'not_found')
    await assert.rejects(readLog(relay, 'notes', { accessKey: second }), { code: 'not_found' })

    const own = await device(relay, 'notes', { accessKey: second, ...otherPassphrase })
    await own.send('of the second')
    await assertRefused(await device(relay, 'notes', { dir, accessKey: second }), 'replaced')
    await assert.rejects(device(relay, 'notes', { dir, accessKey: second, ...otherPassphrase }), { code: 'replaced', message: cure })

    assert.deepEqual(await readStore(dir), before)
    await assertSyncs(relay, dir, first)
  })
}

test('having no access key is an account of its own', async (t) => {
  const keyed = await setUp(t)
  await assertRefused(await device(keyed.relay, 'notes', { dir: keyed.dir }), 'not_found')

  const { relay, dir, second } = await setUp(t, { keyless: true })
  await assertRefused(await device(relay, 'notes', { dir, accessKey: second }), 'not_found')
  await assertSyncs(relay, dir, await relay.addKey('in the default space'))
})

test('a replaced access key needs the relay once', async (t) => {
  const { relay, offline, dir, first } = await setUp(t)
  const accessKey = await relay.addKey('replacement', '--space', 'first')
  const message = /access key has changed/
  await assert.rejects(device(offline, 'notes', { dir, accessKey }), { code: 'unavailable', message })
  await assert.rejects(device(relay, 'notes', { dir, accessKey: 'unknown' }), { code: 'revoked', message })
  await assert.rejects(device(relay, 'notes', { dir, accessKey, ...otherPassphrase }), { code: 'wrong_passphrase' })
  await assertSyncs(relay, dir, accessKey)

  const app = await device(offline, 'notes', { dir, accessKey })
  assert.deepEqual([...app.lines], ['sent', 'queued'])
  await app.stream.close()

  const stored = await readStore(dir)
  assert.ok(!stored.includes(first) && !stored.includes(accessKey))
})

test('an unchanged access key opens without a request, also at another address', async (t) => {
  const { relay, dir, first } = await setUp(t)
  const fetch = t.mock.method(globalThis, 'fetch')

  const stream = await open({ url: relay.url, accessKey: first, stream: 'notes', epoch: 0, key: streamKey, store: fileStore(dir) })
  assert.deepEqual([fetch.mock.callCount(), stream.status.queued], [0, 1])
  await stream.close()
})

test('a store of release 0.12 opens offline, and records the key with which it syncs', async (t) => {
  const { offline, dir, first, second } = await setUp(t)
  await toReleasedStore(dir, 'notes')

  const app = await device(offline, 'notes', { dir, accessKey: first })
  assert.deepEqual([[...app.lines], app.stream.status.queued], [['sent', 'queued'], 1])
  offline.up = true
  await app.stream.flush()
  await app.stream.close()

  offline.up = false
  await assert.rejects(device(offline, 'notes', { dir, accessKey: second }), { code: 'unavailable' })
})

for (const without of [[], ['missing', 'merge']]) {
  test(`after a wipe, a reset with a new key uploads the only copy, ${without.length ? 'without' : 'with'} missing`, async (t) => {
    const { relay, offline, dir } = await setUp(t)
    await relay.wipe()
    const accessKey = await relay.addKey('new', '--space', 'first')

    const options = { dir, accessKey, without, key: undefined, passphrase }
    const app = await device(relay, 'notes', options)
    const tab = await device(relay, 'notes', options)
    await assert.rejects(app.synced, { code: 'not_found' })
    await assert.rejects(app.add('meanwhile'), { code: 'not_found' })
    assert.deepEqual(app.applied, [])

    await app.stream.reset()
    await app.stream.flush()
    await until(() => tab.lines.size === 3 && tab.stream.status.online)
    assert.deepEqual(new Set(await readLog(relay, 'notes', { accessKey })), new Set(['sent', 'queued', 'meanwhile']))
    assert.equal((await device(offline, 'notes', { dir, accessKey })).lines.size, 3)
  })
}

test('after a restore, a new key recovers by itself', async (t) => {
  const { relay, dir, first } = await setUp(t)
  const backup = await relay.backup()
  await assertSyncs(relay, dir, first)
  await relay.restore(backup)

  const accessKey = await relay.addKey('new', '--space', 'first')
  const app = await device(relay, 'notes', { dir, accessKey })
  await app.synced
  await app.stream.flush()
  assert.deepEqual(await readLog(relay, 'notes', { accessKey }), ['sent', 'queued'])
})

test('a reset with discard never shows or sends the hidden items', async (t) => {
  const { relay, dir, second } = await setUp(t)
  const app = await device(relay, 'notes', { dir, accessKey: second })
  await app.stream.reset({ discard: true })
  await app.stream.close()

  const again = await device(relay, 'notes', { dir, accessKey: second })
  await again.send('own')
  assert.deepEqual([app.applied, await readLog(relay, 'notes', { accessKey: second })], [[], ['own']])
})

test('a draft goes to another access key only through a reset', async (t) => {
  const { relay, offline, first, second } = await setUp(t)
  const draft = await device(offline, 'draft', { accessKey: first })
  await draft.add('drafted')
  await draft.stream.close()

  await assertRefused(await device(relay, 'draft', { dir: draft.dir, accessKey: second }), 'not_found')
  await assert.rejects(readLog(relay, 'draft', { accessKey: second }), { code: 'not_found' })

  const accessKey = await relay.addKey('replacement', '--space', 'first')
  const app = await device(relay, 'draft', { dir: draft.dir, accessKey })
  await app.stream.reset()
  await app.stream.flush()
  assert.deepEqual(await readLog(relay, 'draft', { accessKey }), ['drafted'])
})

test('a draft of release 0.12 belongs to the first access key that opens it', async (t) => {
  const { relay, offline, first, second } = await setUp(t)
  const { dir, stream, add } = await device(offline, 'draft', { accessKey: first })
  await add('drafted')
  await stream.close()
  await toReleasedStore(dir, 'draft')

  const app = await device(offline, 'draft', { dir, accessKey: first })
  assert.deepEqual(app.applied, ['drafted'])
  await assertRefused(await device(relay, 'draft', { dir, accessKey: second }), 'not_found')

  offline.up = true
  await app.stream.flush()
  assert.deepEqual(await readLog(relay, 'draft', { accessKey: first }), ['drafted'])
})

test('tabs with two keys of one space share the store', async (t) => {
  const { relay, offline, dir, first } = await setUp(t)
  const old = await device(offline, 'notes', { dir, accessKey: first })
  const updated = await device(relay, 'notes', { dir, accessKey: await relay.addKey('replacement', '--space', 'first') })

  await old.add('from the old tab')
  await until(() => updated.lines.has('from the old tab'))
  await updated.send('from the new tab')
  await until(() => old.lines.has('from the new tab'))
})

test('a tab stops when another account takes its store over', async (t) => {
  const { relay, offline, dir, first, second } = await setUp(t)
  const old = await device(offline, 'notes', { dir, accessKey: first })
  const other = await device(relay, 'notes', { dir, accessKey: second })
  await other.stream.reset()
  await other.send('of the second')

  await assert.rejects(old.add('of the first'), { code: 'replaced', message: /taken over/ })
  assert.ok(!old.lines.has('of the second'))
  await other.stream.flush()
  assert.ok(!(await readLog(relay, 'notes', { accessKey: second })).includes('of the first'))
})

test('a refused tab does not carry the hidden queue into a new store', async (t) => {
  const { relay, dir, second } = await setUp(t)
  const refused = await device(relay, 'notes', { dir, accessKey: second })
  await assert.rejects(refused.synced, { code: 'not_found' })

  await rm(join(dir, 'notes'), { recursive: true })
  const own = await device(relay, 'notes', { dir, accessKey: second })
  await own.synced
  refused.stream.retry()
  await assert.rejects(refused.stream.flush(), { code: 'not_found' })
  await refused.stream.close()

  await own.send('own')
  assert.deepEqual([refused.applied, await readLog(relay, 'notes', { accessKey: second })], [[], ['own']])
})
