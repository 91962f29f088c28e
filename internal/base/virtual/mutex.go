package virtual

import (
	"sync"
	"sync/atomic"
)

// A Mutex is a sync.Mutex whose holder may wait for the network or for time. Virtual time cannot
// advance while a goroutine waits for a sync.Mutex, so in a simulation, Lock waits on a condition
// variable instead.
type Mutex struct {
	mu    sync.Mutex
	held  atomic.Bool // by a goroutine of a simulation, which does not keep mu
	freed *sync.Cond  // nil outside a simulation
}

// Lock locks m.
func (m *Mutex) Lock() {
	m.mu.Lock()
	for m.held.Load() {
		m.freed.Wait()
	}
	if !Active() {
		return
	}
	if m.freed == nil {
		m.freed = sync.NewCond(&m.mu)
	}
	m.held.Store(true)
	m.mu.Unlock()
}

// Unlock unlocks m.
func (m *Mutex) Unlock() {
	if m.held.Load() {
		m.mu.Lock()
		m.held.Store(false)
		m.freed.Broadcast()
	}
	m.mu.Unlock()
}
