import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { concat, utf8 } from '../dist/bytes.js'
import { Remote } from '../dist/remote.js'
import { sealSnapshot } from '../dist/snapshot.js'
import { closeAll, device, key, numbered, passphrase, readLog, streamKey } from './app.js'
import { startProxy } from './proxy.js'
import { startRelay, until } from './relay.js'

const signal = new AbortController().signal
const unmerged = { without: ['merge'] }
const manual = { without: ['merge', 'missing'] }

async function setup(t, options = unmerged) {
  const relay = await startRelay()
  t.after(() => closeAll(relay))

  const remote = new Remote({ url: relay.url, stream: 'notes' })
  const a = await device(relay, 'notes', options)
  await a.synced

  const { identity } = await remote.read(undefined, signal, 1)
  const blobs = async () => (await remote.listBlobs(identity, signal)).length
  return { relay, remote, a, blobs }
}

async function newDevice(relay) {
  const app = await device(relay, 'notes')
  await app.synced
  await app.stream.close()
  return app
}

test('after a repair, a device continues from its cursor', async (t) => {
  const { relay, remote, a } = await setup(t, manual)
  await a.send('old')
  const saved = (await remote.read(undefined, signal)).entries.at(-1).data
  const backup = await relay.backup()
  await a.send('newer than the backup')
  await a.stream.close()
  await relay.stop()

  const path = join(relay.data, 'hearth.db')
  const file = await readFile(path)
  for (let at = file.indexOf(saved); at >= 0; at = file.indexOf(saved)) {
    file[at] ^= 1
  }
  await writeFile(path, file)
  await assert.rejects(relay.run('verify'))
  await relay.run('verify', '--repair', '--from', backup)
  await relay.start()

  // Without Handler.missing, a refused cursor would end the sync.
  const again = await device(relay, 'notes', { dir: a.dir, ...manual })
  await again.synced
  await again.send('after')
  assert.deepEqual(await readLog(relay, 'notes'), ['old', 'newer than the backup', 'after'])
})

test('after a restore, devices push what the relay lacks', async (t) => {
  const { relay, a } = await setup(t)
  const away = await device(relay, 'notes')
  await a.send('old')
  const backup = await relay.backup()

  await away.send('from away')
  await until(() => a.lines.has('from away'))
  await a.stream.close()
  await away.send('only away')
  await away.stream.close()
  await relay.restore(backup)

  // This device is ahead. Its writes then make the other one diverge.
  const first = await device(relay, 'notes', { dir: a.dir })
  await first.synced
  await first.send('new 1')
  await first.send('new 2')

  const second = await device(relay, 'notes', { dir: away.dir })
  await second.synced
  await second.stream.flush()
  assert.deepEqual((await readLog(relay, 'notes')).sort(), ['from away', 'new 1', 'new 2', 'old', 'only away'])
})

test('without Handler.missing, the app decides, and reset sends the lost items once, before the queue', async (t) => {
  const { relay, a } = await setup(t, manual)
  const b = await device(relay, 'notes', manual)
  await a.send('old')
  const backup = await relay.backup()

  await b.send('lost of b')
  await a.send('lost of a')
  await until(() => b.lines.has('lost of a'))
  await relay.restore(backup)
  await assert.rejects(a.send('queued'), { code: 'ahead', message: /only copy.*send them again/ })

  for (const { stream } of [a, b]) {
    await stream.reset()
    await stream.flush()
    assert.deepEqual(await readLog(relay, 'notes'), ['old', 'lost of b', 'lost of a', 'queued'])
  }
})

test('without Handler.missing, reset fills a recreated stream, and one with another key', async (t) => {
  const { relay, a } = await setup(t, { ...manual, passphrase, initial: [utf8('title')] })
  await a.send('mine')

  await relay.wipe()
  await a.stream.reset()
  await a.stream.flush()
  assert.deepEqual(await readLog(relay, 'notes'), ['title', 'mine'])

  await relay.wipe()
  const other = await device(relay, 'notes', { key: undefined, passphrase, initial: [utf8('theirs')] })
  await a.stream.reset()
  await a.stream.flush()
  assert.deepEqual(await readLog(relay, 'notes', { key: other.stream.key }), ['theirs', 'title', 'mine'])
})

