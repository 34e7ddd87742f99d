// A device of the JavaScript client in the file CLIENT. It pushes the items, and then prints its
// state as JSON. With the mode "online", it first reads to the head, and waits for an empty queue.
//
// Usage: node device.mjs CLIENT URL STORE MODE [ITEM...]
// The variable KEY holds a stream key in hex. If it is empty, the device uses PASSPHRASE.
// ACCESS_KEY is optional. EPOCH may be empty only for a client up to release 0.12.

import { pathToFileURL } from 'node:url'

const [client, url, store, mode, ...pushes] = process.argv.slice(2)
const { fileStore, open } = await import(pathToFileURL(client))

const { ACCESS_KEY, EPOCH, KEY, PASSPHRASE } = process.env
const secret = KEY ? { key: Buffer.from(KEY, 'hex') } : { passphrase: PASSPHRASE }
const version = EPOCH && { epoch: Number(EPOCH), upgrade: (epoch, item) => Buffer.from(`${Buffer.from(item)} from ${epoch}`) }
const access = ACCESS_KEY && { accessKey: ACCESS_KEY }
const stream = await open({ url, stream: 'list', create: true, store: fileStore(store), ...access, ...secret, ...version })

const items = new Set()
let fromSnapshot = 0

const synced = stream.sync({
  apply(received) {
    for (const item of received) {
      items.add(Buffer.from(item).toString())
    }
  },
  load(snapshot) {
    const saved = JSON.parse(Buffer.from(snapshot))
    fromSnapshot = saved.length
    for (const item of saved) {
      items.add(item)
    }
  },
  save: () => Buffer.from(JSON.stringify([...items])),
})

if (mode === 'online') {
  await synced
}
await Promise.all(pushes.map((item) => stream.push(Buffer.from(item))))
if (mode === 'online') {
  await stream.flush()
}

const key = Buffer.from(stream.key).toString('hex')
console.log(JSON.stringify({ key, items: [...items], fromSnapshot, queued: stream.status.queued }))
await stream.close()
