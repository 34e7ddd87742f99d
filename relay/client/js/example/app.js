import { open } from 'hearth-client'
import { HearthProvider } from 'hearth-client/yjs'
import * as Y from 'yjs'
import { showEditor } from './editor.js'

// Raise this when a version stores something that older pages would misread or delete.
const epoch = 1

const $ = (selector) => document.querySelector(selector)

// A page from a plain HTTP address has no crypto.randomUUID.
const randomID = () => crypto.getRandomValues(new Uint32Array(4)).join('-')

async function start({ url, accessKey, passphrase, key }) {
  const stream = await open({ url, accessKey, stream: 'shopping', create: true, passphrase, key, epoch })
  const doc = new Y.Doc()
  const items = doc.getMap('items')
  items.observe(() => render(items))
  stream.on('status', showStatus)
  await new HearthProvider(stream, doc).loaded
  showEditor(doc.getText('notes'), $('#notes'))

  const add = (text) => items.set(randomID(), { text, added: Date.now(), done: false })

  $('#add').onsubmit = (event) => {
    event.preventDefault()
    add(event.target.text.value)
    event.target.reset()
  }

  $('#reset').onclick = () => stream.reset().catch((error) => showStatus({ ...stream.status, error }))

  // Closing first stores the last edits.
  $('#reload').onclick = () => stream.close().then(() => location.reload(), showError)

  localStorage.shopping = JSON.stringify({ url, accessKey, key: [...stream.key] })
  showStatus(stream.status)
  $('#join').hidden = true
  $('main').hidden = false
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
  element.querySelector('button').onclick = () => items.delete(id)

  const box = element.querySelector('input')
  box.id = id
  box.checked = item.done
  box.onchange = () => items.set(id, { ...item, done: box.checked })
  return element
}

function showStatus({ online, queued, error }) {
  const changes = queued === 1 ? '1 change' : `${queued} changes`
  $('#status').textContent = `${online ? 'Online' : 'Offline'}, ${queued > 0 ? `${changes} to send` : 'nothing to send'}`
  showError(error)
  $('#reset').hidden = !['not_found', 'replaced'].includes(error?.code)
}

function showError(error) {
  const outdated = error?.code === 'newer_epoch'
  $('#error').textContent = outdated
    ? 'This list needs a newer version of the page. Reload it; your changes are kept.'
    : (error?.message ?? '')
  $('#reload').hidden = !outdated
}

function askToJoin(error) {
  showError(error)
  $('#join').inert = false
  $('#join').hidden = error?.code === 'newer_epoch'
}

$('#reload').onclick = () => location.reload()

$('#join').onsubmit = (event) => {
  event.preventDefault()
  event.target.inert = true
  start(Object.fromEntries(new FormData(event.target))).catch(askToJoin)
}

// The list and its unsent changes stay in IndexedDB.
$('#settings').onclick = () => {
  localStorage.shopping = JSON.stringify({ ...JSON.parse(localStorage.shopping), key: undefined })
  location.reload()
}

// The address that serve.js prints has the relay and the access key in its fragment. A saved key never goes to an offered relay.
const offered = Object.fromEntries(new URLSearchParams(location.hash.slice(1)))
const saved = JSON.parse(localStorage.shopping ?? '{}')
const connection = location.hash ? offered : saved
history.replaceState(null, '', location.pathname)
$('#join').url.value = connection.url ?? 'http://127.0.0.1:2451'
$('#join').accessKey.value = connection.accessKey ?? ''

if (saved.key) {
  start({ ...saved, key: Uint8Array.from(saved.key) }).catch(askToJoin)
} else {
  askToJoin()
}

navigator.serviceWorker?.register('worker.js')
