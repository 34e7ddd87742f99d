// Pairing, app passwords, paging, the viewer and uploads. Untrusted text is only ever assigned to textContent.

/** The bytes in one request of an upload. The server accepts no more. */
const sliceSize = 8 << 20

/** Milliseconds without progress after which a request is given up. The server gives up its side after 30 s. */
const stallTimeout = 40_000

/** Milliseconds to wait for an answer that costs the computer little. */
const answerTimeout = 10_000

/** Milliseconds between the checks that the computer still serves a visible list. */
const checkInterval = 10_000

/** Milliseconds between attempts. */
const retryDelay = 2000

/** How often a file is tried again after a 503, which may mean sending all of it again. */
const maxRetries = 5

/** Milliseconds that the pairing page waits for the .local name. mDNS repeats a lost query after one second. */
const pingTimeout = 2500

/** The CSS pixels that a finger must move sideways for a swipe. */
const minSwipe = 50

/** The thumbnails that load at once. A browser has six connections, and a tapped photo must find a free one. */
const maxThumbnails = 3

/** The bytes of a text file that the viewer shows. */
const maxText = 1_000_000

/** Milliseconds after scrolling until the place is saved. Safari allows 100 changes of the history in 30 s. */
const saveDelay = 400

/** The pages that are loaded to find an uploaded file. For each page, the computer lists the whole directory. */
const maxSearchedPages = 25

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
    throw new Error(response ? (await response.text()).trim() : unreachable)
  }
  return response
}

/** Returns a signal that aborts after answerTimeout. iOS 15 lacks AbortSignal.timeout. */
function answerDeadline() {
  const waiting = new AbortController()
  setTimeout(() => waiting.abort(), answerTimeout)
  return waiting.signal
}

/** @type {Promise<boolean> | undefined} */
let checking

/** Waits until the computer serves this directory, and reports whether it did so at once. Meanwhile the page shows the reason. */
function waitForComputer() {
  checking ??= checkUntilServed().finally(() => {
    checking = undefined
  })
  return checking
}

async function checkUntilServed() {
  for (let attempt = 1; ; attempt++) {
    const trouble = await request(`/.hearth/check${location.pathname}`, { signal: answerDeadline() }).then(() => '', messageOf)
    if (byId('trouble').textContent !== trouble) {
      byId('trouble').textContent = trouble // a screen reader reads each assignment aloud
    }
    if (!trouble) {
      return attempt === 1
    }

    do {
      await new Promise((resolve) => setTimeout(resolve, retryDelay))
    } while (document.hidden)
  }
}

/**
 * Repeats load until it succeeds, and reports whether it has. It gives up after two failures while the computer serves the
 * directory, because the computer may have come back just after the first.
 * @type {(load: () => Promise<boolean>) => Promise<boolean>}
 */
