import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { link, mkdir, open, readdir, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import type { Journal, Store } from './types.js'

/**
 * Returns a store that keeps each stream in a subdirectory of dir. Processes may share it. The
 * file system must have hard links, which FAT and exFAT lack.
 */
export function fileStore(dir: string): Store {
  return (stream) => new FileJournal(resolve(dir, stream))
}

/**
 * Keeps each record in a file that is named by its number. A hard link publishes a complete file, and
 * fails if another process took the number. So there is no lock that a killed process could leave.
 */
class FileJournal implements Journal {
  readonly name: string

  constructor(dir: string) {
    this.name = dir
  }

  async read(after: number): ReturnType<Journal['read']> {
    for (;;) {
      // A listing can miss the files that appear meanwhile, so it only finds the start.
      let last = existsSync(this.#path(after)) ? after : ((await this.#list()).at(-1) ?? 0)
      if (last === 0) {
        return { records: [], last }
      }
      while (last !== after && existsSync(this.#path(last))) {
        last--
      }

      const records: Uint8Array[] = []
      for (let record = readIfExists(this.#path(last + 1)); record; record = readIfExists(this.#path(last + 1))) {
        records.push(record)
        last++
      }

      // Otherwise a replacement overtook the reading.
      if (existsSync(this.#path(last))) {
        return { records, last }
      }
    }
  }

  async write(after: number, record: Uint8Array, mode: Parameters<Journal['write']>[2]): ReturnType<Journal['write']> {
    if (after === 0) {
      await mkdir(this.name, { recursive: true, mode: 0o700 })
      await syncDirectory(dirname(this.name))
    }

    const temporary = join(this.name, `${randomUUID()}.tmp`)
    try {
      await writeSynced(temporary, record)

      // A replacement frees old numbers. It first deletes the temporary files, so either this check or the link fails.
      const current = after === 0 ? (await this.#list()).length === 0 : this.#isLast(after)
      if (!current) {
        return undefined
      }
      await link(temporary, this.#path(after + 1))
    } catch (error) {
      if (hasErrno(error, 'EEXIST') || hasErrno(error, 'ENOENT')) {
        return undefined
      }
      throw error
    } finally {
      await rm(temporary, { force: true })
    }

    if (mode !== 'cache') {
      await syncDirectory(this.name)
    }
    if (mode === 'replace') {
      await this.#deleteThrough(after)
    }
    return after + 1
  }

  close(): void {}

  #path(number: number): string {
    return join(this.name, String(number))
  }

  /** The order of the checks matters, because records are deleted in ascending order. */
  #isLast(number: number): boolean {
    return !existsSync(this.#path(number + 1)) && existsSync(this.#path(number))
  }

  async #list(): Promise<number[]> {
    const names = existsSync(this.name) ? await readdir(this.name) : []
    const numbers = names.filter((name) => /^[1-9]\d*$/.test(name)).map(Number)
    return numbers.sort((a, b) => a - b)
  }

  async #deleteThrough(last: number): Promise<void> {
    const temporaries = (await readdir(this.name)).filter((name) => /^[0-9a-f-]{36}\.tmp$/.test(name))
    const numbers = (await this.#list()).filter((number) => number <= last)

    for (const name of [...temporaries, ...numbers.map(String)]) {
      await rm(join(this.name, name), { force: true })
    }
  }
}

function readIfExists(path: string): Uint8Array | undefined {
  try {
    return readFileSync(path)
  } catch (error) {
    if (!hasErrno(error, 'ENOENT')) {
      throw error
    }
    return undefined
  }
}

async function writeSynced(path: string, data: Uint8Array): Promise<void> {
  const file = await open(path, 'wx', 0o600)
  try {
    await file.writeFile(data)
    await file.sync()
  } finally {
    await file.close()
  }
}

async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') {
    return // Windows cannot sync a directory
  }

  const directory = await open(path)
  await directory.sync().finally(() => directory.close())
}

function hasErrno(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code
}
