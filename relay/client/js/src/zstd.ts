import { Decompress } from 'fzstd'
import { bigEndian } from './bytes.js'

/** The format's limit for a decompressed item, in bytes. */
const MAX_EXPANDED = 16 << 20
const MAGIC = 0xfd2fb528

/** Expands one frame to exactly its declared size. fzstd itself checks no size. */
export function decompress(frame: Uint8Array): Uint8Array {
  const data = new Uint8Array(inspect(frame))

  let size = 0
  const decoder = new Decompress((block) => {
    if (size + block.length > data.length) {
      throw new Error('the content exceeds its declared size')
    }
    data.set(block, size)
    size += block.length
  })
  decoder.push(frame, true)

  if (size < data.length) {
    throw new Error('the content is below its declared size')
  }
  return data
}

/** Checks the sizes in a frame (RFC 8878, section 3.1.1) and returns that of its content. */
function inspect(frame: Uint8Array): number {
  let offset = 0
  const read = (length: number): number => {
    offset += length
    if (offset > frame.length) {
      throw new Error('the zstd frame is truncated')
    }
    return bigEndian(frame.subarray(offset - length, offset).toReversed())
  }

  if (read(4) !== MAGIC) {
    throw new Error('not a zstd frame')
  }

  const flags = read(1)
  const singleSegment = (flags >> 5) & 1
  const window = singleSegment ? 0 : read(1)
  const dictionary = read((1 << (flags & 3)) >> 1)
  if (dictionary !== 0 || 2 ** (10 + (window >> 3)) * (1 + (window & 7) / 8) > MAX_EXPANDED) {
    throw new Error('the zstd frame needs a dictionary or a window above 16 MiB')
  }

  const sizeLength = flags >> 6 ? 1 << (flags >> 6) : singleSegment
  const size = read(sizeLength) + (sizeLength === 2 ? 256 : 0)
  if (sizeLength === 0 || size > MAX_EXPANDED) {
    throw new Error('the content size is missing or exceeds 16 MiB')
  }

  for (let last = false; !last;) {
    const header = read(3)
    const isRun = ((header >> 1) & 3) === 1
    offset += isRun ? 1 : header >> 3
    last = (header & 1) === 1
  }

  const checksumLength = flags & 4
  if (offset + checksumLength !== frame.length) {
    throw new Error('the data is not exactly one zstd frame')
  }
  return size
}
