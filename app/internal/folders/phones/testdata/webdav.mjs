// Usage: node webdav.mjs NODE_MODULES URL USER PASSWORD
// Uses the folder /photos through npm's webdav, the library of Remotely Save.
import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { pathToFileURL } from 'node:url'

const [modules, url, username, password] = process.argv.slice(2)
const { createClient } = await import(pathToFileURL(`${modules}/webdav/dist/node/index.js`))
const client = createClient(`${url}/photos`, { username, password })

assert.deepEqual((await client.getDAVCompliance('/')).compliance, ['1'])
assert.equal(await client.exists('/vault'), false)
await client.createDirectory('/vault/é & ü', { recursive: true })

const note = '/vault/é & ü/50% + #1.md'
await client.putFileContents(note, Readable.from(['stre', 'amed']))
assert.equal(await client.putFileContents(note, 'other', { overwrite: false }), false)
assert.equal(await client.getFileContents(note, { format: 'text' }), 'streamed')

const listing = await client.getDirectoryContents('/vault/é & ü')
assert.deepEqual(
  listing.map(({ filename, type, size }) => ({ filename, type, size })),
  [{ filename: note, type: 'file', size: 8 }],
)

// The page's steps for Obsidian: the address has no folder, and the plugin adds the vault's name.
// It refuses a listed path that spells this name differently.
const plugin = createClient(`${url}/`, { username, password })
for (const vault of ['/photos', '/Photos']) {
  assert.equal(await plugin.exists(`${vault}/`), true)
  const list = async (deep) => (await plugin.getDirectoryContents(vault, { deep })).map((entry) => entry.filename)
  const paths = ['/old.md', '/vault', '/vault/é & ü', note].map((path) => vault + path)
  assert.deepEqual(await list(false), paths.slice(0, 2))
  assert.deepEqual(await list(true), paths)

  await plugin.putFileContents(vault + note, 'streamed')
  assert.equal((await plugin.stat(vault + note)).filename, vault + note)
}

const { etag } = await client.stat('/old.md')
await client.putFileContents('/old.md', 'new', { headers: { 'If-Match': etag } })
await assert.rejects(client.putFileContents('/old.md', 'stale', { headers: { 'If-Match': etag } }), { status: 412 })

await client.copyFile(note, '/vault/copy.md')
await client.moveFile('/vault/copy.md', '/vault/moved.md')
await client.createDirectory('/empty')
await client.deleteFile('/empty')
