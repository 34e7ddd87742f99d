/** A reading of both clocks, in milliseconds. The monotonic clock may stop during sleep, and the wall clock may be set back. */
export interface Instant {
  monotonic: number
  wall: number
}

export function now(): Instant {
  return { monotonic: performance.now(), wall: Date.now() }
}

/** Returns the milliseconds since an instant, by the clock that has moved further. */
export function since({ monotonic, wall }: Instant): number {
  return Math.max(performance.now() - monotonic, Math.abs(Date.now() - wall))
}
