import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Remote } from '../../dist/remote.js'
import { until } from '../relay.js'
import { converge, openTab, relayWithKey, servePage, startProfile } from './harness.js'

test('devices in Chromium', async (t) => {
  const { relay, options } = await relayWithKey(t)
  const profile = await startProfile(t)
  const remote = new Remote({ ...options, stream: 'list' })
  const { signal } = t

  /** Opens a tab of a new origin, which shares no storage with the others. */
  const newDevice = async (more) => openTab(profile, await servePage(t), { ...options, ...more })

  // With the key entry, these end three positions before the first snapshot.
  const emptyUpdates = Array(996).fill([0, 0])
  const creators = await Promise.all([newDevice({ initial: emptyUpdates }), newDevice({ initial: emptyUpdates })])
  const [alice, bob] = creators
  const key = await alice.key()
  const { identity, head } = await remote.read(undefined, signal, 1)

  await t.test('two creators agree on one key and one set of initial items', async () => {
    assert.deepEqual(await bob.key(), key)
    assert.equal(head, 997)
  })

  await t.test('a foreign entry is skipped', async () => {
    await remote.append(identity, 0, [Buffer.from('not sealed')], signal)
    await alice.add('backed up')
    await converge(creators, ['backed up'])
  })

  const backup = await relay.backup()

  await t.test('a new device starts at a snapshot', async () => {
    await alice.flush()
    await alice.add('in the snapshot')
    await until(async () => (await remote.listBlobs(identity, signal)).length > 0)

    const positions = []
    const record = (request) => positions.push(Number.parseInt(new URL(request.url()).searchParams.get('after'), 10))
    await Promise.all(creators.map((tab) => tab.close()))
    profile.on('request', record)

    const late = await newDevice({ key })
    await late.synced()
    await converge([late], ['backed up', 'in the snapshot'])
    await late.close()
    profile.off('request', record)

    // The first read after position 1 only asks for the head.
    assert.equal(positions.filter((position) => position === 1).length, 1)
    assert(positions.includes(1000))
  })

  await t.test('after a restore behind it, a new device reads the log, and the writer pushes the rest', async () => {
    await relay.restore(backup)
    const late = await newDevice({ key })
    await late.synced()
    await converge([late], ['backed up'])

    const returned = await openTab(profile, alice.page.url(), { ...options, key })
    await converge([late, returned], ['backed up', 'in the snapshot'])
  })
})
