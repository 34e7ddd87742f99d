// A device for the Go tests in relay/client/internal/interop. It pushes the lines of its input,
// and then prints the items of the stream.
//
// Usage: node device.js URL ACCESS_KEY STREAM STATE PASSPHRASE

import { createInterface } from 'node:readline'
import { fileStore, open } from 'hearth-client'

const [url, accessKey, name, state, passphrase] = process.argv.slice(2)
const stream = await open({ url, accessKey, stream: name, create: true, epoch: 1, passphrase, store: fileStore(state) })

const received = []
await stream.sync({ apply: (items) => received.push(...items) })

for await (const line of createInterface(process.stdin)) {
  await stream.push(Buffer.from(line))
}
await stream.flush()
await stream.close()

for (const item of received) {
  console.log(Buffer.from(item).toString())
}
