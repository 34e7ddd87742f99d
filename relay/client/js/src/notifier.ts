/** Lets tasks wait for a condition. */
export class Notifier {
  readonly #waiters = new Set<() => void>()

  /** Makes the waiting tasks check their conditions. */
  notify(): void {
    for (const check of this.#waiters) {
      check()
    }
  }

  /** Resolves to true once the condition holds, or to false after timeout milliseconds. It rejects if the signal aborts. */
  until(condition: () => boolean, signal: AbortSignal, timeout?: number): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const finish = (result: boolean): void => {
        clearTimeout(timer)
        this.#waiters.delete(check)
        signal.removeEventListener('abort', check)
        signal.aborted ? reject(signal.reason) : resolve(result)
      }
      const check = (): void => {
        if (signal.aborted || condition()) {
          finish(true)
        }
      }

      const timer = timeout === undefined ? undefined : setTimeout(finish, timeout, false)
      this.#waiters.add(check)
      signal.addEventListener('abort', check)
      check()
    })
  }
}

/** Waits for ms milliseconds. It rejects if the signal aborts. */
export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  await new Notifier().until(() => false, signal, Math.max(ms, 0))
}
