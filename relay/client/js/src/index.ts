export { type ErrorCode, HearthError } from './errors.js'
export type { Handler, Journal, Options, Status, Store, Stream } from './types.js'
