// Runs Chromium in its own network namespace against a shared relay, and prints what its pages saw.

import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:tls'
import { converge, newTab, openTab, passphrase, servePage, startProfile } from './harness.js'

const { address, name, ca, accessKey } = JSON.parse(process.argv[2])
const options = { url: `https://${name}:2451`, accessKey, passphrase }
const cleanups = []
const t = { after: (cleanup) => cleanups.push(cleanup) }

/** Returns the hash of the relay's public key, once the CA has verified it. Chromium has no flag that adds a CA. */
async function verifiedKey() {
  const socket = connect({ host: address, port: 2451, servername: name, ca })
  await once(socket, 'secureConnect')

  const key = socket.getPeerX509Certificate().publicKey.export({ type: 'spki', format: 'der' })
  socket.destroy()
  return createHash('sha256').update(key).digest('base64')
}

try {
  const resolve = `--host-resolver-rules=MAP ${name} ${address}`
  const stranger = await newTab(await startProfile(t, [resolve]), await servePage(t))
  const untrusted = await stranger.open(options)

  const profile = await startProfile(t, [resolve, `--ignore-certificate-errors-spki-list=${await verifiedKey()}`])
  const writer = await openTab(profile, await servePage(t), options)
  const reader = await openTab(profile, await servePage(t), { ...options, key: await writer.key() })
  await reader.synced()
  await writer.add('over TLS')
  await converge([reader], ['over TLS'])

  console.log(JSON.stringify({ untrusted, items: await reader.items() }))
} finally {
  await Promise.all(cleanups.map((cleanup) => cleanup()))
}
