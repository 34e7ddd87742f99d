const stacks = new WeakMap()

/** Runs cleanup when the test ends. Unlike with `t.after`, the last one runs first, and a failure skips no other. */
export function defer(t, cleanup) {
  if (!stacks.has(t)) {
    stacks.set(t, [])
    t.after(() => unwind(stacks.get(t)))
  }
  stacks.get(t).push(cleanup)
}

async function unwind(stack) {
  const cleanup = stack.pop()
  if (!cleanup) {
    return
  }

  try {
    await cleanup()
  } finally {
    await unwind(stack)
  }
}
