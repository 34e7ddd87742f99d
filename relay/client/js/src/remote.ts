import { sha256 } from '@noble/hashes/sha2.js'
import { encode } from 'cborg'
import { equal, hex } from './bytes.js'
import { type Cursor, formatCursor, genesis, verify } from './chain.js'
import { HearthError, wrap } from './errors.js'
import type { Options } from './types.js'
import { decodeBlobs, decodeChanged, decodePage, decodeWritten, MAX_PAGE_ENTRIES, type Page, Refusal } from './wire.js'

/** Fits a full page, one more entry of the largest size, and their framing. */
const MAX_RESPONSE = 25 << 20
/** A request ends after this many milliseconds without progress. */
const STALL_TIME = 35_000
/** The slowest upload, in bytes per millisecond. fetch does not report its progress. */
const MIN_UPLOAD_RATE = 8
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/
const IP_ADDRESS = /^([\d.]+|\[.*\])$/

interface Call {
  method?: 'POST' | 'PUT'
  headers?: Record<string, string>
  body?: Uint8Array
  /** The request names a stream that the device has used before. */
  known?: boolean
}

/** Sends the requests for one stream. */
export class Remote {
  readonly base: string
  readonly stream: string
  readonly accessKey: string
  /** Whether any request has had a response. */
  reached = false

