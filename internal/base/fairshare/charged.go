package fairshare

import (
	"sync/atomic"
	"time"
)

var charged atomic.Int64

// Charged returns the work that all Meters of this process have counted. It lets a simulation bound the
// work of all layers as it bounds the heap. No behavior depends on it.
func Charged() time.Duration { return time.Duration(charged.Load()) }
