// Seeded property tests of the decoders, with the limits of the Go client.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encode } from 'cborg'
import * as fc from 'fast-check'
import { HearthError } from 'hearth-client'
import { concat, uint32 } from '../dist/bytes.js'
import { checkKeyEntry, parseKey } from '../dist/keyentry.js'
import { openSnapshot, sealSnapshot } from '../dist/snapshot.js'
import { decodeFrame } from '../dist/socket.js'
import { decodeChange, encodeChange } from '../dist/state.js'
import { decodeBlobs, decodePage, decodeWritten, Refusal } from '../dist/wire.js'
import { decompress } from '../dist/zstd.js'
import { key, streamKey } from './app.js'

fc.configureGlobal({ seed: 2451, numRuns: 300 })

const MIB = 1 << 20
const data = fc.uint8Array({ maxLength: 300 })
const epoch = fc.integer({ min: 0, max: 2 ** 32 - 1 })
const damage = fc.record({ at: fc.nat(), mask: fc.integer({ min: 1, max: 255 }), cut: fc.boolean() })

const check = (...args) => fc.assert(fc.property(...args))

function damaged(original, { at, mask, cut }) {
  const copy = Uint8Array.from(original)
  copy[at % copy.length] ^= mask
  return cut ? copy.subarray(0, at % copy.length) : copy
}

/** Returns a zstd frame that declares a size and holds runs of one byte. */
function runFrame(declared, runs) {
  const blocks = runs.map((size, i) =>
    Uint8Array.of(
      ...uint32(size * 8 + 2 + (i === runs.length - 1))
        .toReversed()
        .subarray(0, 3),
      97,
    ),
  )
  return concat(Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0xa0), uint32(declared).toReversed(), ...blocks)
}

test('an item opens only unchanged and in its epoch', () => {
  check(data, epoch, damage, (item, number, change) => {
    const entry = key.sealItem(item, new Uint8Array(16), number)
    assert.deepEqual(key.openItem(entry, number).data, item)
    assert.equal(key.openItem(entry, (number + 1) % 2 ** 32), undefined)
    assert.equal(key.openItem(damaged(entry, change), number), undefined)
  })
})

test('a snapshot opens only unchanged and at its cursor', () => {
  check(data, fc.maxSafeNat(), damage, (state, position, change) => {
    const snapshot = sealSnapshot(key, { position, identity: new Uint8Array(16), link: new Uint8Array(32) }, state, 1)
    assert.deepEqual(openSnapshot(key, snapshot), state)
    assert.throws(() => openSnapshot(key, damaged(snapshot, change)), { code: 'corrupt' })
  })
})

test('a damaged record or stream key is refused', () => {
  check(fc.array(data), damage, (entries, change) => {
    const record = encodeChange({ type: 'push', entries, fixed: 0 })
    assert.deepEqual(decodeChange(record).entries, entries)
    assert.throws(() => decodeChange(damaged(record, change)), { code: 'corrupt' })

    const broken = damaged(streamKey, change)
    fc.pre(broken.length !== 32)
    assert.throws(() => parseKey(broken), { code: 'wrong_passphrase' })
  })
})

test('Argon2id parameters are bounded', () => {
  const around = (min, max) => fc.constantFrom(0, min - 1, min, max, max + 1, 2 ** 32 - 1).map((n) => ({ n, valid: n >= min && n <= max }))
  check(fc.tuple(around(19 << 10, MIB), around(2, 16), around(1, 16)), (parameters) => {
    const entry = streamKey.slice(32)
    entry.set(concat(...parameters.map(({ n }) => uint32(n))), 2)

    const expect = parameters.every(({ valid }) => valid) ? assert.doesNotThrow : assert.throws
    expect(() => checkKeyEntry(entry), /Argon2id/)
  })
})

test('a zstd frame expands to its declared size, up to 16 MiB', () => {
  const runs = new Array(128).fill(MIB / 8)
  assert.equal(decompress(runFrame(16 * MIB, runs)).length, 16 * MIB)
  assert.throws(() => decompress(runFrame(16 * MIB + 1, [...runs, 1])), /exceeds 16 MiB/)
  assert.throws(() => decompress(runFrame(MIB, new Array(100_000).fill(MIB / 8))), /exceeds its declared size/)

  check(fc.array(fc.integer({ min: 1, max: 999 }), { minLength: 1 }), fc.constantFrom(-1, 1), damage, (sizes, error, change) => {
    const size = sizes.reduce((sum, n) => sum + n)
    const frame = runFrame(size, sizes)
    assert.deepEqual(decompress(frame), new Uint8Array(size).fill(97))
    assert.throws(() => decompress(runFrame(size + error, sizes)))
    assert.throws(() => decompress(concat(frame, frame)))
    assert.throws(() => decompress(damaged(frame, { ...change, cut: true })))
  })
})

test('any response is decoded or refused with a code', () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(fc.maxSafeInteger(), fc.string({ unit: 'binary-ascii' }), data, fc.constantFrom(null, 1.5, 2n ** 63n, new Uint8Array(16))),
      fc.array(tie('value'), { maxLength: 3 }),
      fc.array(tie('value'), { maxLength: 6 }).map((values) => new Map(values.entries())),
    ),
  }))
  const entry = new Map([1, 0, new Uint8Array(32), new Uint8Array(5)].entries())
  const page = (count) => encode(new Map([new Uint8Array(16), 0, 1, new Array(count).fill(entry)].entries()))
  const bodies = fc.oneof(
    data,
    value.map((v) => encode(v)),
    damage.map((change) => damaged(page(2), change)),
  )

  check(bodies, (body) => {
    for (const decoder of [decodePage, decodeBlobs, decodeWritten]) {
      try {
        decoder(body)
      } catch (error) {
        assert.ok(error instanceof HearthError, error)
      }
    }

    const { message, delay } = new Refusal(503, body)
    assert.ok(message.length < 350 && !/\p{Cc}/u.test(message) && delay <= 300_000)
  })

  assert.equal(decodePage(page(10_000)).entries.length, 10_000)
  assert.throws(() => decodePage(page(10_001)), HearthError)
  assert.throws(() => decodePage(new Uint8Array(MIB).fill(0x81)), HearthError)
})

test('a frame of the socket yields its entry, or never throws', () => {
  check(data, epoch, fc.jsonValue(), (bytes, number, junk) => {
    const event = { type: 'entry', epoch: number, link: '00'.repeat(32), data: Buffer.from(bytes).toString('base64') }
    const decoded = decodeFrame(JSON.stringify({ type: 'event', seq: 5, event }))
    assert.deepEqual(decoded, { position: 5, epoch: number, link: new Uint8Array(32), data: bytes })
    assert.equal(decodeFrame(JSON.stringify({ type: 'event', seq: 5, event: junk })), 'end')
  })
})
