package datafolder

import "time"

// IdleSaveInterval is how often a relay saves the times that idle polls change. All writers count
// it from the relay's start, like the daily verification, so a sleeping disk spins up once for all.
const IdleSaveInterval = 8 * time.Hour
