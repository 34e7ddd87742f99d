import { open } from 'hearth-client'
import { HearthProvider } from 'hearth-client/yjs'
import * as Y from 'yjs'
import { showEditor } from './editor.js'

// Raise this when a version stores something that older pages would misread or delete.
const epoch = 1

const $ = (selector) => document.querySelector(selector)

// A page from a plain HTTP address has no crypto.randomUUID.
const randomID = () => crypto.getRandomValues(new Uint32Array(4)).join('-')

// The milliseconds within which a second tap belongs to the first.
const doubleTapTime = 500

// The open stream, once the page shows the list.
let current

// The time of the last tap that removed an item.
let lastRemoval = -Infinity

/** Opens the stream, and saves the connection for the next visit. */
async function connect({ url, accessKey, passphrase, key }) {
  const stream = await open({ url, accessKey, stream: 'shopping', create: true, passphrase, key, epoch })
  localStorage.shopping = JSON.stringify({ url, accessKey, key: [...stream.key] })
  return stream
}

/** Reloads the page. Closing the stream first stores the last edits. */
async function reload() {
  try {
    await current?.close()
    location.reload()
  } catch (error) {
    showError(error)
  }
}

async function showList(stream) {
  const doc = new Y.Doc()
  const items = doc.getMap('items')
  items.observe(() => render(items))
  stream.on('status', showStatus)
  await new HearthProvider(stream, doc).loaded
  showEditor(doc.getText('notes'), $('#notes'))

  const add = (text) => items.set(randomID(), { text, added: Date.now(), done: false })

  $('#add').onsubmit = (event) => {
    event.preventDefault()
    const text = event.target.text.value.trim()
    if (text) {
      add(text)
    }
    event.target.reset()
  }

  $('#reset').onclick = () => stream.reset().catch((error) => showStatus({ ...stream.status, error }))

  current = stream
  showStatus(stream.status)
  showForm(false)
}

function render(items) {
  const focused = document.activeElement.id
  const sorted = [...items].sort(([, a], [, b]) => a.added - b.added)
  $('ul').replaceChildren(...sorted.map(([id, item]) => row(items, id, item)))
  $(`[id="${CSS.escape(focused)}"]`)?.focus()
}

function row(items, id, item) {
  const element = $('template').content.cloneNode(true)
  element.querySelector('span').textContent = item.text
  element.querySelector('button').onclick = (event) => remove(items, id, event.timeStamp)

  const box = element.querySelector('input')
  box.id = id
  box.checked = item.done
  box.onchange = () => items.set(id, { ...item, done: box.checked })
  return element
}

/** Removes an item. The next item then moves under the finger, so the second tap of a double tap does nothing. */
function remove(items, id, time) {
  if (time - lastRemoval >= doubleTapTime) {
    lastRemoval = time
    items.delete(id)
  }
}

function showStatus({ online, queued, error }) {
  const changes = queued === 1 ? '1 change' : `${queued} changes`
  $('#status').textContent = `${online ? 'Online' : 'Offline'}, ${queued > 0 ? `${changes} to send` : 'nothing to send'}`
  $('#reset').hidden = !['not_found', 'replaced'].includes(error?.code)

  // The form shows its own errors.
  if ($('#join').hidden) {
    showError(error)
  }
}

function showError(error) {
  const outdated = error?.code === 'newer_epoch'
  const offline = error?.code === 'unavailable'

  let message = error?.message ?? ''
  if (outdated) {
    message = 'This list needs a newer version of the page. Reload it; your changes are kept.'
  } else if (offline) {
    message = $('#join').hidden ? '' : 'Cannot reach the relay.' // an open list works offline
  }

  $('#error').textContent = message
  $('#reload').hidden = !outdated
  $('details').hidden = !offline
  $('details p').textContent = offline ? error.message : ''
}

/** Shows the form in place of the list, or the list again. */
function showForm(shown, error) {
  $('#join').hidden = !shown || error?.code === 'newer_epoch'
  $('#cancel').hidden = !current
  $('main').hidden = shown
  showError(shown ? error : current.status.error)
}

function fillForm({ url = 'http://127.0.0.1:2451', accessKey = '' }) {
  $('#join').reset()
  $('#join').url.value = url
  $('#join').accessKey.value = accessKey
}

function showProgress(busy) {
  $('#progress').hidden = !busy
  $('#join').inert = busy
}

// The former connection stays until the new one has opened. The list and its unsent changes stay in IndexedDB.
async function join(connection) {
  showError()
  showProgress(true)
  try {
    const stream = await connect(connection)
    if (current) {
      await stream.close()
      await reload()
    } else {
      await showList(stream)
    }
  } catch (error) {
    showForm(true, error)
  }
  showProgress(false)
}

// The address that serve.js prints has the relay and the access key in its fragment.
async function start() {
  const offered = Object.fromEntries(new URLSearchParams(location.hash.slice(1)))
  const saved = JSON.parse(localStorage.shopping ?? '{}')
  history.replaceState(null, '', location.pathname)
  fillForm(offered.url ? offered : saved)

  // A saved key never goes to another relay, so that relay needs the form.
  const sameRelay = offered.url === saved.url
  if (saved.key) {
    const accessKey = (sameRelay && offered.accessKey) || saved.accessKey
    await join({ url: saved.url, accessKey, key: Uint8Array.from(saved.key) })
  }
  if (!saved.key || (offered.url && !sameRelay)) {
    showForm(true)
  }
}

$('#join').onsubmit = (event) => {
  event.preventDefault()
  join(Object.fromEntries(new FormData(event.target)))
}

$('#settings').onclick = () => {
  fillForm(JSON.parse(localStorage.shopping))
  showForm(true)
}

$('#cancel').onclick = () => showForm(false)
$('#reload').onclick = reload

// A browser does not load an address that differs only in its fragment.
window.onhashchange = reload

start()
navigator.serviceWorker?.register('worker.js')
