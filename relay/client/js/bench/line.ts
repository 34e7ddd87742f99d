import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

/** Listens on a free loopback port, and returns HOST:PORT. */
export async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Starts a TCP proxy to url that adds a round trip, in milliseconds, and counts the bytes from the server. */
export async function startLine(url: string, roundTrip: number): Promise<{ url: string; bytes: number }> {
  const { protocol, hostname, port } = new URL(url)
  const line = { url: '', bytes: 0 }
  const later = (step: () => void) => (roundTrip ? setTimeout(step, roundTrip / 2) : step())

  function forward(from: Socket, to: Socket): void {
    from.on('data', (data) => later(() => to.write(data)))
    from.on('close', () => later(() => to.end()))
    from.on('error', () => {}) // 'close' follows
  }

  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: hostname, port: Number(port), noDelay: true })
    forward(client, server)
    forward(server, client)
    server.on('data', (data) => {
      line.bytes += data.length
    })
  })

  line.url = `${protocol}//${await listen(proxy)}`
  return line
}
