// Uploads, and the sheet that shows them.

import { answerDeadline, byId, find, formatSize, messageOf, request, retryDelay } from './common.js'

/** The bytes in one request of an upload. The server accepts no more. */
const sliceSize = 8 << 20

/** Milliseconds without progress after which a request is given up. The server gives up its side after 30 s. */
const stallTimeout = 40_000

/** How often a file is tried again after a 503, which may mean sending all of it again. */
const maxRetries = 5

/**
 * Sends one slice. The status is 0 if the connection fails or stalls. It uses XMLHttpRequest, because fetch reports no progress.
 * @type {(url: string, body: ArrayBuffer, signal: AbortSignal, onProgress: (bytes: number) => void) => Promise<XMLHttpRequest>}
 */
function sendSlice(url, body, signal, onProgress) {
  const xhr = new XMLHttpRequest()
  const abort = () => xhr.abort()
  let timer = setTimeout(abort, stallTimeout)
  signal.addEventListener('abort', abort)

  xhr.upload.addEventListener('progress', (event) => {
    clearTimeout(timer)
    timer = setTimeout(abort, stallTimeout)
    onProgress(event.loaded)
  })

  return new Promise((resolve) => {
    xhr.addEventListener('loadend', () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', abort)
      resolve(xhr)
    })
    xhr.open('PATCH', url)
    xhr.send(body)
  })
}

/** @typedef {{offset: number, name?: string, month?: string, duplicate?: boolean, token?: string}} UploadState */

/** The end of an upload whose last slice got no answer, so that the computer may have saved the file. */
class UnknownResult extends Error {}

/** @type {(url: string) => Promise<UploadState>} Ends an upload on the computer, and returns its final state. */
async function endUpload(url) {
  const response = await request(url, { method: 'DELETE', keepalive: true, signal: answerDeadline() })
  return response.json()
}

/**
 * Uploads a file to this directory, and returns its final state. It tries until the server answers or signal aborts.
 * @type {(file: File, signal: AbortSignal, report: (sent: number, note?: string) => void) => Promise<UploadState>}
 */
async function uploadFile(file, signal, report) {
  const id = crypto.getRandomValues(new Uint32Array(4)).join('-')
  const path = `/.hearth/upload${location.pathname}${encodeURIComponent(file.name)}`
  const url = `${path}?id=${id}&size=${file.size}&modified=${file.lastModified}`
  let offset = 0
  let length = 0 // so that a refusal or an absent computer shows before any byte is sent
  let sent = 0
  let retries = 0
  let token = '' // of the upload on the computer; it changes if the computer forgets the upload
  let mayBeSaved = false

  try {
    for (;;) {
      // Safari can hang on a request whose body is a slice of a file, so read it first.
      const body = await file.slice(offset, offset + length).arrayBuffer()
      signal.throwIfAborted()
      const xhr = await sendSlice(`${url}&offset=${offset}`, body, signal, (bytes) => {
        sent = length > 0 ? offset + bytes : sent
        report(sent)
      })

      if (xhr.status === 200) {
        /** @type {UploadState} */
        const state = JSON.parse(xhr.responseText)
        if (state.name) {
          return state
        }
        offset = state.offset
        length = sliceSize
        sent = offset
        mayBeSaved &&= state.token !== token
        token = mayBeSaved ? token : (state.token ?? '')
        continue
      }

      mayBeSaved ||= xhr.status === 0 && offset + body.byteLength === file.size
      signal.throwIfAborted()
      retries += xhr.status === 503 ? 1 : 0
      const isTemporary = xhr.status === 0 || (xhr.status === 503 && retries <= maxRetries)
      if (!isTemporary) {
        throw new Error(xhr.responseText.trim())
      }

      report(sent, 'Waiting for the computer')
      await new Promise((resolve) => setTimeout(resolve, retryDelay))
      length = 0 // asks for the offset
    }
  } catch (error) {
    if (!mayBeSaved) {
      throw error
    }

    report(sent, 'Asking the computer whether it has the file')
    const state = await endUpload(url).catch((cause) => Promise.reject(new UnknownResult(messageOf(cause))))
    if (state.name) {
      return state
    }
    throw state.token === token ? error : new UnknownResult('The computer has no record of the upload. Look for the file in the list.')
  } finally {
    endUpload(url).catch(() => {}) // or it expires
  }
}

