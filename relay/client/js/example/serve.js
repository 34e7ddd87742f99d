// Serves the shopping list on this computer, and gives it an access key for its own space.

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { context } from 'esbuild'

const dir = import.meta.dirname
const built = join(dir, '../../../../bin/hearth')
const hearth = process.env.HEARTH_BIN ?? (existsSync(built) ? built : 'hearth')
const keyFile = process.env.KEY_FILE ?? join(dir, '../.example-key') // outside the served directory

/** Returns the stored access key, or creates one. Without it, the page asks for a key. */
function accessKey() {
  try {
    if (!existsSync(keyFile)) {
      const key = execFileSync(hearth, ['keys', 'add', 'shopping', '--space', 'shopping'], { stdio: 'pipe' })
      writeFileSync(keyFile, key, { mode: 0o600 })
    }
    return readFileSync(keyFile, 'utf8').trim()
  } catch (error) {
    console.error(`${error.message.trim()}\nOn the relay, run "hearth keys add NAME --space shopping", and enter that key in the page.`)
    return ''
  }
}

const bundler = await context({ entryPoints: { bundle: join(dir, 'app.js') }, outdir: dir, bundle: true, format: 'esm', write: false })
const { port } = await bundler.serve({ servedir: dir, host: '127.0.0.1', port: Number(process.env.PORT ?? 2452) })
console.log(`Open http://127.0.0.1:${port}/#accessKey=${accessKey()}`)
