// Pairing, app passwords, paging, the viewer and uploads. Untrusted text is only ever assigned to textContent.

/** The bytes in one request of an upload. The server accepts no more. */
const sliceSize = 8 << 20

/** Milliseconds without progress after which a request is given up. The server gives up its side after 30 s. */
const stallTimeout = 40_000

/** Milliseconds between attempts. */
const retryDelay = 2000

/** How often a file is tried again after a 503, which may mean sending all of it again. */
const maxRetries = 5

/** Milliseconds that the pairing page waits for the .local name. mDNS repeats a lost query after one second. */
const pingTimeout = 2500

/** The CSS pixels that a finger must move sideways for a swipe. */
const minSwipe = 50

const unreachable = 'The computer does not answer. Check that it is on, and that this phone is on its network.'

/**
 * Returns the first element that matches selector.
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 * @param {ParentNode} parent
 */
function find(selector, type, parent = document) {
  const found = parent.querySelector(selector)
  if (!(found instanceof type)) {
    throw new Error(`the page has no ${selector}`)
  }
  return found
}

/** @type {(id: string) => HTMLElement} */
const byId = (id) => find(`#${id}`, HTMLElement)

/** @type {(error: unknown) => string} */
const messageOf = (error) => (error instanceof Error ? error.message : String(error))

/** @type {(url: string, options?: RequestInit) => Promise<Response>} Like fetch, but throws a sentence for people unless it succeeds. */
async function request(url, options) {
  const response = await fetch(url, options).catch(() => undefined)
  if (!response?.ok) {
    throw new Error(response ? await response.text() : unreachable)
  }
  return response
}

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
  /** @type {{url: string, user: string, password: string, local_url: string}} */
  const login = await response.json()

  byId('address').textContent = login.url
  byId('local-address').textContent = login.local_url
  byId('by-name').hidden = !login.local_url
  byId('user').textContent = login.user
  byId('password').textContent = login.password
  byId('login').hidden = false
  byId('create').hidden = true
}

/** @type {Promise<void> | undefined} */
let loading

/** Appends the directory's next entries, if it has more. After a failure, the link to them stays. */
function loadMore() {
  loading ??= appendNextPage()
    .catch(() => {})
    .finally(() => {
      loading = undefined
    })
  return loading
}

async function appendNextPage() {
  const more = find('#more', HTMLAnchorElement)
  const response = await request(more.href)
  const next = new DOMParser().parseFromString(await response.text(), 'text/html')

  for (const group of ['.dirs', '.files']) {
    find(group, HTMLElement).append(...find(group, HTMLElement, next).children)
  }

  const link = next.querySelector('#more')?.getAttribute('href')
  if (link) {
    more.href = link
  } else {
    more.remove()
  }
}

/** @type {(files: HTMLElement) => void} Lets a tile load the original if its thumbnail fails, and show its icon if that fails too. */
function replaceFailedThumbnails(files) {
  /** @param {Event} event */
  const onError = ({ target: image }) => {
    if (!(image instanceof HTMLImageElement)) {
      return
    }

    const link = image.closest('a')
    if (link && image.matches('[src^="/.hearth/thumbnail/"]')) {
      image.src = link.href
    } else {
      image.remove()
    }
  }
  files.addEventListener('error', onError, { capture: true })

  // These images may have failed before the script ran, or be lazy ones that have not started. A second attempt tells them apart.
  for (const image of files.querySelectorAll('img')) {
    if (image.complete && image.naturalWidth === 0) {
      image.setAttribute('src', image.getAttribute('src') ?? '')
    }
  }
}

/**
 * Calls step with 1 after a swipe to the left, and -1 to the right. Pinching, moving a zoomed page and seeking are no swipes.
 * @type {(area: HTMLElement, step: (direction: number) => void) => void}
 */
function onSwipe(area, step) {
  /** @type {Touch | undefined} */
  let start
  const cancel = () => {
    start = undefined
  }

  area.addEventListener('seeking', cancel, { capture: true })
  area.addEventListener('touchstart', ({ touches }) => {
    const isZoomed = (window.visualViewport?.scale ?? 1) > 1.01
    start = touches.length === 1 && !isZoomed ? touches[0] : undefined
  })

  area.addEventListener('touchend', ({ changedTouches }) => {
    const end = changedTouches[0]
    if (!start || !end) {
      return
    }

    const left = start.clientX - end.clientX
    const up = start.clientY - end.clientY
    cancel()
    if (Math.abs(left) >= Math.max(minSwipe, 2 * Math.abs(up))) {
      step(Math.sign(left))
    }
  })
}

/** Shows photos, video and audio. Opening it adds a history entry, so that the phone's Back closes it. */
class Viewer {
  #dialog = find('#viewer', HTMLDialogElement)
  #index = 0

