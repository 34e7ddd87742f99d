// The page for phones says what is wrong, and keeps the user's place.

import assert from 'node:assert/strict'
import { copyFile, mkdir, rename, rm, utimes, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { until } from '../relay.js'
import { needsRoot } from './harness.js'
import { choose, closeSheet, followLink, pair, pixel, startHousehold, topOf } from './household.js'

const date = new Date('2024-05-15T12:00:00Z')

async function writePhoto(path, modified = date) {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, pixel)
  await utimes(path, modified, modified)
}

/** Writes 450 photos, one for each day before the date, and some directories. */
async function prepare(dir) {
  for (let i = 1; i <= 450; i++) {
    await writePhoto(join(dir, 'Camera', `${i}.gif`), new Date(date - i * 86_400_000))
  }
  for (let i = 10; i < 50; i++) {
    await writePhoto(join(dir, 'Albums', `Album ${i}`, 'a.gif'))
  }
  for (const name of ['Albums/a.gif', 'Old/2018/a.gif', 'Old/2019/a.gif', 'Scans/a.gif', 'Gone/a.gif', 'Gone/b.gif']) {
    await writePhoto(join(dir, name))
  }

  // hevc.mp4 has one second of a gray picture in HEVC, and silence in AAC.
  await mkdir(join(dir, 'Videos'))
  for (const name of ['hevc.mp4', 'minute.mp4']) {
    await copyFile(join(import.meta.dirname, name), join(dir, 'Videos', name))
    await utimes(join(dir, 'Videos', name), date, date)
  }
}

const entry = (page, name) => page.locator(`[data-name="${name}"]`)
const scrollTo = (element) => element.evaluate((element) => element.scrollIntoView({ block: 'center' }))
const waitForThumbnail = (link) => until(() => link.evaluate((link) => link.querySelector('img')?.naturalWidth === 384))
const waitForAlert = (page, text) => page.getByRole('alert').getByText(text).waitFor()
const waitForNoAlert = (page) => page.getByRole('alert').waitFor({ state: 'hidden' })

