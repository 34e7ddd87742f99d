// The viewer for photos, video, audio and text.

import { byId, find, formatSize, isOnScreen, messageOf, request, unreachable } from './common.js'
import { loadMore } from './list.js'

/** @import { Thumbnails } from './list.js' */

/** The CSS pixels that a finger must move sideways for a swipe. */
const minSwipe = 50

/** The bytes of a text file that the viewer shows. */
const maxText = 1_000_000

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
export function leaveViewerEntry() {
  if (history.state?.viewer) {
    history.back()
  }
}

/** Shows photos, video, audio and text. Opening it adds a history entry, so that the phone's Back closes it. */
export class Viewer {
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
