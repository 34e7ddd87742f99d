// Starts the parts that this page needs. All of them assign untrusted text only to textContent.

import { byId, find, retry, waitForComputer } from './common.js'
import { keepPlace, loadMore, Thumbnails } from './list.js'
import { createPassword, offerPairing, onPress } from './pairing.js'
import { requestWakeLock, uploadAll } from './upload.js'
import { leaveViewerEntry, Viewer } from './viewer.js'

/** Milliseconds between the checks that the computer still serves a visible list. */
const checkInterval = 10_000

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
