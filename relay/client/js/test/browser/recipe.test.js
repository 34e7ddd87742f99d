// Follows the steps of "Try the example on two devices" in docs/apps/javascript.md.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { needsRoot, passphrase, passWarning, startProfile, startProgram } from './harness.js'
import { startLAN } from './lan.js'

const example = join(import.meta.dirname, '../../example')

async function enter(page, address) {
  await page.goto(address)
  await page.getByLabel('Passphrase').fill(passphrase)
  await page.getByRole('button', { name: 'Open the list' }).click()
}

test("the manual shows the example's editor", async () => {
  const manual = await readFile(join(example, '../../../../docs/apps/javascript.md'), 'utf8')
  assert.ok(manual.includes(await readFile(join(example, 'editor.js'), 'utf8')))
})

test('five steps lead from the example to a second device', needsRoot, async (t) => {
  const { home, phone, dir } = await startLAN(t)
  const env = { HEARTH_BIN: process.env.HEARTH_BIN, HEARTH_DATA: join(dir, 'data'), HOME: dir, KEY_FILE: join(dir, 'key') }

  // Steps 1 and 2.
  const startRelay = () => startProgram(t, [...home.exec, env.HEARTH_BIN, 'serve', '--share'], /listening on/, env)
  const { stop: stopRelay } = await startRelay()
  const { lines } = await startProgram(t, [...home.exec, process.execPath, join(example, 'serve.js')], /^Then/, env)
  const [localPage, relay, sharedPage] = lines.join('\n').match(/http\S+/g)

  // Step 3.
  const [first] = (await startProfile(t, [], { executablePath: home.chromium })).pages()
  await enter(first, localPage)
  await first.getByLabel('Notes').pressSequentially('Market at nine')

  // Without step 4, the error's causes name it.
  const [second] = (await startProfile(t, [], { executablePath: phone.chromium })).pages()
  const errors = []
  second.on('pageerror', (error) => errors.push(error))
  await enter(second, sharedPage)
  await second.getByText('Possible causes').click()
  await second.getByText(/\.local name.*accept the warning/).waitFor()

  // Step 4.
  await assert.rejects(second.goto(relay), /ERR_CERT/)
  await passWarning(second)
  await second.getByText('This device can reach Hearth').waitFor()

  // Step 5.
  await enter(second, sharedPage)
  await second.getByText('Market at nine').waitFor()
  await second.getByLabel('Notes').press('Control+End')
  await second.keyboard.type(', with bags')
  await second.getByLabel('Item', { exact: true }).fill('Milk')
  await second.keyboard.press('Enter')

  await first.getByText('Market at nine, with bags').waitFor()
  await first.getByLabel('Milk').waitFor()

  // The accepted certificate outlasts a restart of the relay.
  await stopRelay()
  await startRelay()
  await second.getByLabel('Item', { exact: true }).fill('Eggs')
  await second.keyboard.press('Enter')
  await first.getByLabel('Eggs').waitFor()
  assert.deepEqual(errors, [])
})
