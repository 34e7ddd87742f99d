// A service worker that serves the last copy of the page while its server is unreachable or hangs.
const files = ['./', 'bundle.js'].map((file) => new URL(file, location).href)

// The page waits this long for a new copy. A slower download continues for the next visit, up to its own limit.
const WAIT_MS = 3000
const DOWNLOAD_MS = 120_000

async function refresh() {
  const cache = await caches.open('shopping')
  const signal = AbortSignal.timeout(DOWNLOAD_MS)
  await cache.addAll(files.map((url) => new Request(url, { signal })))
}

async function respond(event, url) {
  if (event.request.mode === 'navigate') {
    const refreshed = refresh().catch(() => {})
    event.waitUntil(refreshed)
    await Promise.race([refreshed, new Promise((resolve) => setTimeout(resolve, WAIT_MS))])
  }
  return (await caches.match(url)) ?? fetch(url)
}

self.addEventListener('install', (event) => event.waitUntil(refresh()))

self.addEventListener('fetch', (event) => {
  const [url] = event.request.url.split(/[?#]/)
  if (files.includes(url)) {
    event.respondWith(respond(event, url))
  }
})
