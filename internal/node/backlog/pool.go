package backlog

import "sync"

// The pools are global, so that an idle session holds no memory. Which value they return has no
// visible effect.
var (
	logs   = sync.Pool{New: func() any { return new(Log) }}
	bodies = sync.Pool{New: func() any { return new(Body) }}
)