async function retry(load) {
  let failures = 0
  while (failures < 2) {
    if (await load()) {
      return true
    }
    failures = (await waitForComputer()) ? failures + 1 : 0
  }
  return false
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

/** @type {(page?: ParentNode) => HTMLAnchorElement[]} Returns the links to directories and files. */
const entries = (page = document) => [...page.querySelectorAll('a')].filter((link) => link.dataset.name !== undefined)

/** @type {Set<string | undefined>} The names of the files that were uploaded just before this page was loaded. */
const uploaded = new Set(history.state?.uploaded)

function markUploaded() {
  for (const link of entries()) {
    link.classList.toggle('uploaded', uploaded.has(link.dataset.name))
  }
}

/** Scrolls to the newest uploaded file. The list is sorted by date, so an older photo may be on a later page. */
async function showUploaded() {
  history.replaceState(null, '') // the next reload keeps the place
  markUploaded()

  for (let page = 1; page < maxSearchedPages && !document.querySelector('.uploaded'); page++) {
    await loadMore()
  }
  document.querySelector('.uploaded')?.scrollIntoView({ block: 'center' })
}

/** @type {Promise<boolean> | undefined} */
let loading

/** Appends the directory's next entries, and reports whether it has. After a failure, the link to them stays. */
function loadMore() {
  loading ??= appendNextPage()
    .then(() => true)
    .catch(() => false)
    .finally(() => {
      loading = undefined
    })
  return loading
}

async function appendNextPage() {
  const more = find('#more', HTMLAnchorElement)
  const response = await request(more.href)
  const next = new DOMParser().parseFromString(await response.text(), 'text/html')

  // A file comes again if its date has changed.
  const shown = new Set(entries().map((link) => link.dataset.name))
  for (const link of entries(next).filter((link) => shown.has(link.dataset.name))) {
    link.remove()
  }

  for (const group of ['.dirs', '.files']) {
    find(group, HTMLElement).append(...find(group, HTMLElement, next).children)
  }
  markUploaded()

  const link = next.querySelector('#more')?.getAttribute('href')
  if (link) {
    more.href = link
  } else {
    more.remove()
  }
}

/** @typedef {{name?: string, index: number, top: number}} Place The first entry on the screen, and its distance from the top. */

/**
 * Saves the place in the history entry, because the browser's own scroll position is lost with the pages that loadMore has added.
 * The page's Back arrow opens a new history entry, so the tab also remembers each directory's place and view.
 */
function savePlace() {
  const links = entries()
  const index = links.findIndex((link) => link.getBoundingClientRect().bottom > 0)
  const link = links[index]
  const place = link && scrollY > 0 ? { name: link.dataset.name, index, top: link.getBoundingClientRect().top } : undefined
  history.replaceState({ ...history.state, place }, '')
  sessionStorage.setItem(location.pathname, JSON.stringify({ place, query: location.search }))
}

/** @type {(path: string) => {place?: Place, query?: string}} Returns how this tab has left a directory. */
const lastVisit = (path) => JSON.parse(sessionStorage.getItem(path) ?? '{}')

/** @type {() => Place | undefined} Returns the place of this history entry, or that of the last visit after the Back arrow. */
function savedPlace() {
  if (history.state) {
    return history.state.place
  }

  const from = new URL(document.referrer || location.href)
  const isFromChild = new URL('../', from).pathname === location.pathname
  return isFromChild ? lastVisit(location.pathname).place : undefined
}

/** @type {(place: Place) => Promise<void>} Scrolls to the place's entry, or to its index if the next page lacks the entry too. */
async function restorePlace({ name, index, top }) {
  const findEntry = () => entries().find((link) => link.dataset.name === name)
  while (!findEntry()) {
    const count = entries().length
    await loadMore()
    if (count > index || entries().length === count) {
      break
    }
  }

  const link = findEntry() ?? entries().at(Math.min(index, entries().length - 1))
  const missing = () => (link?.getBoundingClientRect().top ?? top) - top
  scrollBy(0, missing())
  if (missing() >= 1) {
    await loadMore() // the entry is in the last rows of its page
    scrollBy(0, missing())
  }
}

/** Returns to the saved place, and then saves each new place. */
async function keepPlace() {
  history.scrollRestoration = 'manual'
  const back = find('#back', HTMLAnchorElement)
  back.search = lastVisit(back.pathname).query ?? ''

  const place = savedPlace()
  if (uploaded.size > 0) {
    await showUploaded()
  } else if (place) {
    await restorePlace(place)
  }

  let timer = 0
  const saveSoon = () => {
    clearTimeout(timer)
    timer = setTimeout(savePlace, saveDelay)
  }
  window.addEventListener('scroll', saveSoon)
  window.addEventListener('popstate', saveSoon)
  document.addEventListener('click', savePlace, { capture: true })
}

/** @type {(image: HTMLImageElement, url: string) => Promise<boolean>} Sets the source of an image, and reports whether it loads. */
function loadImage(image, url) {
  return new Promise((resolve) => {
    image.onload = () => resolve(true)
    image.onerror = () => resolve(false)
    image.src = url
  })
}

/** @type {(image: HTMLImageElement) => Promise<boolean>} Loads a tile's thumbnail or else the original, and reports whether it has. */
async function loadTile(image) {
  const source = image.previousElementSibling
  if (source instanceof HTMLSourceElement) {
    source.srcset = source.dataset.srcset ?? ''
  }

  const urls = image.closest('picture') ? [image.dataset.src] : [image.dataset.src, image.closest('a')?.href]
  for (const url of urls) {
    if (url && (await loadImage(image, url))) {
      return true
    }
  }
  return false
}

/** Loads the thumbnails near the screen, a few at a time. The computer makes them one by one, while each holds a connection. */
class Thumbnails {
  /** @type {Set<HTMLImageElement>} */
  #waiting = new Set()
  #observer = new IntersectionObserver((changes) => this.#update(changes), { rootMargin: '100%' })
  #running = 0
  #paused = false

  constructor() {
    const files = find('.files', HTMLElement)
    const observe = () => {
      for (const image of files.querySelectorAll('img:not([src])')) {
        this.#observer.observe(image)
      }
    }
    new MutationObserver(observe).observe(files, { childList: true })
    observe()
  }

  pause() {
    this.#paused = true
  }

  resume() {
    this.#paused = false
    this.#start()
  }

  /** @param {IntersectionObserverEntry[]} changes */
  #update(changes) {
    for (const { target, isIntersecting } of changes) {
      const image = /** @type {HTMLImageElement} */ (target)
      if (isIntersecting && !image.hasAttribute('src')) {
        this.#waiting.add(image)
      } else {
        this.#waiting.delete(image)
      }
    }
    this.#start()
  }

  /** Starts as many thumbnails as it may, first those on the screen. */
  #start() {
    while (!this.#paused && this.#running < maxThumbnails) {
      const waiting = [...this.#waiting]
      const image = waiting.find(isOnScreen) ?? waiting[0]
      if (!image) {
        return
      }

      this.#waiting.delete(image)
      this.#observer.unobserve(image)
      this.#running++
      retry(() => loadTile(image)).then((isLoaded) => {
        if (!isLoaded) {
          image.remove() // the icon is behind it
        }
        this.#running--
        this.#start()
      })
    }
  }
}