test('without Handler.missing, reset keeps a snapshot whose entries the relay has', async (t) => {
  const { relay, a, blobs } = await setup(t, manual)
  await a.send(...numbered('line', 1000))
  assert.equal(await blobs(), 1)
  await a.send('old')
  const backup = await relay.backup()

  await a.send('lost')
  await relay.restore(backup)
  await a.stream.reset()
  await a.stream.flush()
  await a.stream.close()
  assert.deepEqual(await readLog(relay, 'notes'), [...numbered('line', 1000), 'old', 'lost'])

  const again = await device(relay, 'notes', { dir: a.dir })
  assert.deepEqual([again.loads, again.lines], [1, a.lines])
})

test('without Handler.missing, reset refuses if only a snapshot has the lost items', async (t) => {
  const { relay, a } = await setup(t, manual)
  const refusal = { code: 'handler', message: /only in a snapshot.*missing.*discard/ }
  const backup = await relay.backup()
  await a.send(...numbered('line', 1000))

  await relay.restore(backup)
  await assert.rejects(a.stream.reset(), refusal, 'ahead')

  const other = await device(relay, 'notes', manual)
  await other.send(...numbered('other', 1100))
  await assert.rejects(a.stream.reset(), refusal, 'diverged')

  await relay.wipe()
  await assert.rejects(a.stream.reset(), refusal, 'not_found')
  await assert.rejects(readLog(relay, 'notes'), { code: 'not_found' })

  await other.stream.reset({ discard: true })
  await assert.rejects(a.stream.reset(), refusal, 'replaced')
  await a.stream.close()

  const updated = await device(relay, 'notes', { dir: a.dir })
  await updated.stream.reset()
  await updated.stream.flush()
  assert.deepEqual(await readLog(relay, 'notes'), numbered('line', 1000))
})

test('reset keeps a snapshot that another tab takes meanwhile', async (t) => {
  const { relay, a } = await setup(t, manual)
  let duringRead
  const proxy = await startProxy(t, relay, async ({ url }, forward) => {
    const response = await forward()
    if (url.includes('after=1.')) {
      await duringRead?.()
    }
    return response
  })

  await a.send('old')
  const tab = await device(proxy, 'notes', { ...manual, dir: a.dir })
  duringRead = () => a.send(...numbered('line', 1000))
  await assert.rejects(tab.stream.reset(), { code: 'unavailable', message: /call reset again/ })

  await tab.stream.reset()
  assert.equal(tab.stream.status.queued, 0)
})

test('reset with discard drops the lost items and the queue, and closes every tab', async (t) => {
  const { relay, a } = await setup(t, manual)
  const tab = await device(relay, 'notes', { ...manual, dir: a.dir })
  await a.send('old')
  const backup = await relay.backup()

  await a.send('lost')
  await relay.restore(backup)
  await assert.rejects(a.send('queued'), { code: 'ahead' })
  await a.stream.reset({ discard: true })

  for (const app of [a, tab]) {
    await until(() => app.stream.status.error?.code === 'closed')
    await assert.rejects(app.add('depends on lost'), { code: 'closed', message: /empty state/ })
  }

  const again = await device(relay, 'notes', { dir: a.dir })
  await again.stream.reset()
  await again.send('new')
  assert.deepEqual([...again.lines], ['old', 'new'])
  assert.deepEqual(await readLog(relay, 'notes'), ['old', 'new'])
})

