/** The cause of a failure. `unavailable`, `store` and `quota` are retried with backoff. */
export type ErrorCode =
  | 'not_found' // the stream is not on the relay
  | 'replaced' // another stream has this name now
  | 'ahead' // the relay has lost entries, probably in a restore
  | 'diverged' // the relay has a different history, probably after a restore
  | 'newer_epoch' // a newer version of the app has written to the stream or the local store
  | 'wrong_passphrase' // neither the passphrase nor the key opens the stream
  | 'revoked' // the access key is revoked, expired, unknown or missing
  | 'forbidden' // the access key lacks the permission, or the stream was erased
  | 'quota' // the space is over its quota, or the relay's disk is full
  | 'too_large' // an item exceeds the limit of the client, the relay or a proxy
  | 'corrupt' // data breaks the hash chain or has an unsupported format
  | 'unavailable' // the relay is unreachable or busy
  | 'refused' // any other refusal by the relay or a proxy
  | 'store' // the local store cannot be read or written
  | 'handler' // a function of the app's handler threw, or a required one is absent
  | 'subdocument' // a Yjs subdocument has edits, but no provider
  | 'invalid' // an invalid option or call
  | 'closed' // the stream is closed

/** The error of all calls in this package. Match on `code`; `message` may change. */
export class HearthError extends Error {
  override readonly name = 'HearthError'
  readonly code: ErrorCode

  constructor(code: ErrorCode, message: string, cause?: unknown) {
    super(cause instanceof Error ? `${message}: ${cause.message || cause.name}` : message, { cause })
    this.code = code
  }
}

/** Returns error if it is a HearthError, and otherwise wraps it. */
export function wrap(error: unknown, code: ErrorCode, message: string): HearthError {
  return error instanceof HearthError ? error : new HearthError(code, message, error)
}

/** Reports whether error is a HearthError with one of the codes. */
export function hasCode(error: unknown, ...codes: ErrorCode[]): boolean {
  return error instanceof HearthError && codes.includes(error.code)
}
