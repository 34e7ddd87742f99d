import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'

test('the browser bundle without Yjs stays within 42 kB gzipped', async (t) => {
  const stdin = { contents: "export * from 'hearth-client'", resolveDir: fileURLToPath(new URL('.', import.meta.url)) }
  const { outputFiles } = await build({ stdin, bundle: true, minify: true, format: 'esm', platform: 'browser', write: false })

  const size = gzipSync(outputFiles[0].contents).length
  t.diagnostic(`${size} bytes`)
  assert.ok(size <= 42_000, `${size} bytes`)
})