/** @type {(element: Element) => boolean} */
function isOnScreen(element) {
  const { top, bottom } = element.getBoundingClientRect()
  return bottom > 0 && top < innerHeight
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

/** @type {(url: string, signal: AbortSignal) => Promise<HTMLElement>} Returns the start of a text file as an element. */
async function loadText(url, signal) {
  const response = await request(url, { headers: { Range: `bytes=0-${maxText}` }, signal })
  const bytes = await response.blob().catch(() => Promise.reject(new Error(unreachable)))

  const reader = new FileReader() // unlike Blob.text, it reads UTF-16 with a byte order mark
  await new Promise((resolve) => {
    reader.addEventListener('loadend', resolve)
    reader.readAsText(bytes.slice(0, maxText))
  })

  const text = document.createElement('pre')
  text.textContent = String(reader.result)
  if (bytes.size === 0 || bytes.size > maxText) {
    const note = text.appendChild(document.createElement('small'))
    note.textContent = bytes.size === 0 ? 'The file is empty.' : `This is the first ${formatSize(maxText)}. Download has the whole file.`
  }
  return text
}

/** @type {(url: string, signal: AbortSignal) => Promise<string>} Returns why a photo, video or audio file has failed. */
async function diagnose(url, signal) {
  try {
    await request(url, { headers: { Range: 'bytes=0-0' }, cache: 'no-store', signal })
    return 'This browser cannot show the file. Try Download.'
  } catch (error) {
    return messageOf(error)
  }
}

/** Leaves the history entry of a viewer that is closed. The next Back would otherwise seem to do nothing. */
function leaveViewerEntry() {
  if (history.state?.viewer) {
    history.back()
  }
}

/** Shows photos, video, audio and text. Opening it adds a history entry, so that the phone's Back closes it. */
class Viewer {
  #dialog = find('#viewer', HTMLDialogElement)
  #index = 0
  #showing = new AbortController()
  #thumbnails

  /** @param {Thumbnails} thumbnails */
  constructor(thumbnails) {
    this.#thumbnails = thumbnails
    find('.files', HTMLElement).addEventListener('click', (event) => this.#open(event))
    byId('previous').addEventListener('click', () => this.#show(this.#index - 1))
    byId('next').addEventListener('click', () => this.#show(this.#index + 1))
    onSwipe(byId('stage'), (direction) => this.#show(this.#index + direction))
    byId('close').addEventListener('click', () => this.#dialog.close())
    window.addEventListener('popstate', () => (this.#dialog.open ? this.#dialog.close() : leaveViewerEntry()))

    this.#dialog.addEventListener('close', () => {
      this.#clear()
      this.#links()[this.#index]?.focus({ preventScroll: true })
      thumbnails.resume()
      leaveViewerEntry()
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
    this.#thumbnails.pause()
    history.pushState({ ...history.state, viewer: true }, '')
    this.#dialog.showModal()
    this.#show(index)
  }

  /** @param {number} index */
  async #show(index) {
    const link = this.#links()[index]
    if (!link) {
      return
    }

    if (!isOnScreen(link)) {
      link.scrollIntoView({ block: 'center' }) // the list follows behind the viewer
    }

    this.#index = index
    this.#clear()
    byId('loading').hidden = false
    byId('caption').textContent = link.dataset.name ?? ''
    Object.assign(byId('download'), { href: link.href, download: link.dataset.name })
    if (link.dataset.kind === 'text') {
      this.#showText(link, this.#showing.signal)
    } else {
      this.#showMedia(link, this.#showing.signal)
    }

    if (index === this.#links().length - 1) {
      await loadMore()
    }
    byId('previous').toggleAttribute('disabled', this.#index === 0)
    byId('next').toggleAttribute('disabled', this.#index === this.#links().length - 1)
  }

  /** @type {(link: HTMLAnchorElement, signal: AbortSignal) => Promise<void>} */
  async #showText(link, signal) {
    const content = await loadText(link.href, signal).catch(messageOf)
    this.#finish(content, signal)
  }

  /** @type {(link: HTMLAnchorElement, signal: AbortSignal) => void} */
  #showMedia(link, signal) {
    const { kind, name } = link.dataset
    const media = kind === 'image' ? new Image() : document.createElement(kind === 'video' ? 'video' : 'audio')
    byId('loading').hidden = kind !== 'image' // a player has its own sign
    media.addEventListener('load', () => this.#finish(media, signal))
    media.addEventListener('error', async () => this.#finish(await diagnose(link.href, signal), signal), { signal })

    // A browser that lacks the video's codec plays the sound, and reports no error.
    if (media instanceof HTMLVideoElement) {
      const checkPicture = () => byId('no-picture').toggleAttribute('hidden', media.videoWidth > 0)
      media.addEventListener('loadedmetadata', checkPicture, { signal })
      media.addEventListener('resize', checkPicture, { signal })
    }

    Object.assign(media, { src: link.href, alt: name, controls: true, autoplay: true, playsInline: true })
    byId('stage').append(media)
  }

  /** @type {(content: HTMLElement | string, signal: AbortSignal) => void} Shows a file or a message, unless the viewer has moved on. */
  #finish(content, signal) {
    if (signal.aborted) {
      return
    }

    const element = typeof content === 'string' ? Object.assign(document.createElement('p'), { textContent: content }) : content
    byId('stage').replaceChildren(element)
    byId('loading').hidden = true
    byId('no-picture').hidden = true
  }

  /** Empties the stage. A removed photo or video would otherwise keep one of the browser's six connections. */
  #clear() {
    this.#showing.abort()
    this.#showing = new AbortController()
    byId('no-picture').hidden = true

    const media = byId('stage').firstElementChild
    media?.remove()
    media?.removeAttribute('src')
    if (media instanceof HTMLMediaElement) {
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
