// Decodes the relay's responses; see docs/protocol/v1.md. A malformed one is `unavailable`, because a captive portal sends those.

import { decode } from 'cborg'
import type { LinkedEntry } from './chain.js'
import { type ErrorCode, HearthError } from './errors.js'

export const MAX_PAGE_ENTRIES = 10_000
const MAX_RETRY_SECONDS = 300

const CODES = new Map<unknown, ErrorCode>([
  ['stream_not_found', 'not_found'],
  ['stream_replaced', 'replaced'],
  ['cursor_ahead', 'ahead'],
  ['cursor_diverged', 'diverged'],
  ['unauthorized', 'revoked'],
  ['forbidden', 'forbidden'],
  ['origin_refused', 'forbidden'],
  ['quota_exceeded', 'quota'],
  ['storage_full', 'quota'],
])

const MUST_RESEND = '. This device may have the only copy of the lost items, so keep its store, and send them again with reset()'

export interface Page {
  identity: Uint8Array
  epoch: number
  head: number
  entries: LinkedEntry[]
}

/** An error response of the relay or a proxy. */
export class Refusal extends HearthError {
  /** The protocol's code. */
  readonly reason: unknown
  /** The stream's epoch, with `epoch_behind`. */
  readonly epoch: number
  /** The delay that the relay asks for, in milliseconds. */
  readonly delay: number

  /** `known` says that the request has named a stream that the device has used before. */
  constructor(status: number, body: Uint8Array, known = false) {
    const problem = decodeMap(body) ?? new Map<unknown, unknown>()
    const text = problem.get(1)
    const message = typeof text === 'string' ? text.slice(0, 300).replace(/\p{Cc}/gu, ' ') : `HTTP ${status || 'redirect'}`
    const code = CODES.get(problem.get(0)) ?? statusCode(status, message)
    const lost = ['ahead', 'diverged', 'replaced'].includes(code) || (known && code === 'not_found')
    const remedy = lost ? MUST_RESEND : ''
    super(code, `${code === 'unavailable' ? 'the relay is unavailable' : 'the relay refused the request'}: ${message}${remedy}`)

    const epoch = problem.get(3)
    const seconds = problem.get(5)
    this.reason = problem.get(0)
    this.epoch = isInteger(epoch, 2 ** 32) ? epoch : 0
    this.delay = isInteger(seconds) ? Math.min(seconds, MAX_RETRY_SECONDS) * 1000 : 0
  }
}

function statusCode(status: number, message: string): ErrorCode {
  // The protocol has no code for a body that stalled or was cut off.
  const incomplete = status === 400 && message.includes('body is incomplete')
  if (incomplete || [408, 429].includes(status) || status >= 500) {
    return 'unavailable'
  }
  return status === 413 ? 'too_large' : 'refused'
}

export function decodePage(body: Uint8Array): Page {
  const page = map(decodeMap(body))
  const entries = list(page.get(3)).map((entry) => ({
    position: integer(entry.get(0)),
    epoch: integer(entry.get(1), 2 ** 32),
    link: bytes(entry.get(2), 32),
    data: bytes(entry.get(3)),
  }))
  return { identity: bytes(page.get(0), 16), epoch: integer(page.get(1), 2 ** 32), head: integer(page.get(2)), entries }
}

/** Returns the position of the last entry that an append wrote. */
export function decodeWritten(body: Uint8Array): number {
  return integer(map(decodeMap(body)).get(3))
}

/** Returns the names of the streams that a long poll reports. */
export function decodeChanged(body: Uint8Array): unknown[] {
  return list(map(decodeMap(body)).get(0)).map((head) => head.get(0))
}

/** Returns the IDs in a list of blobs, newest first. */
export function decodeBlobs(body: Uint8Array): Uint8Array[] {
  const blobs = list(map(decodeMap(body)).get(0))
  blobs.sort((a, b) => integer(b.get(2)) - integer(a.get(2)))
  return blobs.map((blob) => bytes(blob.get(0), 32))
}

function decodeMap(body: Uint8Array): Map<unknown, unknown> | undefined {
  try {
    return map(decode(body, { useMaps: true }))
  } catch {
    return undefined
  }
}

function map(value: unknown): Map<unknown, unknown> {
  return value instanceof Map ? value : malformed()
}

function list(value: unknown): Map<unknown, unknown>[] {
  return Array.isArray(value) && value.length <= MAX_PAGE_ENTRIES ? value.map(map) : malformed()
}

function bytes(value: unknown, size?: number): Uint8Array {
  return value instanceof Uint8Array && value.length === (size ?? value.length) ? value : malformed()
}

export function integer(value: unknown, limit?: number): number {
  return isInteger(value, limit) ? value : malformed()
}

function isInteger(value: unknown, limit = 2 ** 53): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < limit
}

function malformed(): never {
  throw new HearthError('unavailable', 'invalid response; check that the URL belongs to a relay')
}
