// Usage: node dist/main.js HEARTH FOLDER
// Prints a table that compares the program HEARTH with the y-websocket server. All data is kept under FOLDER.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { gzipSync } from 'node:zlib'
import * as device from './client.js'
import { createStream, typeText } from './fill.js'
import { startLine } from './line.js'
import { bundle, hearth, newFolder, startBrowser, websocket } from './programs.js'

type Target = device.Target
declare const client: typeof device // in a page

const SAMPLES = 100
const ROUNDS = 5

const writerTab = await startBrowser()
const readerTab = await startBrowser()

function median(values: number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN
}

function row(work: string, theirs: string, ours: string): void {
  console.log(`| ${work} | ${theirs} | ${ours} |`)
}

/** Returns the median time from an edit in one browser to its arrival in the other. */
async function editToPeer(target: Target, roundTrip: number): Promise<number> {
  const { url } = roundTrip ? await startLine(target.url, roundTrip) : target
  await using writer = await writerTab()
  await using reader = await readerTab()
  for (const page of [writer, reader]) {
    await page.evaluate((target) => client.connect(target), { ...target, url })
  }

  for (let i = 0; i < SAMPLES; i++) {
    await sleep(150) // a fast typist
    await writer.evaluate(() => client.stamp())
  }
  await reader.waitForFunction((count) => client.delays.length === count, SAMPLES)
  return median(await reader.evaluate(() => client.delays))
}

async function openInNode(target: Target): ReturnType<typeof device.connect> {
  const worker = new Worker(new URL('worker.js', import.meta.url), { workerData: { target, folder: newFolder() } })
  const [result] = await once(worker, 'message')
  await worker.terminate()
  return result
}

async function openInChromium(target: Target): ReturnType<typeof device.connect> {
  await using page = await readerTab()
  return await page.evaluate((target) => client.connect(target), target)
}

/** Returns the median time that a new device takes to open a document, and its download, as text. */
async function timeOpen(open: typeof openInNode, target: Target): Promise<string> {
  const line = await startLine(target.url, 0)
  const times = []
  for (let i = 0; i < ROUNDS; i++) {
    const result = await open({ ...target, url: line.url })
    assert.equal(result.length, device.doc.getText().length, 'the document is incomplete')
    times.push(result.time)
  }

  return `${(median(times) / 1000).toFixed(2)} s, ${Math.round(line.bytes / ROUNDS / 1000)} kB`
}

console.log('| Work | y-websocket | Hearth |\n|---|---:|---:|')

for (const roundTrip of [0, 40]) {
  const stream = `edit-${roundTrip}`
  const theirs = await editToPeer({ ...websocket, stream }, roundTrip)
  const ours = await editToPeer(await createStream({ ...hearth, stream }), roundTrip)

  const work = `edit to peer, Chromium, ${roundTrip ? `${roundTrip} ms round trip` : 'loopback'}`
  row(work, `${theirs.toFixed(1)} ms`, `${ours.toFixed(1)} ms`)
}

const onHearth = await createStream({ ...hearth, stream: 'long' }, typeText(device.doc, 100_000))
const onWebsocket = { ...websocket, stream: 'long' }
await device.connect(onWebsocket)

for (const [platform, open] of Object.entries({ Node: openInNode, Chromium: openInChromium })) {
  const theirs = await timeOpen(open, onWebsocket)
  const ours = await timeOpen(open, onHearth)
  row(`open 100,000 edits, ${platform}`, theirs, ours)
}

const size = gzipSync(await bundle("export * from '../src/index.js'; export * from '../src/yjs.js'", ['yjs'])).length / 1000
row('bundle without Yjs, gzipped', '', `${size.toFixed(1)} kB`)

process.exit() // stops the programs
