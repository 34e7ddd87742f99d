import assert from 'node:assert/strict'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { fileStore, MAX_ITEM, open } from 'hearth-client'
import { utf8 } from '../dist/bytes.js'
import { Remote } from '../dist/remote.js'
import { closeAll, device, key, numbered, passphrase, readLog, streamKey } from './app.js'
import { startProxy } from './proxy.js'
import { startRelay, until } from './relay.js'

const relay = await startRelay({ quotas: { small: '20 kB' } })
after(() => closeAll(relay))

const signal = new AbortController().signal

async function appendRaw(stream, epoch, ...entries) {
  const remote = new Remote({ url: relay.url, stream })
  const { identity } = await remote.read(undefined, signal, 1)
  return remote.append(identity, epoch, entries, signal)
}

async function exchange(via, name) {
  const a = await device(via, name)
  const b = await device(via, name)

  for (const round of numbered('round', 3)) {
    await Promise.all([a.send(...numbered(`a${round}`, 5)), b.send(...numbered(`b${round}`, 5))])
  }
  await until(() => a.applied.length === 30 && b.applied.length === 30)

  assert.deepEqual(a.applied, b.applied)
  assert.deepEqual(await readLog(relay, name), a.applied)
  assert.deepEqual(a.stream.status, { online: true, queued: 0, unsaved: false, error: undefined })
  await Promise.all([a.stream.close(), b.stream.close()])
}

test('two devices exchange items on the live socket', async (t) => {
  const fetches = t.mock.method(globalThis, 'fetch')
  await exchange(relay, 'socket')
  assert.ok(!fetches.mock.calls.some((call) => call.arguments[0].includes('/v1/wait')))
})

test('two devices exchange items by long polls', async (t) => {
  await exchange(await startProxy(t, relay, (_, forward) => forward()), 'poll')
})

test('two creators agree on one key and one set of initial items', async () => {
  const create = (line) => device(relay, 'creators', { key: undefined, passphrase, initial: [utf8(line)] })
  const [a, b] = await Promise.all([create('a'), create('b')])
  await Promise.all([a.synced, b.synced])

  assert.deepEqual(a.stream.key, b.stream.key)
  assert.equal(a.applied.length, 1)
  assert.deepEqual(a.applied, b.applied)
})

test('a foreign entry stops neither reading nor writing', async () => {
  const a = await device(relay, 'foreign')
  await a.synced
  await appendRaw('foreign', 0, utf8('junk'), new Uint8Array(), streamKey.subarray(32))

  await a.send('one', 'two')
  assert.deepEqual(await readLog(relay, 'foreign'), ['one', 'two'])
})

test('a foreign entry in a higher epoch stops an app until the app states that epoch', async () => {
  const a = await device(relay, 'raised')
  await a.synced
  await appendRaw('raised', 9, utf8('junk'))
  await until(() => a.stream.status.error?.code === 'newer_epoch')
  await a.add('one')
  await a.stream.close()

  const updated = await device(relay, 'raised', { dir: a.dir, epoch: 9, upgrade: (_, item) => item })
  await updated.send('two')
  assert.deepEqual(await readLog(relay, 'raised', { epoch: 9 }), ['one', 'two'])
})

test('an authentic item of an unknown format stops the stream', async () => {
  const a = await device(relay, 'format')
  await a.synced
  await appendRaw('format', 0, key.seal(Uint8Array.of(3), utf8('efema/entry/v1\0\0\0\0')))
  await until(() => a.stream.status.error?.code === 'corrupt')
})

test('a batch whose response is lost is stored once, also after a restart', async (t) => {
  const first = await device(relay, 'lost')
  await first.synced
  await first.stream.close()

  let written = false
  const proxy = await startProxy(t, relay, async ({ method }, forward) => {
    written ||= method === 'POST'
    const cut = written
    const response = await forward()
    return cut || written ? undefined : response
  })
  const a = await device(proxy, 'lost', { dir: first.dir })
  await a.add('one')
  await until(async () => (await readLog(relay, 'lost')).length > 0)
  await a.add('two')
  await a.stream.close()

  const again = await device(relay, 'lost', { dir: a.dir })
  await again.stream.flush()
  assert.deepEqual(await readLog(relay, 'lost'), ['one', 'two'])
})

test('a batch that a proxy finds too large is split', async (t) => {
  const proxy = await startProxy(t, relay, ({ body }, forward) => (body.length > 500 ? { status: 413 } : forward()))
  const a = await device(proxy, 'split', { without: ['merge'] })

  await a.send(...numbered('line', 20))
  assert.deepEqual(await readLog(relay, 'split'), numbered('line', 20))
  await assert.rejects(a.send('x'.repeat(500)), { code: 'too_large' })
})

test('a changed entry breaks the chain', async (t) => {
  await (await device(relay, 'chain')).send('one')

  const proxy = await startProxy(t, relay, async ({ url }, forward) => {
    const response = await forward()
    if (url.includes('after=1.')) {
      response.body[response.body.length - 10] ^= 1
    }
    return response
  })
  await assert.rejects(readLog(proxy, 'chain'), { code: 'corrupt', message: /entry 2 breaks the hash chain/ })
})

test('the page of a captive portal is retried', async (t) => {
  let captive = false
  const proxy = await startProxy(t, relay, (_, forward) => (captive ? { status: 200, body: '<html>' } : forward()))
  const a = await device(proxy, 'portal')

  captive = true
  await a.add('one')
  await until(() => a.stream.status.error?.code === 'unavailable')

  captive = false
  await a.stream.flush()
  assert.deepEqual(await readLog(relay, 'portal'), ['one'])
})

