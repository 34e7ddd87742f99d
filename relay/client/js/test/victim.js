// A device that finds the relay restored, and kills itself at one step of replacing its store.

import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { fileStore, open } from 'hearth-client'

const [url, dir, key, step] = process.argv.slice(2)
const { link, rm } = fs
const steps = ['link', 'first deletion', 'second deletion']

function reachStep() {
  if (steps.shift() === step) {
    process.kill(process.pid, 'SIGKILL')
  }
}

fs.link = (from, to) => {
  reachStep()
  return link(from, to)
}
fs.rm = (path, options) => {
  if (!path.endsWith('.tmp')) {
    reachStep()
  }
  return rm(path, options)
}
syncBuiltinESMExports()

const lines = new Map()
const stream = await open({ url, stream: 'notes', epoch: 0, key: Buffer.from(key, 'hex'), store: fileStore(dir) })
await stream.sync({
  apply(items) {
    for (const item of items) {
      lines.set(item.join(), item)
    }
  },
  missing: () => [...lines.values()],
})
await stream.close()
