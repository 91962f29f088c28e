package node

// Lapse reports that a hint did not lead to a connection.
//
// Deprecated: use HintExpired.
type Lapse = HintExpired

// Crowded reports whether the driver should stop reading a link.
//
// Deprecated: use ShouldPauseReading.
func (e *Engine) Crowded(in Link) bool { return e.ShouldPauseReading(in) }
