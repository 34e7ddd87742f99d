// Which items a reset sends again, and in which order.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { concat, random, utf8 } from '../dist/bytes.js'
import { Remote } from '../dist/remote.js'
import { closeAll, device, key, numbered, readLog, streamKey } from './app.js'
import { startFreezer, startProxy } from './proxy.js'
import { startRelay, until } from './relay.js'

const HOUR = 3_600_000
const signal = new AbortController().signal
const manual = { without: ['merge', 'missing'] }

async function setup(t) {
  const relay = await startRelay()
  t.after(() => closeAll(relay))
  return relay
}

async function join(relay, options = manual) {
  const app = await device(relay, 'tasks', options)
  await app.synced
  return app
}

async function reset(...apps) {
  for (const { stream } of apps) {
    await stream.reset()
    await stream.flush()
  }
}

async function assertLog(relay, want) {
  assert.deepEqual(await readLog(relay, 'tasks', { epoch: 2 }), want)
}

/** Stops both clocks, and returns their values for the test to change. Timers still run. */
function stopClocks(t) {
  const clocks = { wall: Date.now(), monotonic: performance.now() }
  t.mock.method(Date, 'now', () => clocks.wall)
  t.mock.method(performance, 'now', () => clocks.monotonic)
  return clocks
}

test('the relay and the store keep a lost item that equals an earlier item', async (t) => {
  const relay = await setup(t)
  const a = await join(relay)
  await a.send('add:milk', 'del:milk')
  const backup = await relay.backup()
  await a.send('add:milk', 'add:tea')

  await relay.restore(backup)
  await reset(a)
  await a.stream.close()

  const want = ['add:milk', 'del:milk', 'add:milk', 'add:tea']
  await assertLog(relay, want)
  await relay.stop()
  const offline = await device(relay, 'tasks', { dir: a.dir, ...manual })
  assert.deepEqual(offline.applied, want)
})

test('a new equal item does not replace a lost item, even from the same writer', async (t) => {
  const relay = await setup(t)
  const a = await join(relay)
  const backup = await relay.backup()
  await a.send('+1')
  const b = await join(relay)

  await relay.restore(backup)
  await a.stream.reset({ discard: true })
  for (const dir of [a.dir, undefined]) {
    const writer = await join(relay, { dir, ...manual })
    await writer.send('+1')
  }

  await reset(b)
  await assertLog(relay, ['+1', '+1', '+1'])
})

test('resent items are not merged, and are recognized after a second restore', async (t) => {
  const relay = await setup(t)
  const merging = { without: ['missing'] }
  const a = await join(relay, merging)
  const backup = await relay.backup()
  await a.send('+1')
  await a.send('+1')
  const early = await join(relay, merging)
  await early.stream.close()
  await a.send('+1')
  const late = await join(relay, merging)

  await relay.restore(backup)
  const first = await device(relay, 'tasks', { dir: early.dir, ...merging })
  await reset(first, a)
  await assertLog(relay, ['+1', '+1', '+1'])

  await relay.restore(backup)
  await reset(a, late, first)
  await assertLog(relay, ['+1', '+1', '+1'])
})

for (const epoch of [1, 2]) {
  test(`a stream that is recreated in epoch ${epoch} has the initial item of another client once`, async (t) => {
    const relay = await setup(t)
    const backup = await relay.backup()
    const items = ['title', 'title'].map((item) => key.sealItem(utf8(item), random(16), 1))
    await new Remote({ url: relay.url, stream: 'tasks' }).append(undefined, 1, [streamKey.subarray(32), ...items], signal)

    const title = epoch === 1 ? 'title' : 'title!'
    const upgrade = (_, item) => concat(item, utf8('!'))
    const a = await join(relay, { ...manual, epoch, upgrade, initial: [utf8(title)] })
    const b = await join(relay, { ...manual, epoch: 2, upgrade })

    await relay.restore(backup)
    await reset(a, b)
    await assertLog(relay, [title, title])
  })
}

test('a reset recognizes a queued batch that another device has resent', async (t) => {
  const relay = await setup(t)
  let hideItems = false
  const proxy = await startProxy(t, relay, async (_, forward) => {
    const response = await forward()
    return hideItems && response.body.includes(key.id) ? undefined : response
  })
  const a = await join(proxy)
  const b = await join(relay)
  const backup = await relay.backup()
  await a.send('add:milk')

  hideItems = true
  await a.add('del:milk')
  await until(() => b.lines.has('del:milk'))
  await a.stream.close()
  await relay.restore(backup)

  const again = await device(relay, 'tasks', { dir: a.dir, ...manual })
  assert.equal(again.stream.status.queued, 1)
  await reset(b, again)
  await assertLog(relay, ['add:milk', 'del:milk'])
})

test('a batch that overtakes a lost item despite the check is repeated after that item', async (t) => {
  const relay = await setup(t)
  let beforeWrite
  const proxy = await startProxy(t, relay, async ({ method }, forward) => {
    if (method === 'POST') {
      await beforeWrite?.()
    }
    return forward()
  })
  const a = await join(proxy)
  const backup = await relay.backup()
  await a.send('add:milk')
  const b = await join(relay)

  beforeWrite = () => {
    beforeWrite = undefined
    return relay.restore(backup)
  }
  await assert.rejects(a.send('del:milk'), { code: /ahead|diverged/ })
  await until(async () => (await readLog(relay, 'tasks')).includes('del:milk'))

  await reset(b, a)
  await assertLog(relay, ['del:milk', 'add:milk', 'del:milk'])
})

const sleeps = [
  { webSocket: true, clock: 'wall', step: HOUR },
  { webSocket: false, clock: 'wall', step: HOUR },
  { webSocket: true, clock: 'wall', step: -HOUR },
  { webSocket: false, clock: 'monotonic', step: HOUR },
  { webSocket: true, clock: 'wall', step: HOUR, missing: true },
]

for (const sleep of sleeps) {
  test(`a device that sleeps through a restore keeps the order: ${JSON.stringify(sleep)}`, async (t) => {
    const relay = await setup(t)
    const proxy = await startFreezer(t, relay, sleep)
    const clocks = stopClocks(t)
    const a = await join(proxy, sleep.missing ? {} : manual)
    const backup = await relay.backup()
    await a.send('add:milk')

    await until(() => proxy.waiting.size > 0)
    proxy.freeze()
    await relay.restore(backup)
    clocks[sleep.clock] += sleep.step

    if (sleep.missing) {
      await a.send('del:milk')
    } else {
      await assert.rejects(a.send('del:milk'), { code: 'ahead' })
      await reset(a)
    }
    await assertLog(relay, ['add:milk', 'del:milk'])
  })
}

test('a burst of writes needs no read for each batch', async (t) => {
  const relay = await setup(t)
  const proxy = await startFreezer(t, relay, { webSocket: true })
  const clocks = stopClocks(t)
  const a = await join(proxy)

  proxy.requests.length = 0
  for (const line of numbered('line', 30)) {
    clocks.wall += 60
    await a.send(line)
  }

  // A batch that returns slowly causes a read too.
  const reads = proxy.requests.filter((request) => request.includes('/entries?'))
  assert.ok(reads.length < 10, `${reads.length} reads`)
})
