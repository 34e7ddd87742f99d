package sqlite

// RunQueries are the frequent scheduling queries.
var RunQueries = map[string]string{
	"due": dueRuns, "due later": dueLater, "rules with due runs": dueRule, "leases": leasedRuns,
	"first in queue": firstInQueue, "active in queue": activeInQueue,
}

// WithFlushThreshold sets the size at which the dedup buffer is flushed.
func (o Options) WithFlushThreshold(batches int) Options {
	o.flushThreshold = batches
	return o
}
