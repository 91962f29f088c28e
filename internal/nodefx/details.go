package nodefx

import "time"

// Details are the part of an input that only packages beacon and zyre provide.
type Details struct {
	// Age is how long a beacon has waited in its socket or, for node.Woke, how long the host has slept. It is 0
	// if that is unknown.
	Age time.Duration
	// Zone is the interface index that the application sees in place of the zone of node.Up.Remote, unless it is 0.
	Zone int
	// IsAnswer means that the application sends a node.WhisperTo while its event queue is full, and that it has
	// just received a shout of that peer which still allows an answer.
	IsAnswer bool
}

// DetailSlot holds the Details of the value that embeds it.
type DetailSlot struct{ details Details }

func (s *DetailSlot) inputDetails() *Details { return &s.details }

// DetailsOf returns the Details in a beacon.Packet, node.Heard, node.Up, node.Woke or node.WhisperTo.
func DetailsOf(in interface{ inputDetails() *Details }) *Details { return in.inputDetails() }
