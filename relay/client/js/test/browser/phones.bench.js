// Times the first screen of a directory with 10,000 photos. The computer has cached the thumbnails, and the browser has not.
// Also times a tapped photo in a directory with 200 camera photos, with and without thumbnails in the computer's cache.

import { link, rm, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { startProfile } from './harness.js'
import { pair, startHousehold } from './household.js'

const photos = 10_000
const cameraPhotos = 200
const runs = 9

/** Returns a noisy JPEG of a thumbnail's size, so that the thumbnails are as large as those of real photos. */
async function drawPhoto(t) {
  const profile = await startProfile(t)
  const page = profile.pages()[0]
  await page.setContent(`<svg width="384" height="384"><filter id="f"><feTurbulence baseFrequency="0.1" numOctaves="3"/></filter>
    <rect width="384" height="384" filter="url(#f)"/></svg>`)

  const photo = await page.locator('svg').screenshot({ type: 'jpeg' })
  await profile.close()
  return photo
}

/** Runs in the page. It returns the milliseconds from the navigation until every thumbnail on the screen is painted. */
async function firstScreen() {
  const visible = [...document.querySelectorAll('.files img')].filter((image) => image.getBoundingClientRect().top < innerHeight)
  while (!visible.every((image) => image.complete && image.naturalWidth === 384)) {
    await new Promise(requestAnimationFrame)
  }

  await new Promise(requestAnimationFrame)
  return { time: Math.round(performance.now()), thumbnails: visible.length }
}

/** Runs in a page. It returns a JPEG of 12 megapixels in base64, with enough noise for a camera's 3 MB. */
function drawCameraPhoto() {
  const canvas = Object.assign(document.createElement('canvas'), { width: 4000, height: 3000 })
  const image = new ImageData(canvas.width, canvas.height)
  for (let i = 0; i < image.data.length; i += 4) {
    const shade = (i / image.data.length) * 200 + Math.random() * 20
    image.data.set([shade, shade, 220 - shade, 255], i)
  }

  canvas.getContext('2d').putImageData(image, 0, 0)
  return canvas.toDataURL('image/jpeg', 0.9).split(',')[1]
}

/** Runs in the page. It taps a photo once the first thumbnail shows, and returns the milliseconds until the photo is decoded. */
async function tapPhoto() {
  while (![...document.querySelectorAll('.files img')].some((image) => image.naturalWidth > 0)) {
    await new Promise(requestAnimationFrame)
  }

  const start = performance.now()
  document.querySelectorAll('.files a')[4].click()
  await document.querySelector('#stage img').decode()
  await new Promise(requestAnimationFrame)
  return Math.round(performance.now() - start)
}

const median = (times) => times.toSorted((a, b) => a - b)[times.length >> 1]
const describe = (times) => `median ${median(times)} ms (${Math.min(...times)} to ${Math.max(...times)})`

test('tapped photo', async (t) => {
  const profile = await startProfile(t)
  const photo = Buffer.from(await profile.pages()[0].evaluate(drawCameraPhoto), 'base64')
  await profile.close()

  const home = await startHousehold(t, async (dir) => {
    await writeFile(join(dir, 'IMG_0.jpg'), photo)
    for (let i = 1; i < cameraPhotos; i++) {
      await link(join(dir, 'IMG_0.jpg'), join(dir, `IMG_${i}.jpg`))
    }
  })

  const page = await home.openBrowser({ deviceScaleFactor: 3 })
  await pair(page, await home.addPhone('Anna', '--http'))
  const directory = `${page.url()}photos/`
  const devtools = await page.context().newCDPSession(page)

  async function measure(prepare) {
    const times = []
    for (let i = 0; i < runs; i++) {
      await prepare()
      await devtools.send('Network.clearBrowserCache')
      await page.goto(directory, { waitUntil: 'domcontentloaded' })
      times.push(await page.evaluate(tapPhoto))
      await page.waitForLoadState('networkidle') // the computer has finished the thumbnails that it began
      await page.goto('about:blank')
    }
    return times
  }

  const uncached = await measure(() => rm(join(home.data, 'thumbnails'), { recursive: true, force: true }))
  await page.goto(directory)
  await page.evaluate(async () => {
    for (const image of document.querySelectorAll('.files img')) {
      await (await fetch(image.dataset.src)).blob()
    }
  })
  await page.goto('about:blank')
  const cached = await measure(() => {})

  const ratio = (median(uncached) / median(cached)).toFixed(2)
  console.log(`a tap among ${cameraPhotos} photos of ${(photo.length / 1e6).toFixed(1)} MB, all thumbnails cached: ${describe(cached)}`)
  console.log(`the same with no thumbnail cached: ${describe(uncached)}, which is ${ratio} times as long; the goal is at most 2`)
})

test('first screen', async (t) => {
  const photo = await drawPhoto(t)
  const home = await startHousehold(t, async (dir) => {
    for (let i = 0; i < photos; i++) {
      const modified = 1_700_000_000 + i * 3600
      await writeFile(join(dir, `IMG_${i}.jpg`), photo)
      await utimes(join(dir, `IMG_${i}.jpg`), modified, modified)
    }
  })

  const page = await home.openBrowser({ deviceScaleFactor: 3 })
  await pair(page, await home.addPhone('Anna', '--http'))
  const directory = `${page.url()}photos/`
  await page.goto(directory, { waitUntil: 'networkidle' })

  const devtools = await page.context().newCDPSession(page)
  const results = []
  for (let i = 0; i < runs; i++) {
    await page.goto('about:blank')
    await devtools.send('Network.clearBrowserCache')
    await page.goto(directory, { waitUntil: 'domcontentloaded' })
    results.push(await page.evaluate(firstScreen))
  }

  const times = results.map((result) => result.time)
  console.log(`${photos} photos, ${results[0].thumbnails} on the screen: ${describe(times)}`)
})
