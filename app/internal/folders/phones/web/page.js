// Pairs the phone, and starts the parts that this page needs. All of them assign untrusted text only to textContent.
// A browser has six connections, so a sixth script would wait for the other five and the style sheet.

import { byId, find, messageOf, request, retry, waitForComputer } from './common.js'
import { keepPlace, loadMore, Thumbnails } from './list.js'
import { requestWakeLock, uploadAll } from './upload.js'
import { leaveViewerEntry, Viewer } from './viewer.js'

/** Milliseconds between the checks that the computer still serves a visible list. */
const checkInterval = 10_000

/** Milliseconds that the pairing page waits for the .local name. mDNS repeats a lost query after one second. */
const pingTimeout = 2500

/** @type {(id: string, action: () => Promise<void>) => void} Enables a button, which runs action and shows its failure. */
function onPress(id, action) {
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
async function offerPairing() {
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

async function createPassword() {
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

onPress('create', createPassword)

if (document.getElementById('pair')) {
  offerPairing()
}

if (document.getElementById('viewer')) {
  new Viewer(new Thumbnails())
  keepPlace()
}

leaveViewerEntry() // after a reload

// A request to a computer that sleeps can hang for minutes, so the list does not wait for a failure.
if (document.getElementById('trouble')) {
  setInterval(() => document.hidden || waitForComputer(), checkInterval)
}

if (document.getElementById('more')) {
  const observer = new IntersectionObserver((changes) => changes.at(-1)?.isIntersecting && retry(loadMore), { rootMargin: '100%' })
  observer.observe(byId('more'))
}

if (document.getElementById('picker')) {
  const picker = find('#picker', HTMLInputElement)
  byId('upload').toggleAttribute('disabled', false)
  byId('upload').addEventListener('click', () => {
    requestWakeLock().then((lock) => lock?.release()) // Safari grants a page's first lock only during a tap
    picker.click()
  })
  picker.addEventListener('change', () => picker.files?.length && uploadAll([...picker.files]))
}
