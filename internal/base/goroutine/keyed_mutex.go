package goroutine

import (
	"context"
	"sync"
)

// A KeyedMutex is one mutex for each key. It uses memory only for keys that are locked, and its zero value is
// ready to use.
type KeyedMutex struct {
	held sync.Map // for each key, a channel that unlock closes
}

// Lock waits until it has locked key, or until ctx ends.
func (m *KeyedMutex) Lock(ctx context.Context, key string) (unlock func(), err error) {
	unlocked := make(chan struct{})
	for {
		other, isHeld := m.held.LoadOrStore(key, unlocked)
		if !isHeld {
			return func() {
				m.held.Delete(key)
				close(unlocked)
			}, nil
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
