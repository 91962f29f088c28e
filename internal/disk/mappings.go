package disk

// Tracking is whether writes through a memory mapping change the times of a file. Linux sets them only when a
// clean page becomes dirty, so further writes to that page go unnoticed until it has been written back.
type Tracking uint8

// The results of TrackMappings.
const (
	Tracked     Tracking = iota // any later write changes the times
	Postponed                   // that would have needed a flush of new data
	Untrackable                 // the file system misses such writes, as tmpfs does
)
