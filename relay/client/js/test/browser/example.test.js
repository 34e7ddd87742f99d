import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileStore, open } from 'hearth-client'
import * as Y from 'yjs'
import { startRelay } from '../relay.js'
import { defer } from './defer.js'
import { passphrase, startProfile, startProgram } from './harness.js'

const example = join(import.meta.dirname, '../../example')

test('the shopping list', async (t) => {
  const relay = await startRelay()
  defer(t, () => relay.close())

  const env = {
    HEARTH_BIN: process.env.HEARTH_BIN,
    HEARTH_DATA: relay.data,
    HOME: relay.root,
    KEY_FILE: join(relay.root, 'key'),
    PORT: '0',
  }
  const server = await startProgram(t, [process.execPath, join(example, 'serve.js')], /http:\S+/, env)

  async function enter(page, words) {
    await page.getByLabel('Passphrase').fill(words)
    await page.getByRole('button', { name: 'Open the list' }).click()
  }

  async function add(page, text) {
    await page.getByLabel('Item', { exact: true }).fill(text)
    await page.keyboard.press('Enter')
  }

  const [alice, bob] = await Promise.all([startProfile(t), startProfile(t)]).then((profiles) => profiles.map((p) => p.pages()[0]))
  const errors = []
  for (const page of [alice, bob]) {
    page.on('pageerror', (error) => errors.push(error))
    await page.goto(server.match)
  }

  await t.test('shows progress, and then briefly that the relay is unreachable', async () => {
    const request = new Promise((resolve) => alice.route(`${relay.url}/**`, resolve, { times: 1 }))
    await enter(alice, passphrase)
    await alice.getByText('Opening the list…').waitFor()

    await (await request).abort()
    await alice.getByRole('alert').getByText('Cannot reach the relay.', { exact: true }).waitFor()
    assert.equal(await alice.getByText('Opening the list…').isVisible(), false)
  })

  await t.test('shows markup as text on another device, after a wrong passphrase', async () => {
    await enter(alice, passphrase)
    await add(alice, '<b>Milk</b>')

    await enter(bob, 'other words')
    await bob.getByRole('alert').getByText('passphrase').waitFor()
    await enter(bob, passphrase)
    await bob.getByLabel('<b>Milk</b>').check()
    await alice.getByRole('checkbox', { checked: true }).waitFor()
    assert.equal(await bob.locator('li b').count(), 0)
  })

  await t.test('takes no item of only spaces, and removes one item at a double tap', async () => {
    const texts = () => alice.locator('li span').allTextContents()
    for (const text of ['   ', ' Tea ', 'Rice']) {
      await add(alice, text)
    }
    assert.deepEqual(await texts(), ['<b>Milk</b>', 'Tea', 'Rice'])

    // The taps carry their times, so that a slow machine cannot stretch the double tap.
    const session = await alice.context().newCDPSession(alice)
    const box = await alice.getByRole('button', { name: 'Remove' }).nth(1).boundingBox()
    const start = Date.now() / 1000 - 2
    const tapAt = async (seconds) => {
      for (const type of ['mousePressed', 'mouseReleased']) {
        const event = { type, x: box.x + box.width / 2, y: box.y + box.height / 2, button: 'left', clickCount: 1 }
        await session.send('Input.dispatchMouseEvent', { ...event, timestamp: start + seconds })
      }
    }

    await tapAt(0)
    await tapAt(0.2)
    assert.deepEqual(await texts(), ['<b>Milk</b>', 'Rice'])
    await tapAt(1)
    assert.deepEqual(await texts(), ['<b>Milk</b>'])
  })

  await t.test('has its own space, and leaves no key in the address', async () => {
    const streams = JSON.parse(await relay.run('streams', '--json'))
    assert.equal(streams.find(({ name }) => name === 'shopping').space, 'shopping')
    assert.doesNotMatch(alice.url(), /efema_/)
  })

  const saved = (page) => page.evaluate(() => JSON.parse(localStorage.shopping))
  const click = (page, name) => page.getByRole('button', { name }).click()

  await t.test('keeps the connection after a wrong passphrase and Cancel', async () => {
    const before = await saved(bob)
    await click(bob, 'Connection…')
    await enter(bob, 'other words')
    await bob.getByRole('alert').getByText('passphrase').waitFor()
    await click(bob, 'Cancel')
    await bob.getByLabel('Milk').waitFor()
    assert.equal(await bob.locator('#error').textContent(), '')
    assert.deepEqual(await saved(bob), before)
  })

  await t.test('changes the connection in the form', async () => {
    const accessKey = await relay.addKey('bob', '--space', 'shopping')
    await click(bob, 'Connection…')
    await bob.getByLabel('Access key').fill(accessKey)
    await Promise.all([bob.waitForEvent('load'), enter(bob, passphrase)])
    await bob.getByText('Online, nothing to send').waitFor()
    assert.equal((await saved(bob)).accessKey, accessKey)
  })

  await t.test('replaces a revoked access key with the key in its address', async () => {
    await relay.run('keys', 'revoke', 'bob')
    await bob.getByRole('alert').getByText('key').waitFor()
    await Promise.all([bob.waitForEvent('load'), bob.goto(server.match)])
    await bob.getByText('Online, nothing to send').waitFor()
    assert.equal((await saved(bob)).accessKey, (await saved(alice)).accessKey)
  })

  await t.test('asks before it uses another relay in its address', async () => {
    const before = await saved(bob)
    const other = new URL(`#url=${relay.url}/other&accessKey=other`, server.match)
    await Promise.all([bob.waitForEvent('load'), bob.goto(other.href)])
    await bob.getByRole('button', { name: 'Cancel' }).waitFor()
    assert.equal(await bob.getByLabel('Relay').inputValue(), `${relay.url}/other`)
    await click(bob, 'Cancel')
    assert.deepEqual(await saved(bob), before)
  })

  await t.test('reloads without its server and the relay, and sends the changes later', async () => {
    await alice.evaluate(() => navigator.serviceWorker.ready)
    await server.stop()
    await relay.stop()
    await alice.getByRole('status').getByText('Offline').waitFor()

    await add(alice, 'Eggs')
    await alice.getByText('Offline, 1 change to send').waitFor()
    await alice.reload()
    await alice.getByLabel('Eggs').waitFor()
    await alice.getByText('Possible causes').waitFor()
    assert.equal(await alice.locator('#error').textContent(), '')
    assert.equal(await alice.getByText('cannot reach the relay at').isVisible(), false)
    await alice.getByRole('button', { name: 'Remove' }).first().click()

    await relay.start()
    await bob.getByLabel('Eggs').waitFor()
    await bob.getByLabel('Milk').waitFor({ state: 'detached' })
    await alice.getByText('Online, nothing to send').waitFor()
  })

  await t.test('reloads while its server hangs', async (t) => {
    const hanging = createServer(() => {})
    await once(hanging.listen(new URL(server.match).port, '127.0.0.1'), 'listening')
    defer(t, () => hanging.close().closeAllConnections())

    await Promise.all([once(hanging, 'request'), alice.reload()])
    await alice.getByLabel('Eggs').waitFor()
  })

  await t.test('asks for a reload after a newer version has written, and keeps the changes', async () => {
    const { url, accessKey, key } = await alice.evaluate(() => JSON.parse(localStorage.shopping))
    const store = fileStore(await relay.tempDir())
    const newer = await open({ url, accessKey, key: Uint8Array.from(key), stream: 'shopping', store, epoch: 2 })
    defer(t, () => newer.close())
    newer.sync({ apply() {} })
    await newer.push(Y.encodeStateAsUpdate(new Y.Doc()))

    await alice.getByRole('alert').getByText('newer version').waitFor()
    await add(alice, 'Jam')
    await Promise.all([alice.waitForEvent('load'), alice.getByRole('button', { name: 'Reload' }).click()])
    await alice.getByLabel('Jam').waitFor()
    await alice.getByText('Offline, 1 change to send').waitFor()
  })

  assert.deepEqual(errors, [])
})
