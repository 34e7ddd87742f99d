import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { runInThisContext } from 'node:vm'
import { fileStore, MAX_ITEM, open } from 'hearth-client'
import { HearthProvider } from 'hearth-client/yjs'
import * as Y from 'yjs'
import { startRelay, until } from './relay.js'

let relay
let key // shared by all streams, so that Argon2id runs once

before(async () => {
  relay = await startRelay()
})
after(() => relay.close())

async function openStream(name, options = {}) {
  const store = options.store ?? fileStore(options.dir ?? (await relay.tempDir()))
  const secret = { passphrase: 'four or more random words', key }
  const stream = await open({ url: relay.url, stream: name, create: true, epoch: 0, initial: options.initial, store, ...secret })
  key = stream.key
  return stream
}

/** Connects a document to a stream, as a new device unless options name a `dir` or `store`. */
async function device(t, name, options = {}) {
  const stream = await openStream(name, options)
  const doc = options.doc ?? new Y.Doc()
  const provider = new HearthProvider(stream, doc)
  t.after(() => stream.close())
  return { stream, doc, provider, text: doc.getText() }
}

/** Returns the text that a new device gets. */
async function relayText(t, name) {
  const { stream, provider, text } = await device(t, name)
  await provider.synced
  await stream.close()
  return text.toString()
}

async function head(name) {
  return JSON.parse(await relay.run('streams', '--json')).find((stream) => stream.name === name).head
}

function updateWith(content) {
  const doc = new Y.Doc()
  doc.getText().insert(0, content)
  return Y.encodeStateAsUpdate(doc)
}

test('offline edits load without the relay, and become one entry', async (t) => {
  const dir = await relay.tempDir()
  const first = await device(t, 'offline', { dir })
  await first.provider.synced
  await relay.stop()
  await until(() => first.stream.status.error)

  for (let i = 0; i < 30; i++) {
    first.text.insert(i, 'x')
  }
  await until(() => first.stream.status.queued === 1)
  await first.stream.close()

  const second = await device(t, 'offline', { dir })
  await second.provider.loaded
  assert.equal(second.text.length, 30)

  await relay.start()
  await second.stream.flush()
  assert.equal(await relayText(t, 'offline'), 'x'.repeat(30))
  assert.equal(await head('offline'), 2)
})

test('content from before the provider is pushed once, and so is a deletion', async (t) => {
  const dir = await relay.tempDir()
  const doc = new Y.Doc()
  doc.getText().insert(0, 'earlier')

  for (const want of [2, 2, 3]) {
    if (want === 3) {
      doc.getText().delete(5, 2)
    }

    const { stream, provider } = await device(t, 'earlier', { dir, doc })
    await stream.flush()
    provider.destroy()
    assert.equal(await head('earlier'), want)
  }
  assert.equal(await relayText(t, 'earlier'), 'earli')
})

test('two creators write the initial content once', async (t) => {
  const devices = await Promise.all([0, 1].map(() => device(t, 'template', { initial: [updateWith('Title')] })))
  await Promise.all(devices.map(({ provider }) => provider.synced))
  assert.deepEqual(
    devices.map(({ text }) => text.toString()),
    ['Title', 'Title'],
  )
})

test('a destroyed provider leaves the stream to the next, with the same or a new document', async (t) => {
  const { stream, doc, text, provider } = await device(t, 'remount')
  text.insert(0, 'a')
  provider.destroy()
  text.insert(1, 'b')

  new HearthProvider(stream, doc)
  text.insert(2, 'c')
  doc.destroy()

  const next = new Y.Doc()
  await new HearthProvider(stream, next).loaded
  assert.equal(next.getText().toString(), 'abc')
  await assert.rejects(provider.synced, { code: 'closed' })

  await stream.flush()
  assert.equal(await relayText(t, 'remount'), 'abc')
})

test('updates of another provider are pushed, and received ones are neither pushed nor undone', async (t) => {
  const [a, b] = [await device(t, 'origins'), await device(t, 'origins')]
  const undo = new Y.UndoManager(b.text)

  Y.applyUpdate(a.doc, updateWith('imported'), 'another provider')
  await until(() => b.text.length > 0)
  await b.stream.flush()
  assert.equal(undo.canUndo(), false)
  assert.equal(await head('origins'), 2)
})

