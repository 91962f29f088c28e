package node

// Path is how a connection between two nodes was opened.
type Path uint8

// The paths, from the most direct to the least.
const (
	Direct  Path = iota // the sender has dialed the receiver
	Reverse             // the receiver has dialed the sender
	Relayed             // a third node forwards the bytes
)

// String returns "direct", "reverse" or "relay".
func (p Path) String() string { return [...]string{"direct", "reverse", "relay"}[p] }
