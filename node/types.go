package node

import (
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/node/backlog"
)

// Time is an int64 that counts nanoseconds since an epoch of the driver's choice. It must come from a
// monotonic clock, as in Time(time.Since(started)). It has the methods Add(time.Duration) Time and
// Sub(Time) time.Duration, and its values can be compared with the usual operators.
type Time = mono.Time

// Wire is the ZMTP encoding of one or more messages: the bytes of the field Inline, followed by those of
// Body. Msgs is the number of messages, and Bytes is the size of their frames without framing.
type Wire = backlog.Wire

// Preamble is a request to an inbox, with the fields Kind, From, Peer, Port, Number, Counter and MAC that
// docs/protocols/paths.md specifies. Only a driver with reverse connections or relays needs it.
type Preamble = preamble.Preamble
