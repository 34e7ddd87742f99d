// A TCP proxy on loopback that fails like a network.

import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { defer } from './defer.js'

/** Starts a line to the relay at url. It stops when the test ends. */
export async function startLine(t, url) {
  const line = new Line(new URL(url).port)
  await once(line.server.listen(0, '127.0.0.1'), 'listening')
  line.url = `http://127.0.0.1:${line.server.address().port}`

  defer(t, () => {
    line.cut()
    line.server.close()
  })
  return line
}

class Line {
  /** The number of POST requests that have reached the line. */
  posts = 0
  #sockets = new Set()
  #down = false
  #muted = false
  #onStored

  constructor(port) {
    this.server = createServer((client) => (this.#down ? client.destroy() : this.#forward(client, connect(port, '127.0.0.1'))))
  }

  /** Ends all connections, and refuses new ones. */
  cut() {
    this.#down = true
    for (const socket of this.#sockets) {
      socket.destroy()
    }
  }

  /** Ends all connections, and accepts new ones. */
  mend() {
    this.cut()
    this.#down = false
    this.#muted = false
    this.#onStored = undefined
  }

  /** Drops all that the relay sends from the next POST until `mend`. It resolves when the relay responds to that POST. */
  loseResponse() {
    return new Promise((resolve) => {
      this.#onStored = resolve
    })
  }

  #forward(client, relay) {
    let posted = false
    client.on('data', (data) => {
      if (data.toString('latin1', 0, 5) === 'POST ') {
        this.posts++
        this.#muted ||= this.#onStored !== undefined
        posted = this.#muted
      }
      relay.write(data)
    })

    relay.on('data', (data) => {
      if (!this.#muted) {
        client.write(data)
      } else if (posted) {
        this.#onStored()
      }
    })

    for (const socket of [client, relay]) {
      this.#sockets.add(socket)
      socket.on('error', () => {}) // 'close' follows
      socket.on('close', () => {
        this.#sockets.delete(socket)
        client.end()
        relay.end()
      })
    }
  }
}