/** @type {(file: File) => (state: string, detail: string, sent?: number) => void} Adds a row to the sheet, and returns its setter. */
function addRow(file) {
  const row = find('.row', HTMLElement, document.importNode(find('#row', HTMLTemplateElement).content, true))
  const kind = /^(image|video|audio)\//.exec(file.type)?.[1] ?? 'file'
  find('use', SVGElement, row).setAttribute('href', `/.hearth/icons.svg#${kind}`)
  find('.name', HTMLElement, row).textContent = file.name
  find('small', HTMLElement, row).textContent = `${formatSize(file.size)} · Waiting`
  byId('queue').append(row)

  return (state, detail, sent = 0) => {
    if (!row.classList.contains(state)) {
      row.className = `row ${state}`
      row.scrollIntoView({ block: 'nearest' })
    }
    find('small', HTMLElement, row).textContent = detail
    find('progress', HTMLProgressElement, row).value = sent / (file.size || 1)
  }
}

/** @type {(sent: number, total: number) => void} */
function showTotal(sent, total) {
  const fraction = total > 0 ? sent / total : 1
  find('#total', HTMLProgressElement).value = fraction
  byId('percent').textContent = `${Math.floor(100 * fraction)}%`
  byId('amount').textContent = `${formatSize(sent)} of ${formatSize(total)}`
}

/** @type {(file: File, state: UploadState) => string} */
function describeSaved(file, { name, month, duplicate }) {
  const parts = [formatSize(file.size)]
  if (name !== file.name.normalize()) {
    parts.push(`${duplicate ? 'Already here' : 'Saved'} as ${name}`)
  } else if (duplicate) {
    parts.push('Already here')
  }

  parts.push(name?.startsWith('.') ? 'This page hides names that start with a dot' : `Listed under ${month}`)
  return parts.join(' · ')
}

/** Returns a lock that keeps the screen on. There is none over plain HTTP, on a hidden page, or with a low battery. */
export async function requestWakeLock() {
  return navigator.wakeLock?.request('screen').catch(() => undefined)
}

/** @type {(signal: AbortSignal) => void} Keeps the screen on until signal aborts. The browser ends a lock when it hides the page. */
function keepAwake(signal) {
  const acquire = () => {
    const pending = requestWakeLock()
    signal.addEventListener('abort', () => pending.then((lock) => lock?.release()))
  }

  acquire()
  document.addEventListener('visibilitychange', acquire, { signal })
}

/** @type {(files: File[]) => Promise<void>} Uploads files one by one in the sheet. Closing the sheet afterwards reloads the page. */
export async function uploadAll(files) {
  const sheet = find('#sheet', HTMLDialogElement)
  const running = new AbortController()
  const canceling = new AbortController()
  const { signal } = canceling
  byId('cancel').addEventListener('click', () => (running.signal.aborted ? sheet.close() : canceling.abort(new Error('Canceled'))))
  sheet.addEventListener('close', () => (running.signal.aborted ? location.reload() : sheet.showModal()))
  window.addEventListener('beforeunload', (event) => event.preventDefault(), { signal: running.signal })
  keepAwake(running.signal)

  const queue = files.map((file) => ({ file, show: addRow(file) }))
  const total = files.reduce((sum, file) => sum + file.size, 0)
  const savedNames = []
  let savedBytes = 0
  let duplicates = 0
  let unknown = 0
  showTotal(0, total)
  sheet.showModal()

  for (const [index, { file, show }] of queue.entries()) {
    const size = formatSize(file.size)
    byId('status').textContent = `Uploading ${index + 1} of ${files.length}`

    try {
      signal.throwIfAborted()
      const state = await uploadFile(file, signal, (sent, note) => {
        show('sending', note ?? `${formatSize(sent)} of ${size}`, sent)
        showTotal(savedBytes + sent, total)
      })
      show('saved', describeSaved(file, state))
      savedBytes += file.size
      savedNames.push(state.name)
      duplicates += state.duplicate ? 1 : 0
    } catch (error) {
      const isUnknown = error instanceof UnknownResult
      show('failed', `${isUnknown ? 'May have been uploaded' : 'Not uploaded'}: ${messageOf(error)}`)
      unknown += isUnknown ? 1 : 0
    }
    showTotal(savedBytes, total)
  }

  running.abort()
  history.replaceState({ ...history.state, uploaded: savedNames.filter((name) => !name?.startsWith('.')) }, '')

  const results = [
    `Uploaded ${savedNames.length - duplicates} of ${files.length}`,
    duplicates > 0 && `${duplicates} already here`,
    unknown > 0 && `${unknown} unconfirmed`,
  ]
  byId('status').textContent = results.filter(Boolean).join(', ')
  byId('status').classList.toggle('error', savedNames.length < files.length)
  byId('advice').hidden = true
  byId('cancel').textContent = 'Done'
}
