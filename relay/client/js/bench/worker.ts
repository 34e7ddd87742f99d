// Opens a document in a new thread, whose code is as cold as that of a new page.

import { parentPort, workerData } from 'node:worker_threads'
import { fileStore } from '../src/node.js'
import { connect } from './client.js'

parentPort?.postMessage(await connect(workerData.target, fileStore(workerData.folder)))
