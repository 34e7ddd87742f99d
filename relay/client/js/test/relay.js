// Runs a real relay, the program in $HEARTH_BIN, on a loopback port.

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'

/** Starts a relay with the given settings.json and flags of `hearth serve`. The caller must close it. */
export async function startRelay(settings = {}, ...flags) {
  if (!process.env.HEARTH_BIN) {
    throw new Error('set HEARTH_BIN to the path of the hearth program')
  }

  const relay = new Relay(await mkdtemp(join(tmpdir(), 'hearth-js-')), flags)
  await mkdir(relay.data)
  await relay.configure(settings)
  await relay.start()
  return relay
}

/** Waits until condition returns a true value. The deadline only ends a test that hangs. */
export async function until(condition) {
  const deadline = Date.now() + 60_000
  while (!(await condition())) {
    if (Date.now() > deadline) {
      throw new Error(`still false: ${condition}`)
    }
    await sleep(10)
  }
}

class Relay {
  /** The address, which stays the same across restarts. */
  url = 'http://127.0.0.1:0'
  #child

  constructor(root, flags) {
    this.flags = flags
    this.root = root
    this.data = join(root, 'data')
  }

  get #env() {
    return { PATH: process.env.PATH, HOME: this.root, HEARTH_DATA: this.data }
  }

  /** Replaces settings.json, for the next start. */
  configure(settings) {
    return writeFile(join(this.data, 'settings.json'), JSON.stringify(settings))
  }

  /** Runs a command on the relay's data folder and returns its output. */
  async run(...args) {
    const { stdout } = await promisify(execFile)(process.env.HEARTH_BIN, args, { env: this.#env })
    return stdout.trim()
  }

  async start() {
    this.#child = spawn(process.env.HEARTH_BIN, ['serve', '--listen', new URL(this.url).host, ...this.flags], { env: this.#env })

    let log = ''
    this.#child.stderr.on('data', (text) => {
      log += text
    })

    for await (const line of createInterface(this.#child.stdout)) {
      const match = /listening on (\S+)/.exec(line)
      if (match) {
        this.url = match[1]
        return
      }
    }
    throw new Error(`the relay did not start: ${log}`)
  }

  async stop(signal = 'SIGTERM') {
    if (this.#child.kill(signal)) {
      await once(this.#child, 'exit')
    }
  }

  /** Returns a new access key. The flags are those of `hearth keys add`. */
  addKey(label, ...flags) {
    return this.run('keys', 'add', label, ...flags)
  }

  /** Makes a backup and returns its folder. */
  async backup() {
    const folder = await this.tempDir()
    await this.run('backup', folder)
    return folder
  }

  /** Stops the relay, restores a backup and starts it again. */
  async restore(folder) {
    await this.stop()
    await this.run('restore', '--force', folder)
    await this.start()
  }

  /** Stops the relay, deletes its data with the access keys, and starts it again. */
  async wipe() {
    await this.stop()
    await rm(this.data, { recursive: true })
    await this.start()
  }

  /** Returns a new directory that close removes. */
  tempDir() {
    return mkdtemp(join(this.root, 'dir-'))
  }

  async close() {
    await this.stop('SIGKILL')
    await rm(this.root, { recursive: true, force: true })
  }
}
