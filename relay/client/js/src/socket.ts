// Follows a stream on the relay's live socket; see docs/protocol/events.md.

import { type Cursor, formatCursor, type LinkedEntry, verify } from './chain.js'
import { Notifier } from './notifier.js'
import type { Remote } from './remote.js'
import { integer } from './wire.js'

const PROTOCOL = 'reflexr.v1'
/** A page cannot see pings, so a socket that is silent for this many milliseconds may be dead, as after sleep. */
const MAX_SILENCE = 30_000
const MAX_HANDSHAKE = 5_000
/** Limits the characters that wait for the store. It fits the largest entry. */
const MAX_BACKLOG = 32 << 20

/**
 * Passes the verified entries after a cursor to receive, until the socket ends for any reason. The
 * caller's next read then gets the rest, or the refusal. It reports whether the relay accepted the socket.
 */
export async function followSocket(
  remote: Remote,
  after: Cursor,
  receive: (after: Cursor, entries: LinkedEntry[]) => Promise<void>,
  signal: AbortSignal,
): Promise<boolean> {
  let socket: WebSocket
  try {
    socket = new WebSocket(`${remote.base.replace('http', 'ws')}/reflex/v1/streams/${remote.stream}/live`, PROTOCOL)
  } catch {
    return false // a page's policy may forbid it
  }

  const changed = new Notifier()
  const entries: LinkedEntry[] = []
  let backlog = 0
  let accepted = false
  let ended = false

  const end = (): void => {
    ended = true
    socket.onmessage = null
    changed.notify()
  }

  socket.onclose = end
  socket.onerror = end
  socket.onopen = () => {
    const hello = { type: 'hello', protocol: PROTOCOL, resume_cursor: formatCursor(after), key: remote.accessKey || undefined }
    socket.send(JSON.stringify(hello))
  }
  socket.onmessage = ({ data }: MessageEvent<string>) => {
    backlog += data.length
    const frame = backlog > MAX_BACKLOG ? 'end' : decodeFrame(data)
    if (frame === 'end') {
      return end()
    }

    accepted = true
    if (frame !== 'other') {
      entries.push(frame)
    }
    changed.notify()
  }

  try {
    await changed.until(() => accepted || ended, signal, MAX_HANDSHAKE)

    for (let cursor = after; accepted;) {
      await changed.until(() => entries.length > 0 || ended, signal, MAX_SILENCE)
      if (entries.length === 0) {
        break
      }

      const received = entries.splice(0)
      backlog = 0

      const last = verify(cursor, received)
      await receive(cursor, received)
      cursor = last
    }
    return accepted
  } finally {
    end()
    socket.close()
  }
}

/** Returns the entry in a frame. A frame that is malformed or announces another history ends the socket. */
export function decodeFrame(text: string): LinkedEntry | 'other' | 'end' {
  try {
    const frame: { type: unknown; reset: unknown; seq: unknown; event: { epoch: unknown; link: string; data?: string } } = JSON.parse(text)
    if (frame.type !== 'event') {
      return frame.reset ? 'end' : 'other'
    }

    const binary = atob(frame.event.data ?? '')
    const data = new Uint8Array(binary.length).map((_, i) => binary.charCodeAt(i))

    // The chain's check refuses a malformed link, so the bundle needs no strict hex decoder.
    const link = Uint8Array.from(frame.event.link.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
    return { position: integer(frame.seq), epoch: integer(frame.event.epoch, 2 ** 32), link, data }
  } catch {
    return 'end'
  }
}
