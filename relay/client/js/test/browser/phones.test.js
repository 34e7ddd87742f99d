// The page for phones, from pairing to revocation. HEARTH_VIDEO_MB sets the size of the uploaded video.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createCipheriv } from 'node:crypto'
import { appendFile, mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { until } from '../relay.js'
import { needsRoot, passWarning } from './harness.js'
import { choose, closeSheet, followLink, pair, pixel, startHousehold, topOf } from './household.js'

const videoMB = Number(process.env.HEARTH_VIDEO_MB ?? 20)
const sliceSize = 8 << 20
const markup = `<img src=x onerror=alert(1)> "a" & 'b' 100% #1?.png`
const date = new Date('2024-05-15T12:00:00Z')

/** Writes ffmpeg's test pattern, with padding before its index, so that it plays only through Range requests. */
async function writeVideo(path) {
  const video = await readFile(join(import.meta.dirname, 'minute.mp4'))
  const index = video.lastIndexOf('moov') - 4
  const padding = Buffer.from('....free')
  padding.writeUInt32BE(8 + videoMB * 1e6)
  await writeFile(path, Buffer.concat([video.subarray(0, index), padding]))

  const noise = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16))
  for (let i = 0; i < videoMB; i++) {
    await appendFile(path, noise.update(Buffer.alloc(1e6)))
  }
  await appendFile(path, video.subarray(index))
  await utimes(path, date, date)
}

/** Writes 205 photos, one for each day before the date, and a directory of odd files. */
async function writePhotos(dir) {
  for (let i = 1; i <= 205; i++) {
    const modified = new Date(date - i * 86_400_000)
    await writeFile(join(dir, `${i}.gif`), pixel)
    await utimes(join(dir, `${i}.gif`), modified, modified)
  }

  await mkdir(join(dir, 'Odd #1'))
  await writeFile(join(dir, 'Odd #1', markup), pixel)
  await writeFile(join(dir, 'Odd #1', 'javascript:alert(1)'), 'text')
  await writeFile(join(dir, 'Odd #1', `${'long'.repeat(50)}.heic`), 'not a photo')
}

/** Returns the paths of the unfinished uploads in dir. */
async function temporaryFiles(dir) {
  const entries = await readdir(dir, { withFileTypes: true })
  return entries.filter((entry) => entry.isFile() && /^\.hearth.*tmp/.test(entry.name)).map((entry) => join(dir, entry.name))
}

/** Waits until an unfinished upload in dir is larger than size, and returns its status. */
async function waitForUpload(dir, size) {
  await until(async () => (await temporaryFiles(dir)).length > 0)
  const [path] = await temporaryFiles(dir)
  await until(async () => (await stat(path)).size > size)
  return stat(path)
}

/** Moves fingers over the screen. Each one is [x, y, right, down]. */
async function drag(page, ...fingers) {
  const session = await page.context().newCDPSession(page)
  for (const part of [0, 0.25, 0.5, 0.75, 1]) {
    const touchPoints = fingers.map(([x, y, right, down], id) => ({ id, x: x + part * right, y: y + part * down }))
    await session.send('Input.dispatchTouchEvent', { type: part === 0 ? 'touchStart' : 'touchMove', touchPoints })
  }
  await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
  await nextFrames(page)
}

async function followForeignLink(page, url) {
  await page.goto(`data:text/html,<a href="${url}">Link</a>`)
  await page.getByRole('link').tap()
  await page.waitForURL(url)
}

/** Runs in a page, and keeps its wake locks in window.locks. Like Safari, it grants the first lock only during a tap. */
function fakeWakeLock() {
  let allowed = false
  window.locks = new Set()

  navigator.wakeLock.request = async () => {
    allowed ||= window.event?.type === 'click'
    if (!allowed) {
      throw new DOMException('no tap', 'NotAllowedError')
    }

    const lock = { release: () => window.locks.delete(lock) }
    window.locks.add(lock)
    return lock
  }
}

