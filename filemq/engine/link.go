package engine

import "fmt"

// Link identifies a connection. Numbers start at 1 and are never reused. The driver assigns them
// for a server, and the engine for a client.
type Link uint64

// String returns a name such as "link7".
func (l Link) String() string { return fmt.Sprintf("link%d", uint64(l)) }
