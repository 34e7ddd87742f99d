// Times the first screen of a directory with 10,000 photos. The computer has cached the thumbnails, and the browser has not.

import { utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { startProfile } from './harness.js'
import { pair, startHousehold } from './household.js'

const photos = 10_000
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

  const times = results.map((result) => result.time).toSorted((a, b) => a - b)
  console.log(`${photos} photos, ${results[0].thumbnails} on the screen: median ${times[runs >> 1]} ms (${times[0]} to ${times.at(-1)})`)
})