test('a wrong passphrase or key is refused, by the relay and by the store', async () => {
  const a = await device(relay, 'locked')
  await a.synced
  await assert.rejects(device(relay, 'locked', { key: undefined, passphrase: 'wrong' }), { code: 'wrong_passphrase' })
  await assert.rejects(device(relay, 'locked', { dir: a.dir, key: new Uint8Array(32) }), { code: 'wrong_passphrase' })
  await assert.rejects(device(relay, 'locked', { key: streamKey.subarray(0, 100) }), { code: 'wrong_passphrase' })
  await device(relay, 'locked', { key: streamKey.subarray(0, 32) })
})

test('a revoked key stops the stream and keeps the queue', async () => {
  const a = await device(relay, 'revoked', { accessKey: await relay.addKey('old') })
  await a.synced
  await relay.run('keys', 'revoke', 'old')
  await until(() => a.stream.status.error?.code === 'revoked')

  await assert.rejects(a.send('kept'), { code: 'revoked' })
  await a.stream.close()

  const again = await device(relay, 'revoked', { dir: a.dir, accessKey: await relay.addKey('new') })
  await again.stream.flush()
  assert.deepEqual(await readLog(relay, 'revoked'), ['kept'])
})

test('a device keeps reading while the relay refuses its writes', async () => {
  const accessKey = await relay.addKey('small', '--space', 'small')
  const writer = await device(relay, 'full', { accessKey })
  const full = await device(relay, 'full', { accessKey })
  const reader = await device(relay, 'full', { accessKey: await relay.addKey('reader', '--space', 'small', '--access', 'read') })

  await assert.rejects(full.send('x'.repeat(30_000)), { code: 'quota' })
  await assert.rejects(reader.send('mine'), { code: 'forbidden' })
  await writer.send('news')
  await until(() => full.lines.has('news') && reader.lines.has('news'))

  assert.equal(full.stream.status.queued, 1)
  assert.equal(full.stream.status.error.code, 'quota')
})

test('invalid options and items name the cause', async () => {
  const options = { url: relay.url, stream: 'options', epoch: 0, key: streamKey, store: fileStore(await relay.tempDir()) }
  const cases = [
    [{}, 'not_found', /options/],
    [{ stream: '../notes' }, 'invalid', /stream name/],
    [{ url: 'http://user:secret@127.0.0.1' }, 'invalid', /^invalid relay URL(?!.*secret)/],
    [{ accessKey: 'two words' }, 'invalid', /access key/],
    [{ key: undefined }, 'invalid', /passphrase/],
    [{ store: undefined }, 'invalid', /fileStore/],
    [{ initial: ['text'] }, 'invalid', /Uint8Array/],
    [{ key: key.secret, create: true }, 'not_found', /requires a passphrase/],
  ]
  for (const [change, code, message] of cases) {
    await assert.rejects(open({ ...options, ...change }), { code, message })
  }
  assert.throws(() => new Remote({ url: 'http://relay.invalid', stream: 'a', accessKey: 'key' }), /unencrypted/)

  const { stream } = await device(relay, 'options')
  await assert.rejects(stream.push(new Uint8Array(MAX_ITEM + 1)), { code: 'too_large' })
  await stream.push(new Uint8Array(MAX_ITEM))
  await stream.flush()
  await stream.close()
  await assert.rejects(stream.push(utf8('late')), { code: 'closed' })
})

test('a handler that throws stops the stream, and the next one gets everything', async () => {
  await (await device(relay, 'handler')).send('one')

  const stream = await open({ url: relay.url, stream: 'handler', epoch: 0, key: streamKey, store: fileStore(await relay.tempDir()) })
  const first = new AbortController()
  await assert.rejects(stream.sync({ apply: () => assert.fail('broken') }, first.signal), { code: 'handler', message: /broken/ })
  first.abort()

  const items = []
  await stream.sync({ apply: (more) => items.push(...more) })
  await stream.close()
  assert.deepEqual(items, [utf8('one')])
})

test('neither the store nor the relay holds plain text or the key', async () => {
  const a = await device(relay, 'secret')
  await a.send('a plain secret')

  for (const dir of [a.dir, relay.data]) {
    const files = (await readdir(dir, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile())
    assert.ok(files.length > 0)

    for (const file of files) {
      const data = await readFile(join(file.parentPath, file.name)).catch(() => Buffer.alloc(0))
      assert.ok(!data.includes('a plain secret') && !data.includes(key.secret), file.name)
    }
  }
})

test('a change is unsaved until it is in the store', async () => {
  const { stream } = await device(relay, 'unsaved')
  const pushed = stream.push(Uint8Array.of(1))
  assert.equal(stream.status.unsaved, true)
  await pushed
  assert.equal(stream.status.unsaved, false)

  await assert.rejects(stream.push(new Uint8Array(MAX_ITEM + 1)), { code: 'too_large' })
  assert.equal(stream.status.unsaved, true)
})

test('nothing is written to a synced folder', async () => {
  const { stream, synced } = await device(relay, 'folder', { initial: [utf8('hearth-sync\x02')] })
  await stream.push(utf8('an edit'))
  await assert.rejects(synced, { code: 'invalid', message: /synced folder/ })

  const { head } = await new Remote({ url: relay.url, stream: 'folder' }).read(undefined, new AbortController().signal)
  assert.equal(head, 2)
})
