package gossip

import (
	"github.com/zyremesh/go-zyre/zre"
)

// Effects lists the actions that the driver must perform after a call. The caller owns and reuses
// it, and performs the fields in order before the next call.
type Effects struct {
	Dials  []Dial
	Sends  []Send
	Finds  []Find
	Closes []Close
	Notes  []Note
}

// Dial requests a connection to a hub, as Link. Up or Lost reports the result.
type Dial struct {
	Link     Link
	Endpoint zre.Endpoint
}

// Send requests that Msg be queued on Link.
type Send struct {
	Link Link
	Msg  Msg
}

// Find reports a discovered peer to the node, as a hint about where to dial. If Gone is true, the
// hint was withdrawn.
type Find struct {
	Hint
	Gone bool
	// Observed is a second endpoint to try if the node is behind NAT: the address from which
	// it reached a hub, with the port of Endpoint. Otherwise it is zero.
	Observed zre.Endpoint
}

// Close requests that Link be closed. If Flush is set, the driver first sends the queued messages,
// for a limited time.
type Close struct {
	Link   Link
	Flush  bool
	Reason string
}

// Note is a log line. Text contains no variable parts, so that the driver can rate-limit each kind
// of line.
type Note struct {
	Text string
	Info string
}

// Reset empties fx and keeps its memory.
func (fx *Effects) Reset() {
	fx.Dials = fx.Dials[:0]
	fx.Sends = fx.Sends[:0]
	fx.Finds = fx.Finds[:0]
	fx.Closes = fx.Closes[:0]
	fx.Notes = fx.Notes[:0]
}

func (f *Find) String() string {
	if f.Gone {
		return "find " + short(f.ID) + " gone"
	}
	text := "find " + short(f.ID) + " " + f.Value()
	if f.Observed.Port != 0 {
		text += " observed at " + f.Observed.String()
	}
	return text
}

// short returns the first 8 hex digits of an ID, for display.
func short(id zre.ID) string { return id.String()[:8] }
