// A service worker that serves the last copy of the page while its server is unreachable.
const files = ['./', 'bundle.js'].map((file) => new URL(file, location).href)

async function refresh() {
  const cache = await caches.open('shopping')
  await cache.addAll(files)
}

self.addEventListener('install', (event) => event.waitUntil(refresh()))

self.addEventListener('fetch', (event) => {
  const [url] = event.request.url.split(/[?#]/)
  if (files.includes(url)) {
    event.respondWith(fetch(url).catch(() => caches.match(url)))
    event.waitUntil(refresh().catch(() => {}))
  }
})