test('a phone uses the page', needsRoot, async (t) => {
  const home = await startHousehold(t, writePhotos)
  const address = await home.addPhone('Anna', '--http')
  const { origin } = new URL(address)
  const video = join(home.root, 'clip.mp4')
  await writeVideo(video)

  const page = await home.openBrowser()
  const problems = []
  page.on('pageerror', (error) => problems.push(error.message))
  page.on('console', (message) => /Content Security Policy/.test(message.text()) && problems.push(message.text()))

  await t.test('pairs once with the address in the QR code', async () => {
    assert.equal(origin, 'http://192.168.78.1:2452')
    await page.goto(origin)
    await page.getByRole('heading', { name: 'This phone is not connected' }).waitFor()

    await pair(page, address)
    await page.getByText('This connection is not encrypted').waitFor()
    assert.equal(await page.evaluate(() => isSecureContext), false)

    const cookies = await page.context().cookies()
    await page.context().clearCookies()
    await page.goto(address)
    await page.getByRole('button', { name: 'Connect' }).tap()
    await page.getByText('has expired').waitFor()
    await page.context().addCookies(cookies)
  })

  await t.test('stays paired after a link from another site, and with a used code', async () => {
    await followForeignLink(page, `${origin}/photos/`)
    assert.equal(await page.title(), 'Photos')
    await pair(page, address)
  })

  await t.test('disables its buttons while the script is missing', async () => {
    const slow = await page.context().newPage()
    await slow.route('**/page.js', (route) => route.abort())

    await slow.goto(`${origin}/photos/`)
    assert.ok(await slow.getByRole('button', { name: 'Upload' }).isDisabled())
    await slow.goto(origin)
    await followLink(slow, 'Notes and passwords')
    assert.ok(await slow.getByRole('button', { name: 'Create a password' }).isDisabled())
    await slow.goto(address)
    assert.ok(await slow.getByRole('button', { name: 'Connect' }).isDisabled())
    await slow.close()
  })

  await t.test('can fetch its scripts and its style sheet at once, over six connections', async () => {
    const tab = await page.context().newPage()
    await tab.goto(`${origin}/photos/`)
    const tags = tab.locator('script, link[rel=modulepreload], link[rel=stylesheet]')
    const named = await tags.evaluateAll((all) => all.map((tag) => tag.src ?? tag.href))
    const fetched = await tab.evaluate(() => performance.getEntriesByType('resource').map((entry) => entry.name))
    await tab.close()

    assert.deepEqual(fetched.filter((url) => /\.(js|css)$/.test(url)).sort(), named.sort())
    assert.ok(named.length <= 6, named.join(' '))
  })

  await t.test('shows thumbnails by month, 200 at a time', async () => {
    await page.goto(origin)
    await page.getByRole('link', { name: 'Photos 206 items' }).tap()
    await page.getByText('1 folder · 205 files').waitFor()
    await until(() =>
      page
        .locator('.grid img')
        .first()
        .evaluate((image) => image.naturalWidth === 384),
    )
    assert.equal(await page.locator('.files a').count(), 199)

    await page.locator('#more').evaluate((link) => link.scrollIntoView())
    await page.locator('#more').waitFor({ state: 'detached' })
    const names = Array.from({ length: 205 }, (_, i) => `${i + 1}.gif`)
    assert.deepEqual(await page.locator('.files .name').allTextContents(), names)

    const months = await page.locator('.files h2').allTextContents()
    assert.deepEqual([months.length, months[0], months.at(-1)], [8, 'May 2024', 'October 2023'])
  })

  await t.test('steps through photos, and Back closes the viewer', async () => {
    await followLink(page, 'List')
    await page.locator('.list [data-name="1.gif"]').tap()
    assert(await page.getByRole('button', { name: 'Previous' }).isDisabled())

    await page.getByRole('button', { name: 'Next' }).tap()
    await until(() => page.locator('#stage img[alt="2.gif"]').evaluate((image) => image.naturalWidth === 1))

    await page.goBack()
    await page.locator('#viewer').waitFor({ state: 'hidden' })
    assert.equal(page.url(), `${origin}/photos/?view=list`)
  })

  await t.test('keeps names as text, and downloads', async () => {
    await followLink(page, 'Odd #1')
    await page.getByRole('link', { name: '.heic' }).tap()
    await page.getByText('cannot show the file').waitFor()
    await page.getByRole('button', { name: 'Close' }).tap()
    await until(() => page.evaluate(() => !history.state?.viewer))

    await page.getByRole('link', { name: markup }).tap()
    assert.equal(await page.locator('#caption').textContent(), markup)
    const [photo] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download' }).tap()])
    assert.deepEqual(await readFile(await photo.path()), pixel)
    await page.goBack()

    const [other] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'javascript:' }).tap()])
    assert.equal(await readFile(await other.path(), 'utf8'), 'text')
  })

  await t.test('a swipe shows the next photo, and other gestures do not', async () => {
    await page.goto(`${origin}/photos/`)
    await page.locator('[data-name="1.gif"]').tap()
    const left = [300, 400, -200, 20]
    const right = [100, 400, 200, -20]

    for (const [gesture, want, ...fingers] of [
      ['before the first photo', '1.gif', right],
      ['left', '2.gif', left],
      ['left again', '3.gif', left],
      ['right', '2.gif', right],
      ['short', '2.gif', [300, 400, -30, 0]],
      ['up', '2.gif', [300, 600, -80, -300]],
      ['pinch', '2.gif', [160, 400, -120, 0], [230, 400, 120, 0]],
    ]) {
      await drag(page, ...fingers)
      assert.equal(await page.locator('#viewer[open] #caption').textContent(), want, gesture)
    }

    // The page learns of the pinch's zoom some frames later.
    await until(() => page.evaluate(() => visualViewport.scale > 1.01))
    await drag(page, [380, 400, -370, 0])
    assert.equal(await page.locator('#viewer[open] #caption').textContent(), '2.gif', 'zoomed')
  })

  await t.test('a tile without a thumbnail loads the original, or else shows its icon', async () => {
    const tab = await page.context().newPage()
    const image = (name) => tab.locator(`[data-name="${name}"] img`)
    const waitForWidth = (name, want) => until(async () => (await image(name).evaluate((image) => image.naturalWidth)) === want)
    await tab.route(/thumbnail\/photos\/(1|205)\.gif|\/2\.gif/, (route) => route.fulfill({ status: 404, body: 'None.' }))

    await tab.goto(`${origin}/photos/`)
    await waitForWidth('1.gif', 1)
    await image('2.gif').waitFor({ state: 'detached' })
    await waitForWidth('3.gif', 384)

    await tab.locator('#more').evaluate((link) => link.scrollIntoView())
    await image('205.gif').evaluate((image) => image.scrollIntoView())
    await waitForWidth('205.gif', 1)
    await tab.close()
  })

  await t.test('fits 320 px', async () => {
    await page.setViewportSize({ width: 320, height: 568 })
    for (const path of ['/', '/photos/', '/photos/Odd%20%231/?view=list', '/.hearth/connect', '/.hearth/pair', '/photos/missing']) {
      await page.goto(origin + path)
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, path)
    }
    await page.setViewportSize({ width: 390, height: 844 })
  })

  await t.test('shows a password for an app, with both addresses', async () => {
    await page.addInitScript(() => delete AbortSignal.timeout) // as on iOS 15
    await page.goto(origin)
    await followLink(page, 'Notes and passwords')
    await page.getByRole('button', { name: 'Create a password' }).tap()
    await page.locator('#login').waitFor()

    const [url, localURL, user, password] = await page.locator('#login code:visible').allTextContents()
    assert.match(localURL, /^http:\/\/hearth-\w+\.local:2452\/$/)
    assert((await home.hearth('phones', 'password', 'Anna')).includes(`Address:  ${url}\nBy name:  ${localURL}\n`))

    const headers = { Authorization: `Basic ${btoa(`${user}:${password}`)}`, Depth: '0' }
    const options = { method: 'PROPFIND', credentials: 'omit', headers }
    assert.equal(await page.evaluate(async ([url, options]) => (await fetch(url, options)).status, [url, options]), 207)
  })

  await t.test('continues an upload after the Wi-Fi was off', async () => {
    await page.clock.install()
    await page.goto(`${origin}/photos/`)
    await home.limitUpload('32mbit')
    await choose(page, video)
    const started = await waitForUpload(home.photos, sliceSize)

    await home.setWiFi(false)
    await until(async () => {
      await page.clock.fastForward('01:00') // as behind a locked screen
      return page.getByText('Waiting for the computer').isVisible()
    })
    assert(!(await readdir(home.photos)).includes('clip.mp4'))

    const offsets = []
    page.on('request', (request) => request.method() === 'PATCH' && offsets.push(Number(new URL(request.url()).searchParams.get('offset'))))
    await home.limitUpload('10gbit')
    await home.setWiFi(true)
    await page.getByText('Uploaded 1 of 1').waitFor({ timeout: 120_000 + videoMB * 3000 }) // Playwright copies each request's body
    assert(Math.min(...offsets) >= sliceSize, `offsets ${offsets}`)

    const saved = await stat(join(home.photos, 'clip.mp4'))
    assert.deepEqual([saved.ino, saved.mtime], [started.ino, date])
    execFileSync('cmp', [video, join(home.photos, 'clip.mp4')])
    await closeSheet(page)
  })

  await t.test('seeks in the video', async () => {
    await page.getByRole('link', { name: 'clip.mp4' }).tap()
    const player = page.locator('#stage video')
    await until(() => player.evaluate((video) => video.duration === 60))

    const position = await player.evaluate(async (video) => {
      video.pause()
      video.currentTime = 50
      await new Promise((resolve) => video.addEventListener('seeked', resolve))
      return video.currentTime
    })
    assert.equal(position, 50)

    const box = await player.boundingBox()
    await drag(page, [310, box.y + box.height - 22, -200, 0]) // on the timeline
    assert.equal(await page.locator('#caption').textContent(), 'clip.mp4')
    await until(() => player.evaluate((video) => video.currentTime < 50))
    await page.goBack()
  })

  await t.test('replaces no file, and goes on after a refusal', async () => {
    const file = (name, text) => ({ name, mimeType: 'image/gif', buffer: Buffer.from(text) })
    await choose(page, [file('1.gif', 'another'), file('.hearthignore', '*'), file(markup, '')])
    await page.getByText('Uploaded 2 of 3').waitFor()
    await page.getByText('Saved as 1 (2).gif').waitFor()
    await page.getByText('Not uploaded').waitFor()
    assert.equal(await page.locator('#queue .name').last().textContent(), markup)

    assert.deepEqual(await readFile(join(home.photos, '1.gif')), pixel)
    assert.equal(await readFile(join(home.photos, '1 (2).gif'), 'utf8'), 'another')
    assert.equal(await readFile(join(home.photos, markup), 'utf8'), '')
    await closeSheet(page)
  })

  await t.test('stores the same files only once', async () => {
    const file = (name, content) => ({ name, mimeType: 'image/gif', buffer: Buffer.from(content) })
    const before = await readdir(home.photos)
    await choose(page, [file('1.gif', pixel), file('1.gif', 'another'), file(markup, '')])
    await page.getByText('Uploaded 0 of 3, 3 already here').waitFor()

    const details = await page.locator('#queue .saved small').allTextContents()
    const results = details.map((detail) => detail.replace(/ · Listed under \w+ \d+$/, ''))
    assert.deepEqual(results, ['35 B · Already here', '7 B · Already here as 1 (2).gif', '0 B · Already here'])
    assert.deepEqual(await readdir(home.photos), before)
    await closeSheet(page)
  })

  await t.test('leaves nothing of a canceled upload', async () => {
    await home.limitUpload('1mbit')
    await choose(page, video)
    await waitForUpload(home.photos, 0)

    await page.getByRole('button', { name: 'Cancel' }).tap()
    await page.getByText('Uploaded 0 of 1').waitFor()
    await home.limitUpload('10gbit')
    await until(async () => (await temporaryFiles(home.photos)).length === 0)
    await closeSheet(page)
  })

  await t.test('a second computer ends equal', async () => {
    const other = join(home.root, 'other')
    await mkdir(other)

    await until(async () => {
      await home.sync(other, '--data', join(home.root, 'other-data'), '--relay', home.relayURL)
      return (await readdir(other)).includes(markup) && (await readdir(other)).includes('clip.mp4')
    })
    execFileSync('diff', ['--recursive', '--exclude=.hearth*', home.photos, other])
  })

  await t.test('a read-only phone browses over TLS, without Upload or a warning', async () => {
    const guest = await home.openBrowser({ ignoreHTTPSErrors: true })
    await pair(guest, await home.addPhone('Guest', '--read-only'))
    assert.match(guest.url(), /^https:/)
    assert.equal(await guest.getByText('not encrypted').count(), 0)

    await followForeignLink(guest, guest.url())
    await guest.getByRole('link', { name: /^Photos/ }).tap()
    await guest.getByRole('link', { name: 'clip.mp4' }).waitFor()
    assert.equal(await guest.getByRole('button', { name: 'Upload' }).count(), 0)
  })

  await t.test('keeps the screen on during an upload over TLS', async () => {
    const tab = await home.openBrowser({ ignoreHTTPSErrors: true })
    await tab.addInitScript(fakeWakeLock)
    await pair(tab, await home.addPhone('Tablet'))
    await tab.getByRole('link', { name: /^Photos/ }).tap()
    await tab.waitForURL('**/photos/')
    const countLocks = () => tab.evaluate(() => window.locks.size)
    const leaveAndReturn = () => {
      window.locks.clear()
      document.dispatchEvent(new Event('visibilitychange'))
    }

    await tab.route('**/.hearth/upload/**', (route) => route.abort())
    await choose(tab, { name: 'a.gif', mimeType: 'image/gif', buffer: pixel })
    await tab.getByText('Waiting for the computer').waitFor()
    assert.equal(await countLocks(), 1)
    await tab.evaluate(leaveAndReturn)
    assert.equal(await countLocks(), 1)

    await tab.unrouteAll()
    await tab.getByText('Uploaded 1 of 1').waitFor()
    assert.equal(await countLocks(), 0)
    await tab.evaluate(leaveAndReturn)
    assert.equal(await countLocks(), 0)
    await home.hearth('phones', 'revoke', 'Tablet')
  })

  await t.test('revocation ends an upload, and then only the refusal answers', async () => {
    await appendFile(video, 'new') // so that a finished upload would be stored
    await home.limitUpload('1mbit')
    await choose(page, video)
    await waitForUpload(home.photos, 0)

    await home.hearth('phones', 'revoke', 'Anna')
    await home.limitUpload('10gbit')
    await page.getByText('Not uploaded: This phone is not connected').waitFor()
    await until(async () => (await temporaryFiles(home.photos)).length === 0)
    assert(!(await readdir(home.photos)).includes('clip (2).mp4'))

    for (const path of ['/', '/photos/', '/photos/2.gif', '/.hearth/thumbnail/photos/2.gif', '/.hearth/connect']) {
      assert.equal((await page.goto(origin + path)).status(), 401, path)
      await page.getByRole('heading', { name: 'This phone is not connected' }).waitFor()
    }

    await home.hearth('phones', 'revoke', 'Guest')
    assert.equal((await page.goto(origin)).status(), 401)
  })

  assert.deepEqual(problems, [])
})

