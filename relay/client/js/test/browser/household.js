// A computer that serves a folder and a phone's browser, each in its own network namespace. It needs root.

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '../relay.js'
import { findChromium, passphrase, startProfile, startProgram } from './harness.js'
import { waitForCarrier } from './lan.js'

/** A GIF of one pixel. */
export const pixel = Buffer.from('R0lGODlhAQABAIAAAMJUGwAAACwAAAAAAQABAAACAkQBADs=', 'base64')

/** Runs a program and returns its output. */
async function run(command, ...args) {
  const { stdout } = await promisify(execFile)(command, args)
  return stdout
}

/** Starts a relay and the sync of the folder `photos`, which prepare fills first. All stops when the test ends. */
export async function startHousehold(t, prepare) {
  const household = new Household(await mkdtemp(join(tmpdir(), 'hearth-phones-')))
  t.after(() => household.close())

  await mkdir(household.photos)
  await prepare(household.photos)
  await household.start()
  return household
}

class Household {
  #home = `hearth-page-home-${process.pid}`
  #phone = `hearth-page-phone-${process.pid}`
  #cleanups = []
  #stopSync

  constructor(root) {
    this.root = root
    this.data = join(root, 'data')
    this.photos = join(root, 'Photos')
    this.after(() => rm(root, { recursive: true, force: true, maxRetries: 5 }))
  }

  /** Adds a step to close, which runs them in reverse order. */
  after(cleanup) {
    this.#cleanups.unshift(cleanup)
  }

  async close() {
    for (const cleanup of this.#cleanups) {
      await cleanup()
    }
  }

  async start() {
    await this.#connectNamespaces()
    await writeFile(join(this.root, 'passphrase'), passphrase)
    const relay = await startProgram(this, this.#command('serve'), /(?<=listening on )\S+/)
    this.relayURL = relay.match
    await this.sync(this.photos)
    this.#startSync()
  }

  #startSync() {
    const [command, ...args] = this.#command('sync', '--all')
    const child = spawn(command, args, { stdio: 'ignore' })
    const exited = once(child, 'exit')
    this.#stopSync = () => child.kill('SIGKILL') && exited
    this.after(this.#stopSync)
  }

  /** Kills the program that serves the phones. */
  stop() {
    return this.#stopSync()
  }

  /** Kills and starts the program that serves the phones, and waits until it listens. */
  async restart() {
    await this.#stopSync()
    this.#startSync()
    await until(() => this.isListening())
  }

  async #connectNamespaces() {
    for (const namespace of [this.#home, this.#phone]) {
      await run('ip', 'netns', 'add', namespace)
      this.after(() => run('ip', 'netns', 'delete', namespace))
      await run('ip', '-n', namespace, 'link', 'set', 'lo', 'up')
    }

    await run('ip', '-n', this.#home, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', 'eth0', 'netns', this.#phone)
    for (const [index, namespace] of [this.#home, this.#phone].entries()) {
      // A late IPv6 address would make Chromium end its requests.
      await run('ip', '-n', namespace, 'link', 'set', 'eth0', 'addrgenmode', 'none')
      await run('ip', '-n', namespace, 'address', 'add', `192.168.78.${index + 1}/24`, 'dev', 'eth0')
      await run('ip', '-n', namespace, 'link', 'set', 'eth0', 'up')
    }
    await waitForCarrier(this.#home, this.#phone)
  }

  #command(...args) {
    const env = ['env', '-i', `HOME=${this.root}`, `HEARTH_DATA=${this.data}`]
    return ['ip', 'netns', 'exec', this.#home, ...env, process.env.HEARTH_BIN, ...args]
  }

  /** Runs a command on the computer and returns its output. */
  hearth(...args) {
    return run(...this.#command(...args))
  }

  /** Syncs dir once with the stream of `photos`. */
  sync(dir, ...flags) {
    return this.hearth('sync', dir, '--stream', 'photos', '--once', '--yes', '--passphrase-file', join(this.root, 'passphrase'), ...flags)
  }

  /** Adds a phone and returns the address in its QR code, once the computer listens. */
  async addPhone(name, ...flags) {
    const output = await this.hearth('phones', 'add', name, this.photos, ...flags)
    await until(() => this.isListening())
    return /https?:\/\/\S+#\S+/.exec(output)[0]
  }

  async isListening() {
    return (await run('ss', '--net', this.#home, '-Hltn', 'sport = 2452')) !== ''
  }

  /** Gives the phone its address or takes it away, as Wi-Fi does. */
  setWiFi(on) {
    return run('ip', '-n', this.#phone, 'address', on ? 'add' : 'delete', '192.168.78.2/24', 'dev', 'eth0')
  }

  /** Gives the computer another address in its subnet, as DHCP does. */
  async setAddress(address) {
    await run('ip', '-n', this.#home, 'address', 'flush', 'dev', 'eth0')
    await run('ip', '-n', this.#home, 'address', 'add', `${address}/24`, 'dev', 'eth0')
  }

  /** Limits what the phone sends to a rate of `tc`, such as 8mbit. */
  limitUpload(rate) {
    return run('tc', '-n', this.#phone, 'qdisc', 'replace', 'dev', 'eth0', 'root', 'tbf', 'rate', rate, 'burst', '256k', 'latency', '100ms')
  }

  /** Starts a browser on the phone and returns its tab. The options are those of Playwright. */
  async openBrowser(options = {}, args = []) {
    const executablePath = join(this.root, 'chromium')
    await writeFile(executablePath, `#!/bin/sh\nexec ip netns exec ${this.#phone} '${findChromium()}' "$@"\n`, { mode: 0o700 })

    const screen = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true }
    const profile = await startProfile(this, args, { executablePath, ...screen, ...options })
    profile.setDefaultTimeout(120_000) // only ends a test that hangs
    return profile.pages()[0]
  }
}

/** Opens the address of a QR code, and connects. */
export async function pair(page, address) {
  await page.goto(address)
  await page.getByRole('button', { name: 'Connect' }).tap()
  await page.getByRole('heading', { name: 'Folders' }).waitFor()
}

/** Uploads files. */
export async function choose(page, files) {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByRole('button', { name: 'Upload' }).tap()])
  await chooser.setFiles(files)
}

/** Taps a link, and waits for the next page's script. */
export async function followLink(page, name) {
  await Promise.all([page.waitForEvent('load'), page.getByRole('link', { name }).tap()])
}

/** Closes the sheet of a finished upload, and waits for the new list. */
export async function closeSheet(page) {
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Done' }).tap()])
}

/** Returns the distance of an element from the top of the screen. */
export const topOf = (link) => link.evaluate((link) => Math.round(link.getBoundingClientRect().top))
