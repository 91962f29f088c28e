// Package sendgate declares the functions that decide which files a FILEMQ server sends to each client. They are
// not in filemq/engine, because package hooks refers to them, and every program links that.
package sendgate

import "github.com/zyremesh/go-zyre/curve"

// Func reports whether a file may be sent or announced to a client. If not, the subscription pauses at
// that file. An empty path asks whether the client may count as behind. A nil Func allows everything.
type Func func(client string, key curve.Key, path, sha256 string) bool

// Gate restricts an engine. Paused subscriptions call MaySend again at each Tick.
type Gate struct {
	MaySend Func
	Only    []string // if not empty, a Tick resumes only the clients with these names
}
