package hooks

// Reporter contains the hooks of a zrelog.Reporter.
type Reporter struct {
	// MarkQueued returns a function that counts how many of the bytes that are queued now have not reached
	// the hosts of the collectors. It ignores connections that have closed, and reports isLost if
	// all of them closed before their bytes were known to have arrived.
	MarkQueued func() (remaining func() (bytes int64, isLost bool))
	// Unsubscribed returns the peers whose collectors are not connected. Only ID and HasRefused are set.
	Unsubscribed func() []Pending
}