test('items that are not Yjs updates change nothing', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {})
  const whole = updateWith('truncated')
  const junk = [Buffer.from('{"from":"another app"}'), Buffer.alloc(40, 0xff), ...Array.from(whole, (_, n) => whole.subarray(0, n))]

  const writer = await device(t, 'junk', { initial: [...junk, updateWith('good')] })
  await writer.provider.synced
  warn.mock.resetCalls()
  assert.equal(await relayText(t, 'junk'), 'good')
  assert(warn.mock.callCount() >= junk.length)
})

test('an observer that throws does not stop the stream', async (t) => {
  const logged = t.mock.method(console, 'error', () => {})
  const [a, b] = [await device(t, 'observer'), await device(t, 'observer')]
  b.text.observe(() => assert.fail('a bug in the app'))

  for (const length of [1, 2]) {
    a.text.insert(0, 'x')
    await until(() => b.text.length === length)
  }
  assert.equal(b.stream.status.error, undefined)
  assert.equal(logged.mock.callCount(), 2)
})

test('a document of another copy of Yjs is refused', async (t) => {
  const stream = await openStream('copies')
  t.after(() => stream.close())
  t.mock.method(console, 'error', () => {})

  const other = await import(`${import.meta.resolve('yjs')}?copy`)
  assert.throws(() => new HearthProvider(stream, new other.Doc()), { code: 'invalid', message: /two copies of Yjs/ })
})

test('a pasted photo and later edits are saved and sent', async (t) => {
  const dir = await relay.tempDir()
  const photo = 'x'.repeat(4_400_000)
  const watcher = await device(t, 'photo')
  const first = await device(t, 'photo', { dir })
  first.doc.getMap('photos').set('beach', photo)
  first.text.insert(0, 'a sentence')
  await first.stream.close()

  const second = await device(t, 'photo', { dir })
  assert.equal(second.text.toString(), 'a sentence')

  await until(() => watcher.text.length > 0)
  assert.ok(watcher.doc.getMap('photos').get('beach') === photo)
})

test('an existing document of 5 MB is uploaded', async (t) => {
  const doc = new Y.Doc()
  for (let i = 0; i < 50; i++) {
    doc.getMap('values').set(`${i}`, 'x'.repeat(100_000))
  }

  const writer = await device(t, 'existing', { doc })
  await writer.stream.flush()

  const reader = await device(t, 'existing')
  await reader.provider.synced
  assert.equal(reader.doc.getMap('values').size, 50)
})

test('typing after an edit above the limit encodes nothing again, and another device can delete that edit', async (t) => {
  t.mock.method(console, 'error', () => {})
  const [a, b] = [await device(t, 'held'), await device(t, 'held')]
  const album = a.doc.getMap('albums').set('summer', new Y.Map())
  await until(() => b.doc.getMap('albums').has('summer'))

  const push = t.mock.method(a.stream, 'push')
  album.set('beach', new Uint8Array(MAX_ITEM))
  a.text.insert(0, 'typedd')
  a.text.delete(5, 1)
  assert.equal(new Set(push.mock.calls.map((call) => call.arguments[0])).size, 1)
  assert.equal(a.stream.status.unsaved, true)

  b.doc.getMap('albums').delete('summer')
  await until(() => b.text.toString() === 'typed')
  assert.equal(a.stream.status.error, undefined)
})

test('an edit above the limit is reported, and later ones follow when it is deleted', async (t) => {
  t.mock.method(console, 'error', () => {})
  const { stream, text } = await device(t, 'large')
  new Y.UndoManager(text) // an editor has one, and it keeps deleted content
  text.insert(0, 'before ')
  text.insert(7, 'x'.repeat(MAX_ITEM))
  text.insert(text.length, 'after')
  await assert.rejects(stream.flush(), { code: 'too_large' })
  assert.equal(stream.status.error?.code, 'too_large')

  text.delete(7, MAX_ITEM)
  await stream.flush()
  assert.equal(stream.status.error, undefined)
  assert.equal(await relayText(t, 'large'), 'before after')
})

