import assert from 'node:assert/strict'
import { test } from 'node:test'
import { concat, uint32, utf8 } from '../dist/bytes.js'
import { lock } from '../dist/keyentry.js'
import { Remote } from '../dist/remote.js'
import { closeAll, device, key } from './app.js'
import { startSwitch } from './proxy.js'
import { startRelay } from './relay.js'

test('a changed passphrase opens a store, also offline and after a restore has undone the change', async (t) => {
  const relay = await startRelay()
  t.after(() => closeAll(relay))
  const first = await device(relay, 'notes')
  await first.send('before')
  await first.stream.close()
  const backup = await relay.backup()

  const locked = (await lock(key, 'new words')).subarray(0, 118)
  const entry = concat(locked, key.seal(uint32(1), concat(utf8('efema/key-entry/v1'), locked)))
  const invalid = entry.with(2, 0xff)
  const { signal } = new AbortController()
  const remote = new Remote({ url: relay.url, stream: 'notes' })
  const { identity } = await remote.read(undefined, signal)
  await remote.append(identity, 0, [entry, invalid], signal)

  const options = { key: undefined, passphrase: 'new words', dir: first.dir }
  const online = await device(relay, 'notes', options)
  await online.send('after')
  await relay.restore(backup)
  await online.stream.reset()
  await online.stream.close()

  const away = await startSwitch(t, relay, false)
  const offline = await device(away, 'notes', options)
  assert.deepEqual([...offline.lines], ['before', 'after'])
  await assert.rejects(device(away, 'notes', { ...options, passphrase: 'wrong' }), { code: 'wrong_passphrase' })
})
