package hooks

import "time"

// Reporter contains the hooks of a zrelog.Reporter.
type Reporter struct {
	// MarkQueued returns a function that counts how much of what is queued now is not known to have reached
	// the hosts of the collectors, in no particular unit. It ignores connections that have closed, and reports
	// isLost if all of them closed before that was known. After the first call, the reporter asks collectors
	// to confirm records where TCP cannot.
	MarkQueued func() (remaining func() (left int64, isLost bool))
	// Unsubscribed returns the peers whose collectors are not connected. Only ID and HasRefused are set.
	Unsubscribed func() []Pending
	// Reserve lets the buffer exceed its limits up to that many bytes, for collectors that are late. 0 ends that.
	Reserve func(bytes int)
	// LogAt is like Reporter.Log, for a line from an earlier time. level is a zrelog.Level.
	LogAt func(at time.Time, level uint8, text string, attrs map[string]any)
}