  constructor({ url, accessKey, stream }: Options) {
    if (typeof stream !== 'string' || !/^[a-z0-9][a-z0-9_.-]{0,63}$/.test(stream)) {
      throw new HearthError('invalid', 'a stream name has 1 to 64 characters from a-z 0-9 - _ . and starts with a letter or digit')
    }

    // The URL is not quoted, because it may contain a password.
    const address = url?.trim() || 'http://127.0.0.1:2451'
    if (!/^https?:\/\/[^@?#]+$/i.test(address) || !isURL(address)) {
      throw new HearthError('invalid', 'invalid relay URL: use http://HOST:PORT or https://HOST:PORT, without a user or query')
    }

    const { href, protocol, hostname } = new URL(address)
    this.base = href.replace(/\/+$/, '')
    this.stream = stream
    this.accessKey = accessKey?.trim() ?? ''

    if (!/^[!-~]{0,1000}$/.test(this.accessKey)) {
      throw new HearthError('invalid', 'invalid access key: want at most 1,000 printable ASCII characters without spaces')
    }
    if (this.accessKey && protocol === 'http:' && !LOOPBACK.test(hostname)) {
      throw new HearthError('invalid', `cannot send an access key to ${hostname} unencrypted: use an https URL`)
    }
  }

  /** Reads and verifies the entries after a cursor, or from the start. `end` is the cursor of the last. */
  async read(after: Cursor | undefined, signal: AbortSignal, limit = MAX_PAGE_ENTRIES): Promise<Page & { end: Cursor }> {
    const query = after ? `limit=${limit}&after=${formatCursor(after)}` : `limit=${limit}`
    const page = decodePage(await this.#call(`/v1/streams/${this.stream}/entries?${query}`, signal, { known: after !== undefined }))

    const start = after ?? genesis(page.identity)
    if (!equal(page.identity, start.identity)) {
      throw new HearthError('replaced', 'the stream was replaced by another of the same name')
    }

    const count = page.entries.length
    const left = page.head - start.position
    if (count > Math.min(limit, left) || (count === 0 && left > 0)) {
      throw new HearthError('corrupt', `received ${count} entries after position ${start.position} of ${page.head}`)
    }
    return { ...page, end: verify(start, page.entries) }
  }

  /** Reports that the app has stopped at a cursor, because it does not support an epoch. */
  async reportStuck(cursor: Cursor, epoch: number, signal: AbortSignal): Promise<void> {
    const headers = { 'Hearth-Stuck': String(epoch) }
    await this.#call(`/v1/streams/${this.stream}/entries?limit=1&after=${formatCursor(cursor)}`, signal, { headers })
  }

  /** Appends a batch to the stream with an identity, or without one creates the stream. It returns the last position. */
  async append(identity: Uint8Array | undefined, epoch: number, entries: Uint8Array[], signal: AbortSignal): Promise<number> {
    const batch = new Map<number, unknown>([[0, epoch], [1, entries], identity ? [2, identity] : [3, 1]])
    const call: Call = {
      method: 'POST',
      headers: { 'Content-Type': 'application/cbor' },
      body: encode(batch),
      known: identity !== undefined,
    }
    return decodeWritten(await this.#call(`/v1/streams/${this.stream}/entries`, signal, call))
  }

  /** Sends one long poll with a formatted cursor for each stream, and returns the names of the streams that differ. */
  async poll(cursors: Map<string, string>, seconds: number, signal: AbortSignal): Promise<unknown[]> {
    const watches = Array.from(cursors, ([stream, cursor]) => `watch=${stream}:${cursor}`)
    return decodeChanged(await this.#call(`/v1/wait?${watches.join('&')}&timeout=${seconds}`, signal))
  }

  /** Lists up to 10,000 blobs, newest first. */
  async listBlobs(identity: Uint8Array, signal: AbortSignal): Promise<Uint8Array[]> {
    return decodeBlobs(await this.#call(this.#blobsPath(identity), signal))
  }

  /** Returns a blob, or at least its first bytes. */
  getBlob(identity: Uint8Array, id: Uint8Array, signal: AbortSignal, size?: number): Promise<Uint8Array> {
    const headers: Record<string, string> = size ? { Range: `bytes=0-${size - 1}` } : {}
    return this.#call(`${this.#blobsPath(identity)}/${hex(id)}`, signal, { headers })
  }

  async putBlob(identity: Uint8Array, body: Uint8Array, signal: AbortSignal): Promise<void> {
    const headers = { 'Content-Type': 'application/octet-stream' }
    await this.#call(`${this.#blobsPath(identity)}/${hex(sha256(body))}`, signal, { method: 'PUT', headers, body })
  }

  #blobsPath(identity: Uint8Array): string {
    return `/blobs/v1/streams/${this.stream}/${hex(identity)}`
  }

  async #call(path: string, signal: AbortSignal, { method, headers, body, known }: Call = {}): Promise<Uint8Array> {
    signal.throwIfAborted()

    const request = new AbortController()
    const abort = (): void => request.abort(new Error('the request timed out'))
    signal.addEventListener('abort', abort)

    let timer = setTimeout(abort, STALL_TIME + (body?.length ?? 0) / MIN_UPLOAD_RATE)
    const onProgress = (): void => {
      clearTimeout(timer)
      timer = setTimeout(abort, STALL_TIME)
    }

    try {
      const response = await fetch(this.base + path, {
        method,
        headers: this.accessKey ? { ...headers, Authorization: `Bearer ${this.accessKey}` } : headers,
        body: body as Uint8Array<ArrayBuffer> | undefined,
        // In Chromium, no-store also bypasses the cache of preflights.
        cache: method ? 'default' : 'no-store',
        credentials: 'omit',
        redirect: 'manual',
        signal: request.signal,
      })
      this.reached = true

      const data = await readBody(response, onProgress)
      if (!response.ok) {
        throw new Refusal(response.status, data, known)
      }
      return data
    } catch (error) {
      signal.throwIfAborted()

      // Node keeps the reason in the cause.
      const reason = error instanceof TypeError ? (error.cause ?? error) : error
      throw wrap(reason, 'unavailable', `cannot reach the relay at ${this.base}${this.#hint(reason)}`)
    } finally {
      clearTimeout(timer)
      signal.removeEventListener('abort', abort)
    }
  }

  /** Names the likely causes of a network error, which a browser hides from the page. */
  #hint(reason: unknown): string {
    const { protocol, hostname } = new URL(this.base)
    const useName = 'its certificate is valid for the .local name that "hearth status" shows'
    if (typeof location === 'undefined') {
      const wrongName = reason instanceof Error && 'code' in reason && reason.code === 'ERR_TLS_CERT_ALTNAME_INVALID'
      return wrongName ? ` (${useName})` : ''
    }

    const causes = ['it may be stopped, or too old for web pages']
    if (protocol === 'https:' && IP_ADDRESS.test(hostname)) {
      causes.push(`${useName}, so use that name, or open this address once and accept the warning`)
    } else if (protocol === 'https:') {
      causes.push('this device may not trust its certificate')
    } else if (location.protocol === 'https:') {
      causes.push('Safari refuses HTTP from an HTTPS page')
    }
    if (!LOOPBACK.test(location.hostname)) {
      causes.push("the page may lack the browser's permission for the local network")
    }
    return ` (${causes.join('; ')})`
  }
}

/** Safari before version 17 lacks URL.canParse. */
function isURL(text: string): boolean {
  try {
    new URL(text)
    return true
  } catch {
    return false
  }
}

async function readBody(response: Response, onProgress: () => void): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  let size = 0

  const reader = response.body?.getReader()
  for (let next = await reader?.read(); next?.value; next = await reader?.read()) {
    size += next.value.length
    if (size > MAX_RESPONSE) {
      await reader?.cancel()
      throw new HearthError('corrupt', 'the response exceeds 25 MiB')
    }
    chunks.push(next.value)
    onProgress()
  }

  const data = new Uint8Array(size)
  let offset = 0
  for (const chunk of chunks) {
    data.set(chunk, offset)
    offset += chunk.length
  }
  return data
}
