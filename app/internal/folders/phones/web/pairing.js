// Pairing, and passwords for apps.

import { byId, messageOf, request } from './common.js'

/** Milliseconds that the pairing page waits for the .local name. mDNS repeats a lost query after one second. */
const pingTimeout = 2500

/** @type {(id: string, action: () => Promise<void>) => void} Enables a button, which runs action and shows its failure. */
export function onPress(id, action) {
  const button = document.getElementById(id)
  button?.toggleAttribute('disabled', false)
  button?.addEventListener('click', async () => {
    byId('failure').textContent = ''
    button.toggleAttribute('disabled', true)

    try {
      await action()
    } catch (error) {
      byId('failure').textContent = messageOf(error)
    }
    button.toggleAttribute('disabled', false)
  })
}

async function pair() {
  const body = new URLSearchParams({ code: location.hash.slice(1) })
  await request('/.hearth/pair', { method: 'POST', body })
  location.replace('/')
}

/** @type {(root: string) => Promise<boolean>} Reports whether this browser reaches the .local address root. See localname.go. */
async function reaches(root) {
  const timeout = new Promise((resolve) => setTimeout(resolve, pingTimeout))
  /** @type {(url: string) => Promise<Response | undefined>} */
  const ping = (url) => fetch(`${url}.hearth/ping`, { mode: 'no-cors' }).catch(() => undefined)
  if (await Promise.race([ping(root), timeout])) {
    return true
  }

  const answer = await ping('/')
  return answer?.headers.has('Hearth-Name-Reached') ?? false
}

/** Lets Connect pair at the .local name if this browser reaches it, and otherwise here. A cookie belongs to one host. */
export async function offerPairing() {
  const root = document.getElementById('local')?.dataset.url
  const moves = root !== undefined && (await reaches(root))

  if (moves) {
    byId('local').hidden = false
    onPress('pair', async () => location.assign(`${root}.hearth/pair?moved${location.hash}`))
    onPress('stay', pair)
    return
  }

  onPress('pair', pair)
  if (location.search === '?moved') {
    byId('pair').click()
  }
}

export async function createPassword() {
  const response = await request('/.hearth/password', { method: 'POST' })
  /** @type {{url: string, user: string, password: string, local_url: string, plain_url?: string}} */
  const login = await response.json()

  byId('address').textContent = login.url
  byId('local-address').textContent = login.local_url
  byId('by-name').hidden = !login.local_url
  byId('plain-address').textContent = login.plain_url ?? ''
  byId('unencrypted').hidden = !login.plain_url
  byId('user').textContent = login.user
  byId('password').textContent = login.password
  byId('login').hidden = false
  byId('create').hidden = true
}
