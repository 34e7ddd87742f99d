// A directory's list: its pages, the place in it, and its thumbnails.

import { find, isOnScreen, request, retry } from './common.js'

/** The thumbnails that load at once. A browser has six connections, and a tapped photo must find a free one. */
const maxThumbnails = 3

/** Milliseconds after scrolling until the place is saved. Safari allows 100 changes of the history in 30 s. */
const saveDelay = 400

/** The pages that are loaded to find an uploaded file. For each page, the computer lists the whole directory. */
const maxSearchedPages = 25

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
export function loadMore() {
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
export async function keepPlace() {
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
export class Thumbnails {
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
