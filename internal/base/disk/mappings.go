package disk

// Tracking is whether writes through a memory mapping change the times of a file. Linux sets them only when a
// clean page becomes dirty, so further writes to that page go unnoticed until it has been written back.
type Tracking uint8

// The kinds of tracking. TrackMappings returns all but the last.
const (
	Tracked     Tracking = iota // any later write changes the times
	Postponed                   // that would have needed a flush of new data
	Untrackable                 // the file system misses such writes, as tmpfs does
	Presumed                    // as Tracked, but the digest is from release 0.9.0, and may have missed an earlier write
)
