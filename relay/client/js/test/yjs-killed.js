// Opens a store, and kills its own process just before or after the write that replaces the local copy.

import { fileStore, open } from 'hearth-client'
import { HearthProvider } from 'hearth-client/yjs'
import * as Y from 'yjs'

const { url, dir, key, when } = JSON.parse(process.argv[2])

function store(stream) {
  const journal = fileStore(dir)(stream)
  const write = journal.write.bind(journal)

  journal.write = async (after, record, mode) => {
    if (mode !== 'replace') {
      return write(after, record, mode)
    }

    if (when === 'after') {
      await write(after, record, mode)
    }
    process.kill(process.pid, 'SIGKILL')
  }
  return journal
}

const stream = await open({ url, stream: `killed-${when}`, epoch: 0, key: Uint8Array.from(key), store })
await new HearthProvider(stream, new Y.Doc()).synced
await stream.close()