/** Holds the requests that match, and returns their routes. */
async function hold(page, url) {
  const routes = []
  await page.route(url, (route) => routes.push(route))
  return routes
}

/** Lets the computer answer each slice of an upload that has bytes, and keeps the answer from the page. It returns the answers. */
async function holdAnswers(page) {
  const session = await page.context().newCDPSession(page)
  const answers = []
  session.on('Fetch.requestPaused', (event) => {
    if (event.request.postData) {
      answers.push(event)
    } else {
      session.send('Fetch.continueRequest', { requestId: event.requestId }).catch(() => {}) // the page may have aborted the request
    }
  })
  await session.send('Fetch.enable', { patterns: [{ urlPattern: '*offset=*', requestStage: 'Response' }] })
  return answers
}

const textFile = (name, buffer = Buffer.from(name)) => ({ name, mimeType: 'text/plain', buffer })
const nextFrames = (page) => page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))))

test('the page tells the truth', needsRoot, async (t) => {
  const longNames = ['first', 'second'].map((end) => `Minutes of the yearly meeting of the owners of the house, ${end} draft.doc`)
  const names = Array.from({ length: 300 }, (_, i) => `${i + 1}.gif`)
  const home = await startHousehold(t, async (dir) => {
    for (const [i, name] of names.entries()) {
      const modified = new Date(date - Math.floor(i / 7) * 86_400_000) // a page ends among files of one date
      await writeFile(join(dir, name), pixel)
      await utimes(join(dir, name), modified, modified)
    }

    await writeFile(join(dir, '.hearthignore'), '*.bak\n')
    await mkdir(join(dir, 'Texts'))
    const texts = {
      'notes.txt': 'hasło <b>',
      'wide.txt': Buffer.from('\ufeffhasło', 'utf16le'),
      'empty.txt': '',
      'large.log': 'a line\n'.repeat(150_000),
    }
    for (const name of [...longNames, ...Object.keys(texts), 'a%20b.dat', 'a%20b.gif']) {
      await writeFile(join(dir, 'Texts', name), texts[name] ?? pixel)
    }
  })

  const first = await home.openBrowser()
  await pair(first, await home.addPhone('Anna', '--http'))
  const { origin } = new URL(first.url())

  /** Returns a new tab, which closes when the test ends. */
  async function newTab(t) {
    const page = await first.context().newPage()
    const errors = []
    page.on('pageerror', (error) => errors.push(error.message))
    t.after(async () => {
      await page.close()
      assert.deepEqual(errors, [])
    })
    return page
  }

  async function openTab(t, path) {
    const page = await newTab(t)
    await page.goto(origin + path)
    return page
  }

  await t.test('thumbnails leave connections for a tapped photo, which shows that it loads', async (t) => {
    const page = await newTab(t)
    const thumbnails = await hold(page, '**/.hearth/thumbnail/**')
    const photo = await hold(page, `${origin}/photos/5.gif`)
    await page.goto(`${origin}/photos/`, { waitUntil: 'domcontentloaded' })
    await until(() => thumbnails.length >= 3)

    await page.locator('[data-name="5.gif"]').tap()
    await page.getByText('Loading…').waitFor()
    await until(() => photo.length === 1)
    await photo[0].continue()
    await page.getByText('Loading…').waitFor({ state: 'hidden' })
    assert.equal(await page.locator('#stage img').evaluate((image) => image.naturalWidth), 1)

    await Promise.all(thumbnails.map((route) => route.continue()))
    await until(() => page.locator('.files img[src]').evaluateAll((images) => images.every((image) => image.complete)))
    await nextFrames(page)
    assert.equal(await page.locator('.files img[src]').count(), 3)

    await page.getByRole('button', { name: 'Close' }).tap()
    await until(() => thumbnails.length === 6)
  })

  await t.test('Back returns to the same place in a page that the browser has dropped', async (t) => {
    const page = await openTab(t, '/photos/?view=list')
    const link = page.locator('[data-name="290.gif"]')
    await page.locator('#more').evaluate((link) => link.scrollIntoView())
    await link.evaluate((link) => link.scrollIntoView({ block: 'center' }))
    const top = await topOf(link)
    await until(() => page.evaluate(() => history.state?.place?.index > 200))

    await page.evaluate(() => Object.assign(window, { isKept: true }) && undefined)
    await page.goto(origin)
    await writeFile(join(home.photos, 'newer.gif'), pixel)
    t.after(() => rm(join(home.photos, 'newer.gif')))
    await page.goBack()
    await until(async () => Math.abs((await topOf(link)) - top) <= 1)
    assert.equal(await page.evaluate(() => window.isKept), undefined)
  })

  await t.test('closing the viewer shows the last photo in the list', async (t) => {
    const page = await openTab(t, '/photos/')
    await page.locator('[data-name="1.gif"]').tap()
    await until(() =>
      page.evaluate(() => {
        document.getElementById('next').click()
        return document.getElementById('caption').textContent === '250.gif'
      }),
    )

    await page.getByRole('button', { name: 'Close' }).tap()
    await until(() => page.evaluate(() => !history.state?.viewer))
    await nextFrames(page)
    const top = await topOf(page.locator('[data-name="250.gif"]'))
    assert(top > 0 && top < 844, `the photo is at ${top}`)
  })

  await t.test('lists each file once while the directory changes', async (t) => {
    const add = (name) => writeFile(join(home.photos, `new ${name}`), pixel)
    const backdate = (name) => utimes(join(home.photos, name), 1, 1)
    const remove = (name) => rm(join(home.photos, name))

    for (const change of [add, remove, backdate]) {
      const page = await openTab(t, '/photos/')
      const shown = await page.locator('.files .name').allTextContents()
      const want = (await readdir(home.photos)).filter((name) => name.endsWith('.gif'))
      await Promise.all([shown[10], shown[11], shown.at(-1)].map(change))

      await page.locator('#more').evaluate((link) => link.scrollIntoView())
      await page.locator('#more').waitFor({ state: 'detached' })
      assert.deepEqual((await page.locator('.files .name').allTextContents()).toSorted(), want.toSorted(), change.name)
    }
  })

  await t.test('shows long names whole, and text with Download', async (t) => {
    const page = await newTab(t)
    for (const view of ['grid', 'list']) {
      await page.goto(`${origin}/photos/Texts/?view=${view}`)
      for (const name of longNames) {
        const fits = (text) => text.scrollWidth <= text.clientWidth && text.offsetHeight <= text.closest('a').clientHeight
        assert(await page.getByText(name).evaluate(fits), `${name} in the ${view}`)
      }
    }

    const texts = {
      'notes.txt': 'hasło <b>',
      'wide.txt': 'hasło',
      'empty.txt': 'The file is empty',
      'large.log': 'This is the first 1.0 MB',
    }
    for (const [name, want] of Object.entries(texts)) {
      await page.getByRole('link', { name }).tap()
      assert((await page.locator('#stage pre').textContent()).includes(want), name)
      assert.equal(await page.locator('#stage pre').evaluate((text) => getComputedStyle(text).fontSize), '16px')
      assert.equal(await page.locator('#download').getAttribute('download'), name)
      await page.goBack()
    }
  })

  await t.test('a download keeps its name', async (t) => {
    const page = await openTab(t, '/photos/Texts/')
    const download = (name) => Promise.all([page.waitForEvent('download'), page.getByRole('link', { name }).tap()])
    const [file] = await download('a%20b.dat')
    await page.getByRole('link', { name: 'a%20b.gif' }).tap()
    const [photo] = await download('Download')
    assert.deepEqual([file.suggestedFilename(), photo.suggestedFilename()], ['a%20b.dat', 'a%20b.gif'])
  })

  await t.test('says which files do not sync or show', async (t) => {
    const page = await openTab(t, '/photos/Texts/')
    await choose(page, [textFile('Thumbs.db'), textFile('~$doc.docx'), textFile('a.bak'), textFile('.hidden')])
    await page.getByText('Uploaded 1 of 4').waitFor()
    assert.equal(await page.getByText('because it does not sync: ignored').count(), 1)
    assert.equal(await page.getByText('Not uploaded: Hearth does not sync this name').count(), 2)
    assert.equal(await page.getByText('This page hides names').count(), 1)
  })

  await t.test('Cancel tells the result of an upload whose answer is late', async (t) => {
    for (const [name, want, isReachable] of [
      ['late.txt', 'Uploaded 1 of 1', true],
      ['lost.txt', 'Uploaded 0 of 1, 1 unconfirmed', false],
    ]) {
      const page = await openTab(t, '/photos/Texts/')
      const answers = await holdAnswers(page)
      await choose(page, textFile(name))
      await until(() => answers.length === 1)
      assert.equal(await readFile(join(home.photos, 'Texts', name), 'utf8'), name)

      await page.route(/upload.*modified=\d+$/, (route) => (isReachable ? route.continue() : route.abort()))
      await page.getByRole('button', { name: 'Cancel' }).tap()
      await page.getByRole('button', { name: 'Done' }).waitFor()
      assert.equal(await page.locator('#status').textContent(), want)
      assert.equal(await page.getByText('Not uploaded').count(), 0)
    }
  })

  await t.test('Cancel does not deny a saved file after a restart of the computer', async (t) => {
    for (const isResent of [false, true]) {
      const name = `restart ${isResent}.txt`
      const page = await newTab(t)
      await page.clock.install()
      await page.goto(`${origin}/photos/Texts/`)
      const answers = await holdAnswers(page)
      await choose(page, textFile(name))
      await until(() => answers.length === 1)
      assert.equal(await readFile(join(home.photos, 'Texts', name), 'utf8'), name)
      await home.restart()

      if (isResent) {
        const slices = []
        await page.route(/offset=/, (route) => (route.request().postData() ? slices.push(route) : route.continue()))
        await until(async () => {
          await page.clock.fastForward('01:00')
          return slices.length > 0
        })
      }

      await page.getByRole('button', { name: 'Cancel' }).tap()
      await page.getByRole('button', { name: 'Done' }).waitFor()
      assert.match(await page.locator('#queue small').textContent(), /^May have been uploaded: The computer has no record/, name)
    }
  })

  await t.test('Cancel says that nothing is uploaded if the last slice has not arrived', async (t) => {
    const page = await openTab(t, '/photos/Texts/')
    const slices = []
    await page.route(/offset=/, (route) => (route.request().postData() ? slices.push(route) : route.continue()))
    await choose(page, textFile('held.txt'))
    await until(() => slices.length === 1)

    await page.getByRole('button', { name: 'Cancel' }).tap()
    await page.getByRole('button', { name: 'Done' }).waitFor()
    assert.equal(await page.locator('#queue small').textContent(), 'Not uploaded: Canceled')
  })

  await t.test('Cancel says that nothing is uploaded if the computer has never answered', async (t) => {
    const page = await openTab(t, '/photos/Texts/')
    await page.waitForLoadState('networkidle')
    await home.setWiFi(false)
    t.after(() => home.setWiFi(true))
    await choose(page, textFile('offline.txt'))
    await page.getByText('Waiting for the computer').waitFor()

    await page.getByRole('button', { name: 'Cancel' }).tap()
    await page.getByRole('button', { name: 'Done' }).waitFor()
    assert.equal(await page.locator('#queue small').textContent(), 'Not uploaded: Canceled')
    assert(await page.locator('#queue .icon use').evaluate((icon) => icon.getBBox().width > 0), 'the icon is missing')
  })

  await t.test('keeps the progress after a cut connection', async (t) => {
    const page = await newTab(t)
    await page.clock.install()
    await page.goto(`${origin}/photos/Texts/`)
    await home.limitUpload('1mbit')
    await choose(page, textFile('cut.bin', Buffer.alloc(sliceSize - 1)))
    await until(async () => !(await page.locator('#amount').textContent()).startsWith('0 B'))

    await home.setWiFi(false)
    await until(async () => {
      await page.clock.fastForward('01:00')
      return page.getByText('Waiting for the computer').isVisible()
    })
    assert.doesNotMatch(await page.locator('#amount').textContent(), /^0 B/)
    await home.limitUpload('10gbit')
    await home.setWiFi(true)
  })

  await t.test('a missing folder shows no path', async (t) => {
    await rename(home.photos, `${home.photos} unplugged`)
    t.after(() => rename(`${home.photos} unplugged`, home.photos))
    const page = await openTab(t, '/photos/')
    await page.getByText('disk is connected').waitFor()
    assert(!(await page.content()).includes(home.root))
  })

  await t.test('a read-only phone is told, and gets no set-up for apps that save', async (t) => {
    await home.addPhone('Anna', '--http', '--read-only')
    t.after(() => home.addPhone('Anna', '--http'))
    const page = await openTab(t, '/photos/')
    await page.getByText('files · Read-only').waitFor()

    for (const path of ['/', '/.hearth/connect', '/.hearth/connect?for=camera']) {
      await page.goto(origin + path)
      await page.getByText('This phone is read-only').waitFor()
      assert.doesNotMatch(await page.locator('main').textContent(), /Joplin|PhotoSync/, path)
      assert.match(await page.locator('footer').textContent(), /then read these folders/, path)
    }
  })

  await t.test('a revoked phone is told, with and without another phone', async (t) => {
    const viewer = await openTab(t, '/photos/Texts/')
    const uploader = await openTab(t, '/photos/Texts/')
    await home.addPhone('Tablet')
    await home.hearth('phones', 'revoke', 'Anna')

    await viewer.getByRole('link', { name: 'a%20b.gif' }).tap()
    await viewer.locator('#stage').getByText('This phone is not connected').waitFor()
    await viewer.reload()
    await viewer.getByText('This phone is not connected').waitFor()
    assert.equal(await viewer.locator('header').evaluate((header) => getComputedStyle(header).position), 'sticky')

    await home.hearth('phones', 'revoke', 'Tablet')
    await choose(uploader, textFile('photo.jpg', Buffer.alloc(5e6)))
    await uploader.getByText('Not uploaded: This phone is not connected').waitFor()
  })
})

