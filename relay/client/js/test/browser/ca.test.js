import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { defer } from './defer.js'
import { relayWithKey, startProfile } from './harness.js'

const run = promisify(execFile)

/** Returns a home directory in which Chromium trusts the certificate ca. */
async function homeThatTrusts(relay, ca) {
  const home = await relay.tempDir()
  const store = join(home, '.pki', 'nssdb')
  await mkdir(store, { recursive: true })
  await writeFile(join(home, 'ca.crt'), ca)

  await run('certutil', ['-d', `sql:${store}`, '-N', '--empty-password'])
  await run('certutil', ['-d', `sql:${store}`, '-A', '-n', 'hearth', '-t', 'C,,', '-i', join(home, 'ca.crt')])
  return home
}

/** Serves a page with a certificate for name that the relay's CA has signed, and returns the page's address. */
async function serveAs(t, relay, name) {
  const cwd = await relay.tempDir()
  const caFile = join(relay.data, 'ca-key.pem')
  const openssl = (...args) => run('openssl', args, { cwd })
  await openssl('ecparam', '-genkey', '-name', 'prime256v1', '-out', 'key.pem')
  await openssl('req', '-new', '-key', 'key.pem', '-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${name}`, '-out', 'csr.pem')
  const leaf = await openssl('x509', '-req', '-in', 'csr.pem', '-copy_extensions', 'copy', '-CA', caFile, '-CAkey', caFile)

  const intermediate = new X509Certificate(await readFile(caFile))
  const key = await readFile(join(cwd, 'key.pem'))
  const server = createServer({ key, cert: leaf.stdout + intermediate.toString() }, (_, response) => response.end('hello'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  defer(t, () => server.close().closeAllConnections())
  return `https://${name}:${server.address().port}/`
}

test("Chromium trusts the relay's CA only for the relay's name", async (t) => {
  const { relay } = await relayWithKey(t, { share: true })
  const ca = await relay.run('ca')
  const [name] = /hearth-\w+\.local/.exec(new X509Certificate(ca).subject)

  const env = { PATH: process.env.PATH, HOME: await homeThatTrusts(relay, ca) }
  const profile = await startProfile(t, ['--host-resolver-rules=MAP *.local 127.0.0.1'], { env })
  const page = await profile.newPage()

  const health = await page.goto(`https://${name}:${new URL(relay.url).port}/health`)
  assert.equal(health.status(), 200)

  // These two certificates differ only in their names and keys.
  const own = await page.goto(await serveAs(t, relay, name))
  assert.equal(own.status(), 200)
  await assert.rejects(page.goto(await serveAs(t, relay, 'router.local')), /ERR_CERT_INVALID/)
})

test("a browser without the relay's CA causes only routine refusals", async (t) => {
  const { relay } = await relayWithKey(t, { share: true })
  const page = await (await startProfile(t, [])).newPage()
  await assert.rejects(page.goto(`https://127.0.0.1:${new URL(relay.url).port}/health`), /ERR_CERT/)

  let refusals = []
  while (!refusals.some((r) => r.title.startsWith('A browser')) && refusals.every((r) => r.routine)) {
    refusals = JSON.parse(await relay.run('refusals', '--json'))
  }
  assert.deepEqual(
    refusals.filter((r) => !r.routine),
    [],
  )
})