test('a new device starts at a snapshot, also after a restore behind a later one', async (t) => {
  const { relay, a, blobs } = await setup(t)
  await a.send(...numbered('first', 1000))
  await until(async () => (await blobs()) === 1)
  await a.send('tail')

  const b = await newDevice(relay)
  assert.deepEqual([b.loads, b.applied, b.lines], [1, ['tail'], a.lines])

  const backup = await relay.backup()
  await a.send(...numbered('second', 1000))
  await until(async () => (await blobs()) === 2)

  await relay.restore(backup)
  await until(async () => (await newDevice(relay)).lines.size === 2001)
  assert.equal((await readLog(relay, 'notes')).length, 2001)

  // The new history passes the position of the snapshot that the restore left.
  const writer = await device(relay, 'notes', { without: ['merge', 'save'] })
  await writer.send(...numbered('third', 1100))
  const c = await newDevice(relay)
  assert.deepEqual([c.loads, c.lines], [1, writer.lines])
})

test('a check of a backup takes a stream with snapshots for no locked folder', async (t) => {
  const { relay, a, blobs } = await setup(t)
  await a.send(...numbered('line', 1000))
  await until(async () => (await blobs()) === 1)

  const report = await relay.run('restore', '--dry-run', await relay.backup())
  assert.match(report, /^result +intact$/m)
  assert.match(report, /^notes .*another app's data$/m)
})

test('junk blobs only make a new device read the log', async (t) => {
  const { relay, remote, a, blobs } = await setup(t)
  await a.send(...numbered('line', 1000))
  await until(async () => (await blobs()) === 1)
  await a.send('tail')

  const { end } = await remote.read(undefined, signal)
  const put = (blob) => remote.putBlob(end.identity, blob, signal)
  const header = sealSnapshot(key, end, utf8(''), 0).subarray(0, 56)
  const moved = sealSnapshot(key, { ...end, position: 1000 }, utf8('forged'), 0).subarray(56)

  await put(utf8('short'))
  await put(concat(header, moved))
  await put(header)
  const b = await newDevice(relay)
  assert.deepEqual([b.loads, b.lines], [1, a.lines])

  await put(concat(header, utf8('junk')))
  const c = await newDevice(relay)
  assert.deepEqual([c.loads, c.lines], [0, a.lines])
})

test('a kill at any step of the replacement loses nothing', async (t) => {
  const { relay, a } = await setup(t)
  const backup = await relay.backup()
  await a.send('only here')
  await a.stream.close()

  for (const step of ['link', 'first deletion', 'second deletion']) {
    await relay.restore(backup)

    const script = fileURLToPath(new URL('victim.js', import.meta.url))
    const child = spawn(process.execPath, [script, relay.url, a.dir, Buffer.from(streamKey).toString('hex'), step], { stdio: 'inherit' })
    assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL'])

    const again = await device(relay, 'notes', { dir: a.dir })
    await again.synced
    await again.stream.flush()
    await again.stream.close()
    assert.deepEqual(await readLog(relay, 'notes'), ['only here'])
  }
})

test('reset recreates a missing stream, and joins a replaced one', async (t) => {
  const { relay, a } = await setup(t)
  await a.send('mine')

  await relay.wipe()
  await until(() => a.stream.status.error?.code === 'not_found')
  assert.match(a.stream.status.error.message, /only copy.*send them again/)
  await assert.rejects(readLog(relay, 'notes'), { message: /not found$/ }, 'a new device has nothing to send')
  await a.stream.reset()
  await a.stream.flush()
  assert.deepEqual(await readLog(relay, 'notes'), ['mine'])
  await a.stream.close()

  await relay.wipe()
  const other = await device(relay, 'notes', { key: undefined, passphrase, initial: [utf8('theirs')] })
  const keyOnly = await device(relay, 'notes', { dir: a.dir })
  await assert.rejects(keyOnly.synced, { code: 'replaced' })
  await assert.rejects(keyOnly.stream.reset(), { code: 'wrong_passphrase' })
  await keyOnly.stream.close()

  const b = await device(relay, 'notes', { dir: a.dir, passphrase })
  await b.stream.reset()
  await b.stream.flush()
  assert.deepEqual(b.stream.key, other.stream.key)
  assert.deepEqual(await readLog(relay, 'notes', { key: b.stream.key }), ['theirs', 'mine'])
})