test('a phone that reaches the .local name stays paired at a new IP address', needsRoot, async (t) => {
  const home = await startHousehold(t, () => {})
  const openBrowser = (address) => home.openBrowser({}, [`--host-resolver-rules=MAP *.local ${address}`]) // in place of mDNS
  const page = await openBrowser('192.168.78.1')
  const folders = (page) => page.getByRole('heading', { name: 'Folders' }).waitFor()
  await page.clock.pauseAt(Date.now() + 60_000) // so that a slow machine cannot fail the ping

  await pair(page, await home.addPhone('Plain', '--http'))
  const plain = page.url()
  assert.match(plain, /^http:\/\/hearth-\w+\.local:2452\/$/)

  await page.goto(await home.addPhone('VPN', '--http'))
  await page.getByRole('button', { name: 'stay at 192.168.78.1' }).tap()
  await folders(page)
  assert.equal(page.url(), 'http://192.168.78.1:2452/')

  await assert.rejects(page.goto(await home.addPhone('Encrypted')), /ERR_CERT/)
  await passWarning(page)
  await page.getByText('warns about the certificate once more').waitFor()
  await page.getByRole('button', { name: 'Connect' }).tap()
  await passWarning(page)
  await folders(page)
  const encrypted = page.url()
  assert.equal(encrypted, plain.replace('http:', 'https:'))

  await home.setAddress('192.168.78.37')
  const later = await openBrowser('192.168.78.37')
  await later.context().addCookies(await page.context().cookies())
  await later.goto(plain)
  await folders(later)
  await assert.rejects(later.goto(encrypted), /ERR_CERT/)
  await passWarning(later)
  await folders(later)
})
