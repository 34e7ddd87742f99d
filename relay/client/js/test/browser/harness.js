// Runs Chromium, the page's server and other programs. Each stops when its test ends.

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { build } from 'esbuild'
import { chromium } from 'playwright-core'
import { startRelay, until } from '../relay.js'
import { defer } from './defer.js'

export const passphrase = 'four or more random words'

/** The options of a test that needs root. In CI, the test fails without root instead of skipping. */
export const needsRoot = { skip: process.getuid?.() !== 0 && process.env.CI !== 'true' && 'needs root' }

/** Starts a relay, and returns it with the options of an app that has its own space. */
export async function relayWithKey(t, settings) {
  const relay = await startRelay(settings)
  defer(t, () => relay.close())

  const accessKey = await relay.addKey('app', '--space', 'app')
  return { relay, options: { url: relay.url, accessKey, passphrase } }
}

/** Starts a program, and waits for a line of its output that matches pattern. `lines` is the output up to there. */
export async function startProgram(t, [command, ...args], pattern, env = {}) {
  const child = spawn(command, args, { env: { PATH: process.env.PATH, ...env } })
  const exited = once(child.stderr, 'close') // also by its own children, such as esbuild with the example's port
  const stop = () => child.kill('SIGKILL') && exited
  defer(t, stop)

  let log = ''
  child.stderr.on('data', (text) => {
    log += text
  })

  const lines = []
  for await (const line of createInterface(child.stdout)) {
    lines.push(line)
    const match = pattern.exec(line)
    if (match) {
      return { match: match[0], lines, stop }
    }
  }
  throw new Error(`${command} did not start: ${log}`)
}

/** Serves a page that runs script, and returns its address. */
export async function servePage(t, script = join(import.meta.dirname, 'page.js')) {
  const { outputFiles } = await build({ entryPoints: [script], bundle: true, format: 'esm', write: false })
  const server = createServer((request, response) => {
    const isScript = request.url === '/page.js'
    response.setHeader('Content-Type', isScript ? 'text/javascript' : 'text/html')
    response.end(isScript ? outputFiles[0].contents : '<!doctype html><script type="module" src="page.js"></script>')
  })

  await once(server.listen(0, '127.0.0.1'), 'listening')
  defer(t, () => server.close().closeAllConnections())
  return `http://localhost:${server.address().port}/`
}

/** Returns the path of the Chromium in $CHROMIUM or on the PATH. */
export function findChromium() {
  const candidates = process.env.PATH.split(delimiter).map((dir) => join(dir, 'chromium'))
  const executablePath = process.env.CHROMIUM ?? candidates.find(existsSync)
  assert(executablePath, 'install chromium, or set CHROMIUM to its path')
  return executablePath
}

/** Starts Chromium with an empty profile. The options are those of Playwright. */
export async function startProfile(t, args = [], options = {}) {
  const dir = await mkdtemp(join(tmpdir(), 'hearth-chromium-'))
  defer(t, () => rm(dir, { recursive: true, force: true, maxRetries: 5 }))

  const profile = await chromium.launchPersistentContext(dir, {
    executablePath: findChromium(),
    args: ['--disable-gpu', '--disable-quic', ...args],
    ...options,
  })
  profile.setDefaultTimeout(60_000) // it only ends a test that hangs
  defer(t, () => profile.close())
  return profile
}

/** Continues past Chromium's certificate warning, whose buttons work only once it has loaded. */
export async function passWarning(page) {
  await page.locator('#details-button').waitFor()
  await until(() => page.evaluate(() => document.readyState === 'complete'))
  await page.locator('#details-button').click()
  await page.locator('#proceed-link').click()
}

/** Opens page.js in a new tab. The result has the functions of its app, and `kill`. */
export async function newTab(profile, address) {
  const page = await profile.newPage()
  await page.goto(address)

  const tab = { page, kill: () => kill(page) }
  for (const name of await page.evaluate(() => Object.keys(app))) {
    tab[name] = (argument) => page.evaluate(([name, argument]) => app[name](argument), [name, argument])
  }
  return tab
}

/** Opens a new tab and its stream. */
export async function openTab(profile, address, options) {
  const tab = await newTab(profile, address)
  assert.equal(await tab.open(options), undefined)
  return tab
}

/** Kills the tab's process, so that none of its code runs again. */
async function kill(page) {
  const session = await page.context().newCDPSession(page)
  const crashed = page.waitForEvent('crash')
  session.send('Page.crash').catch(() => {}) // it never responds
  await crashed
  await page.close()
}

/** Waits until each device has exactly these items, and checks that they agree on the order. */
export async function converge(devices, items) {
  const want = JSON.stringify(items.toSorted())
  for (const device of devices) {
    const equal = async () => JSON.stringify((await device.items()).toSorted()) === want
    await until(equal).catch(async () => assert.fail(`want ${want}, got ${await device.items()}: ${JSON.stringify(await device.status())}`))
    assert.deepEqual(await device.items(), await devices[0].items())
  }
}
