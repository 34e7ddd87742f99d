// What all parts of the page share: finding elements, and asking the computer.

/** Milliseconds to wait for an answer that costs the computer little. */
const answerTimeout = 10_000

/** Milliseconds between attempts. */
export const retryDelay = 2000

export const unreachable = 'The computer does not answer. Check that it is on, and that this phone is on its network.'

/**
 * Returns the first element that matches selector.
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 * @param {ParentNode} parent
 */
export function find(selector, type, parent = document) {
  const found = parent.querySelector(selector)
  if (!(found instanceof type)) {
    throw new Error(`the page has no ${selector}`)
  }
  return found
}

/** @type {(id: string) => HTMLElement} */
export const byId = (id) => find(`#${id}`, HTMLElement)

/** @type {(error: unknown) => string} */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error))

/** @type {(url: string, options?: RequestInit) => Promise<Response>} Like fetch, but throws a sentence for people unless it succeeds. */
export async function request(url, options) {
  const response = await fetch(url, options).catch(() => undefined)
  if (!response?.ok) {
    throw new Error(response ? (await response.text()).trim() : unreachable)
  }
  return response
}

/** Returns a signal that aborts after answerTimeout. iOS 15 lacks AbortSignal.timeout. */
export function answerDeadline() {
  const waiting = new AbortController()
  setTimeout(() => waiting.abort(), answerTimeout)
  return waiting.signal
}

/** @type {Promise<boolean> | undefined} */
let checking

/** Waits until the computer serves this directory, and reports whether it did so at once. Meanwhile the page shows the reason. */
export function waitForComputer() {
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
export async function retry(load) {
  let failures = 0
  while (failures < 2) {
    if (await load()) {
      return true
    }
    failures = (await waitForComputer()) ? failures + 1 : 0
  }
  return false
}

/** @type {(bytes: number) => string} Formats a size as the server does. */
export function formatSize(bytes) {
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), 4)
  const value = bytes / 1000 ** power
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`
}

/** @type {(element: Element) => boolean} */
export function isOnScreen(element) {
  const { top, bottom } = element.getBoundingClientRect()
  return bottom > 0 && top < innerHeight
}
