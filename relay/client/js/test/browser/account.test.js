import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../relay.js'
import { converge, newTab, openTab, relayWithKey, servePage, startProfile } from './harness.js'
import { startLine } from './line.js'

test('accounts in one profile', async (t) => {
  const { relay, options } = await relayWithKey(t)
  const address = await servePage(t)
  const profile = await startProfile(t)
  const second = await relay.addKey('second', '--space', 'second')
  const failsWith = (tab, code) => until(async () => (await tab.status()).error === code)

  /** Opens a device with a store of its own. */
  const elsewhere = async (options) => openTab(profile, await servePage(t), options)

  /** Opens an offline tab of the first account, with the items "sent" and "queued". */
  async function setUp(t, stream) {
    const line = await startLine(t, relay.url)
    const first = await openTab(profile, address, { ...options, url: line.url, stream })
    await first.add('sent')
    await first.flush()

    line.cut()
    await first.add('queued')
    await first.stored()
    return { line, first, same: { url: relay.url, stream, key: await first.key() } }
  }

  await t.test("the second account sees nothing of the first account's open tab, and its edit stays out", async (t) => {
    const { line, first, same } = await setUp(t, 'shared')
    const other = await openTab(profile, address, { ...same, accessKey: second })
    await other.add('stray')
    await first.add('later')
    await failsWith(other, 'not_found')

    line.mend()
    await first.retry()
    await first.flush()
    await converge([first, await elsewhere({ ...same, accessKey: options.accessKey })], ['sent', 'queued', 'later'])
    assert.deepEqual(await other.items(), ['stray'])
    await other.close()

    const tab = await newTab(profile, address)
    const error = await tab.open({ url: relay.url, stream: 'shared', accessKey: second, passphrase: 'other words' })
    assert.equal(error.code, 'not_found')
    assert.match(error.message, /indexedDBStore\(prefix\)/)

    assert.equal(await tab.open({ ...same, accessKey: second, prefix: 'second' }), undefined)
    await tab.add('own')
    await tab.flush()
    await converge([tab, await elsewhere({ ...same, accessKey: second })], ['own'])
  })

  await t.test('a tab stays out of a store that another account has made after a deletion', async (t) => {
    const { first, same } = await setUp(t, 'deleted')
    // The first tab would refill the store at its next attempt to connect, so it stops syncing.
    await first.destroy()
    await first.page.evaluate(
      () => new Promise((resolve) => indexedDB.deleteDatabase('hearth/deleted').addEventListener('success', resolve)),
    )
    const other = await openTab(profile, address, { ...same, accessKey: second })
    await other.add('own')
    await other.flush()

    await assert.rejects(first.stored(), /taken over/)
    await converge([other, await elsewhere({ ...same, accessKey: second })], ['own'])
  })

  await t.test('after a wipe, a reset with a new key uploads the document', async (t) => {
    const { first, same } = await setUp(t, 'wiped')
    await first.close()
    await relay.wipe()
    const accessKey = await relay.addKey('new', '--space', 'app')

    const tab = await openTab(profile, address, { ...same, accessKey })
    await failsWith(tab, 'not_found')
    assert.deepEqual(await tab.items(), [])

    await tab.reset()
    await tab.flush()
    await converge([tab, await elsewhere({ ...same, accessKey })], ['sent', 'queued'])
  })
})
