import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { copyFile, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { until } from '../relay.js'
import { defer } from './defer.js'
import { converge, openTab, passphrase, relayWithKey, servePage, startProfile } from './harness.js'
import { startLine } from './line.js'

const root = join(import.meta.dirname, '../..')
const yjs = ['yjs', 'lib0', 'isomorphic.js']

async function run(cwd, command, ...args) {
  const { stdout } = await promisify(execFile)(command, args, { cwd })
  return stdout.trim()
}

/** Installs the tarball and Yjs in an empty project. Declared dependencies are copied from this checkout, so it needs no network. */
async function install(project) {
  const tarball = await run(root, 'npm', 'pack', '--ignore-scripts', '--silent', '--pack-destination', project)

  const { packages } = JSON.parse(await readFile(join(root, 'package-lock.json')))
  const names = Object.keys(packages).map((path) => path.replace('node_modules/', ''))
  const needed = names.filter((name) => name && (!packages[`node_modules/${name}`].dev || yjs.includes(name)))
  const dependencies = Object.fromEntries(needed.map((name) => [name, `file:${join(root, 'node_modules', name)}`]))
  await writeFile(join(project, 'package.json'), JSON.stringify({ type: 'module', dependencies }))

  await run(project, 'npm', 'install', '--offline', '--install-links', '--ignore-scripts', '--no-audit', `./${tarball}`)
  await copyFile(join(import.meta.dirname, 'page.js'), join(project, 'page.js'))
  await writeFile(join(project, 'node.js'), "import './page.js'\nexport { fileStore } from 'hearth-client'\n")
}

test('the tarball syncs Node and two profiles through an offline spell, a killed tab and a restore', async (t) => {
  assert(process.env.HEARTH_GO_READER, 'set HEARTH_GO_READER to a build of relay/client/internal/interop/reader')

  const { relay, options } = await relayWithKey(t)
  const project = await relay.tempDir()
  await install(project)

  await t.test("it has a README and the project's license", async () => {
    const installed = join(project, 'node_modules/hearth-client')
    assert.match(await readFile(join(installed, 'README.md'), 'utf8'), /hearth-client/)
    assert.deepEqual(await readFile(join(installed, 'LICENSE')), await readFile(join(root, '../../../LICENSE')))
  })

  await t.test("the manual's program runs", async () => {
    const manual = await readFile(join(root, '../../../docs/apps/javascript.md'), 'utf8')
    await writeFile(join(project, 'notes.js'), /```js\n(.*?)```/s.exec(manual)[1])

    const env = [`RELAY=${relay.url}`, `KEY=${options.accessKey}`, `PASSPHRASE=${passphrase}`]
    assert.equal(await run(project, 'env', ...env, process.execPath, 'notes.js'), "[ 'call Sam' ]")
  })

  const { fileStore } = await import(pathToFileURL(join(project, 'node.js')))
  const node = globalThis.app
  assert.equal(await node.open({ ...options, store: fileStore(join(project, 'store')) }), undefined)
  defer(t, () => node.close())

  const address = await servePage(t, join(project, 'page.js'))
  const [laptop, tablet] = await Promise.all([startProfile(t), startProfile(t)])
  const line = await startLine(t, relay.url)
  const alice = await openTab(laptop, address, options)
  let bob = await openTab(tablet, address, { ...options, url: line.url })

  await node.add('secret apples')
  await alice.add('secret bread')
  await bob.add('secret cheese')
  await converge([node, alice, bob], ['secret apples', 'secret bread', 'secret cheese'])
  const backup = await relay.backup()

  // An offline spell, with edits on both sides.
  line.cut()
  await bob.add('secret dates')
  await bob.remove('secret apples')
  await alice.add('secret eggs')
  await until(async () => (await bob.status()).error === 'unavailable')
  line.mend()
  const items = ['secret bread', 'secret cheese', 'secret dates', 'secret eggs']
  await converge([node, alice, bob], items)

  // A tab is killed in a send, with a second edit in its queue.
  await bob.flush()
  const stored = line.loseResponse()
  await bob.add('secret figs')
  await stored
  await bob.add('secret grapes')
  await bob.stored()
  await bob.kill()
  line.mend()

  // The relay goes back to the backup, and has other entries when that profile returns.
  await relay.restore(backup)
  await node.add('secret honey')
  await node.flush()
  bob = await openTab(tablet, address, { ...options, url: line.url })
  await converge([node, alice, bob], [...items, 'secret figs', 'secret grapes', 'secret honey'])
  await Promise.all([node, alice, bob].map((device) => device.flush()))

  const flags = ['-relay', relay.url, '-key', options.accessKey, '-stream', 'list', '-passphrase', passphrase]
  const lines = await run(project, process.env.HEARTH_GO_READER, ...flags)
  assert.deepEqual(node.decode(lines.split('\n').map((hex) => Buffer.from(hex, 'hex'))), node.items())
  assert(lines.includes(Buffer.from('secret honey').toString('hex')), 'an item holds its text as plain bytes')

  for (const dir of [relay.data, backup, join(project, 'store')]) {
    const entries = await readdir(dir, { recursive: true, withFileTypes: true })
    const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
    assert.notEqual(files.length, 0)

    for (const file of files) {
      const content = await readFile(file, 'latin1')
      assert.doesNotMatch(content, /secret (apples|bread|cheese|dates|eggs|figs|grapes|honey)|random words/, file)
    }
  }
})