test('a failing store is reported and loses no edit', async (t) => {
  t.mock.method(console, 'error', () => {})
  const dir = await relay.tempDir()
  let full = false

  function store(name) {
    const journal = fileStore(dir)(name)
    const write = journal.write.bind(journal)
    journal.write = (...args) => (full ? Promise.reject(new Error('no space left')) : write(...args))
    return journal
  }

  const stream = await openStream('full', { store })
  const doc = new Y.Doc()
  const provider = new HearthProvider(stream, doc)
  await provider.synced

  full = true
  doc.getText().insert(0, 'kept')
  await until(() => stream.status.error?.code === 'store')

  full = false
  await until(() => !stream.status.error)
  await stream.flush()
  assert.equal(await relayText(t, 'full'), 'kept')

  full = true
  doc.getText().insert(0, 'lost')
  await assert.rejects(stream.close(), { code: 'store' })
})

test('a new device starts from a snapshot, and from the log after a restore behind it', async (t) => {
  const source = new Y.Doc()
  const initial = []
  source.on('update', (update) => initial.push(update))
  for (let i = 0; i < 997; i++) {
    source.getText().insert(i, 'x')
  }

  const { stream, text } = await device(t, 'snapshot', { initial })
  await until(() => text.length === 997)
  const backup = await relay.backup()

  for (const letter of 'ab') {
    text.insert(text.length, letter)
    await stream.flush()
  }

  await until(async () => {
    const reader = await openStream('snapshot')
    const doc = new Y.Doc()
    await reader.sync({ apply() {}, load: (snapshot) => Y.applyUpdateV2(doc, snapshot) })
    await reader.close()
    return doc.getText().length === 999
  })

  const dir = await relay.tempDir()
  const late = await device(t, 'snapshot', { dir })
  await late.provider.synced
  await late.stream.close()
  await stream.close()

  await relay.restore(backup)
  assert.equal(await relayText(t, 'snapshot'), 'x'.repeat(997))

  const returned = await device(t, 'snapshot', { dir })
  await returned.provider.synced
  await returned.stream.flush()
  assert.equal(await relayText(t, 'snapshot'), `${'x'.repeat(997)}ab`)
})

test('a deletion that a restore has lost is pushed again', async (t) => {
  const { stream, text } = await device(t, 'deletion')
  text.insert(0, 'keep drop')
  await stream.flush()
  const backup = await relay.backup()

  text.delete(4, 5)
  await stream.flush()
  await relay.restore(backup)
  stream.retry()
  await until(async () => (await relayText(t, 'deletion')) === 'keep')
})

for (const when of ['before', 'after']) {
  test(`a kill ${when} the recovery's write loses no edit`, async (t) => {
    const name = `killed-${when}`
    const dir = await relay.tempDir()
    const first = await device(t, name, { dir })
    await first.provider.synced
    const backup = await relay.backup()

    first.text.insert(0, 'sent')
    await first.stream.flush()
    await relay.stop()
    first.text.insert(4, ' queued')
    await first.stream.close()
    await relay.start()
    await relay.restore(backup)

    const argument = JSON.stringify({ url: relay.url, dir, key: [...first.stream.key], when })
    const child = spawn(process.execPath, [join(import.meta.dirname, 'yjs-killed.js'), argument], { stdio: 'inherit' })
    assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL'])

    const second = await device(t, name, { dir })
    assert.equal(second.text.toString(), 'sent queued')
    await second.provider.synced
    await second.stream.flush()
    assert.equal(await relayText(t, name), 'sent queued')
  })
}

