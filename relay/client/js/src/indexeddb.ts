import { type DBSchema, type IDBPDatabase, openDB } from 'idb'
import type { Journal, Store } from './types.js'

interface Schema extends DBSchema {
  journal: { key: number; value: Uint8Array }
}

/**
 * Returns a store that keeps each stream in the IndexedDB database `PREFIX/STREAM`. The name omits the URL, so a new
 * address does not strand the queue.
 */
export function indexedDBStore(prefix = 'hearth'): Store {
  return (stream) => new DatabaseJournal(`${prefix}/${stream}`)
}

class DatabaseJournal implements Journal {
  readonly name: string
  #database: IDBPDatabase<Schema> | undefined

  constructor(name: string) {
    this.name = name

    // This protects the queue from eviction. The browser may decline, and workers cannot ask.
    globalThis.navigator?.storage?.persist?.().catch(() => {})
  }

  read(after: number): ReturnType<Journal['read']> {
    return this.#use(async (database) => {
      const { store } = database.transaction('journal')
      const known = await store.count(after)
      const records = await store.getAll(known ? IDBKeyRange.lowerBound(after, true) : null)
      const last = await store.openKeyCursor(null, 'prev')
      return { records, last: last?.key ?? 0 }
    })
  }

  write(after: number, record: Uint8Array, mode: Parameters<Journal['write']>[2]): ReturnType<Journal['write']> {
    return this.#use(async (database) => {
      const { store, done } = database.transaction('journal', 'readwrite', { durability: mode === 'cache' ? 'relaxed' : 'strict' })

      const add = async (): Promise<number | undefined> => {
        const last = await store.openKeyCursor(null, 'prev')
        if ((last?.key ?? 0) !== after) {
          return undefined
        }

        // A journal that was evicted must not repeat the numbers that open tabs know.
        const number = after === 0 ? Date.now() * 1000 : after + 1
        await store.add(record, number)
        if (mode === 'replace') {
          await store.delete(IDBKeyRange.upperBound(after))
        }
        return number
      }

      const [number] = await Promise.all([add(), done])
      return number
    })
  }

  close(): void {
    this.#database?.close()
    this.#database = undefined
  }

  /** Runs a transaction. Browsers close connections on their own, so a failure is retried once on a new one. */
  async #use<T>(transaction: (database: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
    if (this.#database) {
      try {
        return await transaction(this.#database)
      } catch {
        this.close()
      }
    }

    this.#database = await openDB<Schema>(this.name, 1, {
      upgrade: (database) => database.createObjectStore('journal'),
      blocking: () => this.close(),
    })
    return transaction(this.#database)
  }
}