  constructor() {
    find('.files', HTMLElement).addEventListener('click', (event) => this.#open(event))
    byId('previous').addEventListener('click', () => this.#show(this.#index - 1))
    byId('next').addEventListener('click', () => this.#show(this.#index + 1))
    onSwipe(byId('stage'), (direction) => this.#show(this.#index + direction))
    byId('close').addEventListener('click', () => this.#dialog.close())
    window.addEventListener('popstate', () => this.#dialog.close())

    this.#dialog.addEventListener('close', () => {
      this.#clear()
      if (history.state === 'viewer') {
        history.back()
      }
    })
  }

  #links() {
    return [...find('.files', HTMLElement).querySelectorAll('a')].filter((link) => link.dataset.kind !== 'file')
  }

  /** @param {MouseEvent} event */
  #open(event) {
    const path = event.composedPath()
    const index = this.#links().findIndex((link) => path.includes(link))
    if (index < 0) {
      return // the browser shows or saves other files
    }

    event.preventDefault()
    history.pushState('viewer', '')
    this.#dialog.showModal()
    this.#show(index)
  }

  /** @param {number} index */
  async #show(index) {
    const link = this.#links()[index]
    if (!link) {
      return
    }

    const { kind, name = '' } = link.dataset
    const media = kind === 'image' ? new Image() : document.createElement(kind === 'video' ? 'video' : 'audio')
    const failure = document.createElement('p')
    failure.textContent = 'This browser cannot show the file, or the computer does not answer. Try Download.'
    media.addEventListener('error', () => media.replaceWith(failure))
    Object.assign(media, { src: link.href, alt: name, controls: true, autoplay: true, playsInline: true })

    this.#index = index
    this.#clear()
    byId('stage').append(media)
    byId('caption').textContent = name
    Object.assign(byId('download'), { href: link.href, download: name })

    if (index === this.#links().length - 1) {
      await loadMore()
    }
    byId('previous').toggleAttribute('disabled', this.#index === 0)
    byId('next').toggleAttribute('disabled', this.#index === this.#links().length - 1)
  }

  /** Empties the stage. A removed video would otherwise keep one of the browser's six connections. */
  #clear() {
    const media = byId('stage').firstElementChild
    media?.remove()
    if (media instanceof HTMLMediaElement) {
      media.removeAttribute('src')
      media.load()
    }
  }
}

/** @type {(bytes: number) => string} Formats a size as the server does. */
function formatSize(bytes) {
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), 4)
  const value = bytes / 1000 ** power
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`
}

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

/** @typedef {{offset: number, name?: string, duplicate?: boolean}} UploadState */

/**
 * Uploads a file to this directory, and returns its final state. It tries until the server answers or signal aborts.
 * @type {(file: File, signal: AbortSignal, report: (sent: number, note?: string) => void) => Promise<UploadState>}
 */
async function uploadFile(file, signal, report) {
  const id = crypto.getRandomValues(new Uint32Array(4)).join('-')
  const path = `/.hearth/upload${location.pathname}${encodeURIComponent(file.name)}`
  const url = `${path}?id=${id}&size=${file.size}&modified=${file.lastModified}`
  let offset = 0
  let length = sliceSize
  let retries = 0

  try {
    for (;;) {
      // Safari can hang on a request whose body is a slice of a file, so read it first.
      const body = await file.slice(offset, offset + length).arrayBuffer()
      signal.throwIfAborted()
      const xhr = await sendSlice(`${url}&offset=${offset}`, body, signal, (bytes) => report(offset + bytes))
      signal.throwIfAborted()

      if (xhr.status === 200) {
        /** @type {UploadState} */
        const state = JSON.parse(xhr.responseText)
        if (state.name) {
          return state
        }
        offset = state.offset
        length = sliceSize
        continue
      }

      retries += xhr.status === 503 ? 1 : 0
      const isTemporary = xhr.status === 0 || (xhr.status === 503 && retries <= maxRetries)
      if (!isTemporary) {
        throw new Error(xhr.responseText)
      }

      report(offset, 'Waiting for the computer')
      await new Promise((resolve) => setTimeout(resolve, retryDelay))
      length = 0 // asks for the offset
    }
  } finally {
    fetch(url, { method: 'DELETE', keepalive: true }).catch(() => {}) // or it expires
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
function describeSaved(file, { name, duplicate }) {
  const size = formatSize(file.size)
  if (name === file.name.normalize()) {
    return duplicate ? `${size} · Already here` : size
  }
  return `${size} · ${duplicate ? 'Already here' : 'Saved'} as ${name}`
}

/** Returns a lock that keeps the screen on. There is none over plain HTTP, on a hidden page, or with a low battery. */
async function requestWakeLock() {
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
async function uploadAll(files) {
  const sheet = find('#sheet', HTMLDialogElement)
  const running = new AbortController()
  const { signal } = running
  byId('cancel').addEventListener('click', () => (signal.aborted ? sheet.close() : running.abort(new Error('Canceled'))))
  sheet.addEventListener('close', () => (signal.aborted ? location.reload() : sheet.showModal()))
  window.addEventListener('beforeunload', (event) => event.preventDefault(), { signal })
  keepAwake(signal)

  const queue = files.map((file) => ({ file, show: addRow(file) }))
  const total = files.reduce((sum, file) => sum + file.size, 0)
  let savedBytes = 0
  let savedFiles = 0
  let duplicates = 0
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
      savedFiles++
      duplicates += state.duplicate ? 1 : 0
    } catch (error) {
      show('failed', `Not uploaded: ${messageOf(error)}`)
    }
    showTotal(savedBytes, total)
  }

  running.abort()
  const uploaded = `Uploaded ${savedFiles - duplicates} of ${files.length}`
  byId('status').textContent = duplicates > 0 ? `${uploaded}, ${duplicates} already here` : uploaded
  byId('status').classList.toggle('error', savedFiles < files.length)
  byId('advice').hidden = true
  byId('cancel').textContent = 'Done'
}

onPress('create', createPassword)

if (document.getElementById('pair')) {
  offerPairing()
}

if (document.getElementById('viewer')) {
  new Viewer()
  replaceFailedThumbnails(find('.files', HTMLElement))
}

if (document.getElementById('more')) {
  const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && loadMore(), { rootMargin: '100%' })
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