test("the manual's index syncs a note that was added offline", async (t) => {
  const manual = await readFile(join(import.meta.dirname, '../../../../docs/apps/javascript.md'), 'utf8')
  const [, sample] = /## Many documents.*?```js\n(.*?)```/s.exec(manual)
  const runSample = runInThisContext(`async ({ open, HearthProvider, Y, url, accessKey, passphrase }) => { ${sample}; return notes }`)

  const streams = []
  t.after(() => Promise.all(streams.map((stream) => stream.close())))

  async function start() {
    const store = fileStore(await relay.tempDir())
    const openInNode = async (options) => {
      const stream = await open({ ...options, store })
      streams.push(stream)
      return stream
    }
    return runSample({ open: openInNode, HearthProvider, Y, url: relay.url, passphrase: 'four or more random words' })
  }

  const first = await start()
  await relay.stop()
  first.set('trip', new Y.Doc()).getText().insert(0, 'written offline')
  await until(() => streams[1]?.status.queued === 1)
  await relay.start()

  const second = await start()
  await until(() => second.get('trip')?.getText().toString() === 'written offline')
})

/** Returns a synced device whose `changeAndWait` runs a change, and then lets the grace period of subdocuments pass. */
async function parentDevice(t, name, options) {
  const parent = await device(t, name, options)
  await parent.provider.synced
  await parent.stream.flush()

  // The stream's own timers must not end early, so each change gets the fake clock only while it runs.
  parent.changeAndWait = (change) => {
    t.mock.timers.enable({ apis: ['setTimeout'] })
    try {
      change()
      t.mock.timers.tick(5000)
    } finally {
      t.mock.timers.reset()
    }
  }
  return parent
}

test('an edited subdocument is reported until it has a provider', async (t) => {
  const { stream, doc, changeAndWait } = await parentDevice(t, 'parent')
  const note = new Y.Doc({ guid: 'trip' })
  changeAndWait(() => doc.getMap('notes').set('note', note))
  await stream.flush()
  assert.deepEqual([stream.status.unsaved, stream.status.error], [false, undefined])

  changeAndWait(() => {
    note.getText().insert(0, 'edited')
    assert.deepEqual([stream.status.unsaved, stream.status.error], [true, undefined])
  })
  assert.equal(stream.status.error.code, 'subdocument')
  assert.match(stream.status.error.message, /trip/)

  doc.getText().insert(0, 'the parent goes on')
  await stream.flush()
  assert.equal(await relayText(t, 'parent'), 'the parent goes on')

  const child = await device(t, 'child', { doc: note })
  assert.deepEqual([stream.status.unsaved, stream.status.error], [false, undefined])
  changeAndWait(() => note.getText().insert(0, 'twice '))
  assert.deepEqual([stream.status.unsaved, stream.status.error], [false, undefined])
  await child.stream.flush()
  assert.equal(await relayText(t, 'child'), 'twice edited')

  child.provider.destroy()
  changeAndWait(() => note.getText().insert(0, 'late '))
  assert.equal(stream.status.error.code, 'subdocument')
})

test('a subdocument that is added with content is reported until it is deleted', async (t) => {
  const { stream, doc, changeAndWait } = await parentDevice(t, 'filled')
  const note = new Y.Doc()
  note.getText().insert(0, 'earlier')

  changeAndWait(() => doc.getMap('notes').set('note', note))
  assert.equal(stream.status.error.code, 'subdocument')

  doc.getMap('notes').delete('note')
  await stream.flush()
  assert.deepEqual([stream.status.unsaved, stream.status.error], [false, undefined])
})

test('a subdocument that is older than the provider is reported until the provider is destroyed', async (t) => {
  const doc = new Y.Doc()
  doc.getMap('notes').set('note', new Y.Doc()).getText().insert(0, 'earlier')
  const { stream, provider } = await parentDevice(t, 'older', { doc })
  assert.equal(stream.status.unsaved, true)

  provider.destroy()
  assert.deepEqual([stream.status.unsaved, stream.status.error], [false, undefined])
})

test('a subdocument that is connected in time causes no error', async (t) => {
  const { stream, doc, changeAndWait } = await parentDevice(t, 'in-time')
  const noteStream = await openStream('in-time-note')
  t.after(() => noteStream.close())

  const note = doc.getMap('notes').set('note', new Y.Doc())
  changeAndWait(() => {
    note.getText().insert(0, 'edited')
    new HearthProvider(noteStream, note)
  })
  assert.equal(stream.status.error, undefined)
})