test('the page explains itself', needsRoot, async (t) => {
  const home = await startHousehold(t, prepare)
  const first = await home.openBrowser({ ignoreHTTPSErrors: true })
  await pair(first, await home.addPhone('Anna', '--http'))
  const { origin } = new URL(first.url())
  await first.goto('about:blank')

  /** Returns a new tab, which closes when the test ends. */
  async function openTab(t, path) {
    const page = await first.context().newPage()
    const errors = []
    page.on('pageerror', (error) => errors.push(error.message))
    t.after(async () => {
      await page.close()
      assert.deepEqual(errors, [])
    })

    await page.goto(new URL(path, origin).href)
    return page
  }

  await t.test('says that a video has no picture that the browser can show', async (t) => {
    const page = await openTab(t, '/photos/Videos/')
    const note = page.getByText('plays only the sound')
    await entry(page, 'hevc.mp4').tap()
    await note.waitFor()

    await page.getByRole('button', { name: 'Next' }).tap()
    await until(() => page.locator('#stage video').evaluate((video) => video.videoWidth > 0))
    assert(await note.isHidden())
  })

  await t.test('gives a plain address for apps once plain HTTP is allowed', async (t) => {
    const page = await openTab(t, '/')
    await pair(page, await home.addPhone('Tablet'))
    await followLink(page, 'Automatic camera upload')
    const createPassword = async () => {
      await page.reload()
      await page.getByRole('button', { name: 'Create a password' }).tap()
      await page.locator('#login').waitFor()
      return page.locator('#login code:visible').allTextContents()
    }

    assert.doesNotMatch(String(await createPassword()), /http:/)
    await page.getByText('allow plain HTTP for this phone on the computer, and start the address with http://').waitFor()

    await home.addPhone('Tablet', '--http')
    const [secure, , plain, user, password] = await createPassword()
    assert.deepEqual([secure, plain], ['https://192.168.78.1:2452/', 'http://192.168.78.1:2452/'])
    await page.getByText('Then start the address with http://').waitFor()

    await page.goto(origin)
    const options = { method: 'PROPFIND', credentials: 'omit', headers: { Authorization: `Basic ${btoa(`${user}:${password}`)}` } }
    assert.equal(await page.evaluate(async ([url, options]) => (await fetch(url, options)).status, [`${plain}photos/Scans`, options]), 207)
  })

  await t.test('names left-off directories, and says how to bring them back', async (t) => {
    await home.stop()
    await writeFile(join(home.photos, '.hearthignore.local'), '/Scans/*\n')
    await rm(join(home.photos, 'Scans', 'a.gif'))
    await home.sync(home.photos, '--leave-off', 'Old/2018', '--leave-off', 'Old/2019')
    await home.restart()

    const page = await openTab(t, '/')
    for (const [path, examples] of [
      ['Old/2019/', '"Old/2019"'],
      ['Old/', '"Old/2018", "Old/2019"'],
      ['Scans/', '"Scans/a.gif"'],
    ]) {
      await page.goto(`${origin}/photos/${path}`)
      const text = await page.locator('body').innerText()
      assert(text.includes(`left off the computer, such as ${examples}.`) && text.includes('Bring back'), text)
      assert.doesNotMatch(text, /0 files|no files here/)
    }

    await choose(page, { name: 'b.gif', mimeType: 'image/gif', buffer: pixel })
    await page.getByText('Uploaded 0 of 1').waitFor()
    assert.match(await page.locator('#queue small').textContent(), /^Not uploaded: .* left off the computer.*Bring back/)
  })

  await t.test('the Back arrow returns to the view and the place', async (t) => {
    const page = await openTab(t, '/photos/Albums/')
    await followLink(page, 'List')
    const album = entry(page, 'Album 35')
    await scrollTo(album)
    const top = await topOf(album)

    await followLink(page, 'Album 35')
    await followLink(page, 'List')
    await followLink(page, 'Back')
    assert.equal(await page.locator('main').getAttribute('class'), 'list')
    await until(async () => Math.abs((await topOf(album)) - top) <= 1)

    await followLink(page, 'Back')
    await followLink(page, 'Albums')
    assert.equal(await page.evaluate(() => scrollY), 0, 'a new visit starts at the top')
  })

  await t.test('one Back leaves the directory after a reload in the viewer, and after Forward', async (t) => {
    for (const isReload of [true, false]) {
      const page = await openTab(t, '/photos/')
      await followLink(page, 'Gone')
      await entry(page, 'a.gif').tap()
      await page.locator('#stage img').waitFor()
      if (isReload) {
        await page.reload()
      } else {
        await page.goBack()
        await page.locator('#stage img').waitFor({ state: 'detached' })
        await page.goForward()
      }

      // goBack could take the page's own step for its result.
      await page.waitForFunction(() => !history.state?.viewer)
      await page.evaluate(() => history.back())
      await page.waitForURL(`${origin}/photos/`)
    }
  })

  await t.test('shows where an older photo has gone', async (t) => {
    const paths = ['older.gif', 'oldest.gif'].map((name) => join(home.root, name))
    await writePhoto(paths[0], new Date('2023-07-10T00:00:00Z'))
    await writePhoto(paths[1], new Date('2019-03-10T00:00:00Z'))

    const page = await openTab(t, '/photos/Camera/')
    await choose(page, paths)
    await page.getByText('Uploaded 2 of 2').waitFor()
    const details = await page.locator('#queue small').allTextContents()
    assert.deepEqual(details, ['35 B · Listed under July 2023', '35 B · Listed under March 2019'])

    await closeSheet(page)
    await until(async () => (await topOf(entry(page, 'older.gif'))) < 700)
    assert((await topOf(entry(page, 'older.gif'))) > 70)

    await scrollTo(page.locator('#more'))
    await entry(page, 'oldest.gif').waitFor()
    assert.deepEqual(await page.locator('.uploaded .name').allTextContents(), ['older.gif', 'oldest.gif'])

    await page.reload()
    assert.equal(await page.locator('.uploaded').count(), 0)
  })

  await t.test('says that a photo or its directory is gone', async (t) => {
    const page = await openTab(t, '/photos/Gone/')
    await rm(join(home.photos, 'Gone', 'a.gif'))
    await entry(page, 'a.gif').tap()
    await page.locator('#stage').getByText('may have been moved or deleted').waitFor()
    await page.goBack()

    await rm(join(home.photos, 'Gone'), { recursive: true })
    await waitForAlert(page, 'may have been moved or deleted')
    await choose(page, { name: 'c.gif', mimeType: 'image/gif', buffer: pixel })
    await page.locator('#queue').getByText('may have been moved or deleted').waitFor()
  })

  const unplugged = `${home.photos} unplugged`
  for (const [trouble, message, begin, end] of [
    ['the computer is off', 'does not answer', () => home.stop(), () => home.restart()],
    ['the disk is unplugged', 'disk is connected', () => rename(home.photos, unplugged), () => rename(unplugged, home.photos)],
  ]) {
    await t.test(`says that ${trouble}, and then loads what has failed`, async (t) => {
      const page = await openTab(t, '/photos/Camera/')
      await page.route('**/thumbnail/**', (route) => route.continue()) // turns the browser's cache off
      await waitForThumbnail(entry(page, '1.gif'))

      await begin()
      await scrollTo(page.locator('#more'))
      await waitForAlert(page, message)

      await end()
      await waitForNoAlert(page)
      await entry(page, '201.gif').waitFor()
      for (let i = 190; i <= 201; i++) {
        await waitForThumbnail(entry(page, `${i}.gif`))
      }
    })
  }

  await t.test('says that the computer does not answer while requests hang', async (t) => {
    const page = await openTab(t, '/')
    await page.clock.install()
    await page.reload()
    await page.route('**/*', () => {})
    await until(async () => {
      await page.clock.fastForward('00:10')
      return page.getByText('does not answer').isVisible()
    })
    assert(await page.getByText('Connected to').isHidden())
  })

  await t.test('tells a revoked phone to connect again, if only phones with HTTPS remain', async (t) => {
    const page = await openTab(t, '/photos/Videos/')
    await home.addPhone('Tablet')
    await home.hearth('phones', 'revoke', 'Anna')
    await waitForAlert(page, 'If the phone was revoked, add it again')

    for (const path of ['/photos/', '/.hearth/pair']) {
      await page.goto(origin + path)
      await page.getByRole('heading', { name: 'This phone is not connected' }).waitFor()
      assert.doesNotMatch(await page.locator('main').innerText(), /https/, path)
    }
  })
})
