import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { hexToBytes as bytes } from '@noble/hashes/utils.js'
import { equal } from '../dist/bytes.js'
import { resolveKey } from '../dist/keyentry.js'
import { Key } from '../dist/seal.js'

const vectors = JSON.parse(await readFile(new URL('../../../../docs/entry-vectors.json', import.meta.url)))
const key = new Key(bytes(vectors.key))

/** Checks the result of open against the case of an item or piece. */
function check({ error, data, repeat = 1 }, open) {
  if (error === 'corrupt') {
    assert.throws(open, { code: 'corrupt' })
  } else if (error === 'foreign') {
    assert.equal(open(), undefined)
  } else {
    assert.ok(equal(open(), Buffer.from(data.repeat(repeat), 'hex')))
  }
}

for (const { name, entry, error } of vectors.key_entries) {
  test(`key entry: ${name}`, async () => {
    const resolved = resolveKey(bytes(entry), { passphrase: vectors.passphrase })
    if (error) {
      const message = { format: /not a key entry|Argon2id parameters/, passphrase: /wrong passphrase/, proof: /authentication/ }[error]
      await assert.rejects(resolved, { message })
    } else {
      assert.deepEqual((await resolved).secret, key.secret)
    }
  })
}

for (const vector of vectors.items) {
  test(`item: ${vector.name}`, () => {
    const entry = bytes(vector.entry)
    check(vector, () => key.openItem(entry, vector.epoch)?.data)

    if (!vector.error && !vector.repeat) {
      assert.deepEqual(key.sealItem(bytes(vector.data), bytes(vectors.device), vector.epoch, entry.subarray(10, 34)), entry)
    }
  })
}

for (const vector of vectors.pieces) {
  test(`piece: ${vector.name}`, () => {
    const piece = bytes(vector.piece)
    check(vector, () => key.openPiece(piece, bytes(vector.label)))

    if (!vector.error && !vector.repeat) {
      assert.deepEqual(key.sealPiece(bytes(vector.data), bytes(vector.label), piece.subarray(1, 25)), piece)
    }
  })
}
