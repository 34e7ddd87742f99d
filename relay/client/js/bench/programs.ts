// Starts the servers and browsers. They stop, and their data is removed, when this process exits.

import { execFileSync, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { build } from 'esbuild'
import { chromium, type Page } from 'playwright-core'
import { listen } from './line.js'

const [program = 'hearth', parent = '.'] = process.argv.slice(2)
const root = mkdtempSync(join(parent, 'js-'))
process.on('exit', () => rmSync(root, { recursive: true, force: true, maxRetries: 5 }))

/** Returns a new folder, on the same disk as all others. */
export function newFolder(): string {
  return mkdtempSync(join(root, 'dir-'))
}

/** Starts a server on a free port, and returns HOST:PORT once it has printed a line. */
async function serve(command: string, args: string[], env: Record<string, string> = {}): Promise<string> {
  const probe = createServer()
  const address = await listen(probe)
  probe.close()

  const [HOST, PORT] = address.split(':')
  const child = spawn(command, args, { env: { ...env, HOST, PORT, HEARTH_LISTEN: address }, stdio: ['ignore', 'pipe', 'ignore'] })
  process.prependListener('exit', () => child.kill('SIGKILL'))

  for await (const _ of createInterface(child.stdout)) {
    return address
  }
  throw new Error(`${command} ${args.join(' ')} did not start`)
}

const env = { HOME: root, HEARTH_DATA: newFolder() }
const accessKey = execFileSync(program, ['keys', 'add', 'bench'], { env, encoding: 'utf8', stdio: 'pipe' }).trim()
export const hearth = { url: `http://${await serve(program, ['serve'], env)}`, accessKey }
export const websocket = { url: `ws://${await serve(process.execPath, ['node_modules/@y/websocket-server/src/server.js'])}` }

/** Returns a module with its imports, minified for a browser. */
export async function bundle(contents: string, external: string[] = []): Promise<string> {
  const stdin = { contents, resolveDir: '.' }
  const { outputFiles } = await build({ stdin, external, bundle: true, minify: true, format: 'esm', write: false })
  return outputFiles.map((file) => file.text).join('')
}

/** Starts Chromium, and returns a function that opens a page with client.ts. The profile is on disk, because a private one keeps IndexedDB in memory. */
export async function startBrowser(): Promise<() => Promise<Page>> {
  const script = await bundle("import * as client from './client.ts'; globalThis.client = client")
  const html = `<!doctype html><meta charset="utf-8"><script type="module">${script}</script>`
  const address = await listen(createServer((_, response) => response.end(html)))
  const profile = await chromium.launchPersistentContext(newFolder(), { executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium' })

  return async () => {
    const page = await profile.newPage()
    await page.goto(`http://${address}/`)
    return page
  }
}
