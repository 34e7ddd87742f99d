// The entry point in Node. It is separate, so that browser bundles import no node: module.

export { fileStore } from './filestore.js'
export * from './index.js'
