import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect, createServer as createTCPServer } from 'node:net'
import { buffer } from 'node:stream/consumers'

/**
 * Starts a proxy without WebSockets in front of a relay, for the test t. `intercept(request, forward)`
 * returns the response as `{ status, body }`, or undefined to cut the connection.
 */
export async function startProxy(t, relay, intercept) {
  const stopped = new AbortController()

  const server = createServer(async (incoming, outgoing) => {
    const { method, url } = incoming
    const forward = async (body) => {
      const headers = { 'Content-Type': incoming.headers['content-type'] ?? '' }
      if (incoming.headers.authorization) {
        headers.Authorization = incoming.headers.authorization
      }

      const response = await fetch(relay.url + url, {
        method,
        headers,
        body: body.length ? body : undefined,
        signal: AbortSignal.any([stopped.signal]),
      })
      return { status: response.status, body: Buffer.from(await response.arrayBuffer()) }
    }

    try {
      const body = await buffer(incoming)
      const response = await intercept({ method, url, body }, () => forward(body))
      outgoing.writeHead(response.status).end(response.body)
    } catch {
      outgoing.destroy()
    }
  })

  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => {
    stopped.abort()
    server.close()
    server.closeAllConnections()
  })
  return { url: `http://127.0.0.1:${server.address().port}`, tempDir: () => relay.tempDir() }
}

/** Starts a proxy that works while its field `up` is true. */
export async function startSwitch(t, relay, up = true) {
  const proxy = await startProxy(t, relay, (_, forward) => (proxy.up ? forward() : undefined))
  proxy.up = up
  return proxy
}

/**
 * Starts a TCP proxy. Its `freeze` silences the open WebSockets and long polls without closing them, as a sleep does.
 * `requests` has the first line of each request, and `waiting` the connections that `freeze` would silence.
 */
export async function startFreezer(t, relay, { webSocket }) {
  const requests = []
  const waiting = new Set()
  const frozen = new Set()
  const clients = []

  const server = createTCPServer((client) => {
    const upstream = connect(new URL(relay.url).port, '127.0.0.1')
    let request = ''
    clients.push(client)

    client.on('data', (data) => {
      const line = /^(GET|POST) \S+/.exec(data)?.[0]
      if (line) {
        request = line
        requests.push(line)
      }
      if (request.endsWith('/live') && !webSocket) {
        return client.end('HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n')
      }
      if (/\/live$|\/wait\?/.test(request)) {
        waiting.add(client)
      }
      upstream.write(data)
    })
    upstream.on('data', (data) => {
      if (!request.endsWith('/live')) {
        waiting.delete(client)
      }
      if (!frozen.has(client)) {
        client.write(data)
      }
    })

    client.on('error', () => {}).on('close', () => upstream.destroy())
    upstream.on('error', () => {}).on('close', () => frozen.has(client) || client.destroy())
  })

  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => {
    server.close()
    for (const client of clients) {
      client.destroy()
    }
  })

  const freeze = () => {
    for (const client of waiting) {
      frozen.add(client)
    }
  }
  return { url: `http://127.0.0.1:${server.address().port}`, tempDir: () => relay.tempDir(), requests, waiting, freeze }
}
