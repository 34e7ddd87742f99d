import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MAX_ITEM } from 'hearth-client'
import { until } from '../relay.js'
import { defer } from './defer.js'
import { converge, openTab, relayWithKey, servePage, startProfile } from './harness.js'
import { startLine } from './line.js'

test('tabs of one profile', async (t) => {
  const { relay, options } = await relayWithKey(t)
  const address = await servePage(t)
  const profile = await startProfile(t)

  /** Opens the first tab of a new stream behind a line. `another` opens more, and `head` asks the relay. */
  async function setUp(t, stream) {
    const line = await startLine(t, relay.url)
    const first = await openTab(profile, address, { ...options, url: line.url, stream })
    await first.synced()
    defer(t, async () => {
      const [, ...tabs] = profile.pages()
      await Promise.all(tabs.map((page) => page.close()))
    })

    const key = await first.key()
    const another = (epoch = 0) => openTab(profile, address, { url: line.url, accessKey: options.accessKey, stream, key, epoch })
    const head = async () => JSON.parse(await relay.run('streams', '--json')).find(({ name }) => name === stream).head
    return { line, first, another, head }
  }

  await t.test('three tabs agree offline, and merge the edits behind the first batch', async (t) => {
    const { line, first, another, head } = await setUp(t, 'offline')
    line.cut()
    await until(async () => (await first.status()).error === 'unavailable')

    const tabs = [first, await another(), await another()]
    await Promise.all(tabs.map((tab, i) => tab.add(`item ${i}`)))
    await converge(tabs, ['item 0', 'item 1', 'item 2'])
    await tabs[2].remove('item 0')
    await converge(tabs, ['item 1', 'item 2'])
    assert.equal(await head(), 1)

    line.mend()
    await Promise.all(tabs.map((tab) => tab.retry()))
    await Promise.all(tabs.map((tab) => tab.flush()))
    assert.equal(await head(), 3)
  })

  await t.test('an updated tab stops an old tab, and sends its edits', async (t) => {
    const { first, another, head } = await setUp(t, 'updated')
    await first.close()
    const [old, updated] = [await another(1), await another(2)]

    await updated.add('new')
    await until(async () => (await old.status()).error === 'newer_epoch')
    await old.add('old')
    await converge([updated], ['new', 'old'])
    await updated.flush()
    assert.deepEqual(await old.items(), ['old'])
    assert.equal(await head(), 3)
  })

  await t.test('the batch of a tab that is killed in a send is stored once', async (t) => {
    const { line, first, another, head } = await setUp(t, 'killed')
    const stored = line.loseResponse()
    await first.add('in flight')
    await stored
    await first.add('queued')
    await first.stored()
    await first.kill()

    line.mend()
    const next = await another()
    assert.deepEqual(await next.items(), ['in flight', 'queued'])
    await next.flush()
    assert.equal(await head(), 3)
  })

  await t.test('a lost response stores nothing twice, and edits during the send are merged', async (t) => {
    const { line, first, head } = await setUp(t, 'lost')
    const stored = line.loseResponse()
    await first.add('in flight')
    await stored
    for (const text of ['a', 'b', 'c']) {
      await first.add(text)
    }
    await first.stored()

    line.mend()
    await first.flush()
    assert.equal(await head(), 3)
    assert.deepEqual(await first.items(), ['in flight', 'a', 'b', 'c'])
  })

  await t.test('a full IndexedDB is reported, and the edit is stored once there is room', async (t) => {
    const { first, another } = await setUp(t, 'full')
    await first.page.evaluate(() => {
      const { add, put } = IDBObjectStore.prototype
      const refuse = () => {
        throw new DOMException('', 'QuotaExceededError')
      }
      Object.assign(IDBObjectStore.prototype, { add: refuse, put: refuse })
      window.makeRoom = () => Object.assign(IDBObjectStore.prototype, { add, put }) && undefined
    })

    await first.add('kept')
    await until(async () => (await first.status()).error === 'store')

    await first.page.evaluate(() => makeRoom())
    await converge([await another()], ['kept'])
    await until(async () => (await first.status()).error === undefined)
  })

  await t.test('a tab that leaves right after an edit asks first', async (t) => {
    const { first, another } = await setUp(t, 'leaving')
    await first.page.mouse.click(1, 1) // a browser asks only after the user has used the page

    const dialogs = []
    first.page.on('dialog', (dialog) => dialogs.push(dialog.type()) && dialog.dismiss())
    await first.page.evaluate(() => {
      app.add('last')
      location.href = 'about:blank'
    })
    await until(() => dialogs.length > 0 || first.page.url() === 'about:blank')

    assert.deepEqual(dialogs, ['beforeunload'])
    await converge([await another()], ['last'])
  })

  await t.test('a tab leaves without a question once its edits are stored, or its stream is closed', async (t) => {
    const { line, first, another } = await setUp(t, 'left')
    const isAsking = (tab) => tab.page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })))

    line.cut()
    await first.add('only queued')
    await first.stored()
    assert.equal(await isAsking(first), false)

    const refused = await another()
    await refused.add('x'.repeat(MAX_ITEM))
    assert.equal(await isAsking(refused), true)
    await refused.close()
    assert.equal(await isAsking(refused), false)
  })

  await t.test('an open tab goes on after the user clears the site data', async (t) => {
    const { first, another } = await setUp(t, 'cleared')
    await first.add('before')
    await first.flush()

    const session = await profile.newCDPSession(first.page)
    await session.send('Storage.clearDataForOrigin', { origin: new URL(address).origin, storageTypes: 'indexeddb' })
    await first.add('after')
    await converge([await another(), first], ['before', 'after'])
  })
})
