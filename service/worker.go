package service

import (
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/service/engine"
)

// maxIdle is how many goroutines of a Mesh wait for the next handler to run.
const maxIdle = 16

// workers are the goroutines that run handlers. The Mesh's mu guards the fields.
type workers struct {
	begun          []*execution // executions that no goroutine has taken yet
	starting       bool         // a goroutine is about to take one
	idle           int          // goroutines that wait for wake
	wake           chan struct{}
	workersStopped bool // wake is closed

	// callbacks contains the goroutines on which the Mesh runs application code.
	callbacks map[goroutine.ID]*callback
}

// A callback is a worker, or the loop of a Stream.
type callback struct {
	running *execution // nil for a Stream, and between two handlers
}

// startWorker wakes or starts a goroutine if there are executions to take, and none is about
// to do that. The caller must hold mu.
func (m *Mesh) startWorker() {
	if len(m.begun) == 0 || m.starting {
		return
	}
	m.starting = true
	if m.idle == 0 {
		go m.work()
		return
	}
	m.idle--
	m.wake <- struct{}{}
}

// work runs handlers. Each is started while another goroutine is about to take the next one. A slow
// handler therefore does not delay others, and a few goroutines can run many short handlers.
func (m *Mesh) work() {
	id := goroutine.Current()
	self := new(callback)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.callbacks[id] = self
	defer func() {
		delete(m.callbacks, id)
		if x := self.running; x != nil { // The handler has called runtime.Goexit.
			x.finish(nil, &Failure{Code: engine.CodeFailed, Text: errGoexit.Error()})
		}
	}()
	for more := true; more; more = m.awaitWork() {
		m.starting = false
		for len(m.begun) > 0 {
			x := m.takeBegun()
			m.noteResumed()
			m.startWorker()
			self.running = x
			body, failure := x.run()
			self.running = nil
			x.finish(body, failure)
		}
	}
}

// takeBegun removes the oldest execution from begun. The caller must hold mu.
func (m *Mesh) takeBegun() *execution {
	x := m.begun[0]
	m.begun[0] = nil
	if len(m.begun) == 1 {
		m.begun = m.begun[:0] // This keeps the capacity.
	} else {
		m.begun = m.begun[1:]
	}
	return x
}

// awaitWork waits for more work, and reports whether there is any. The caller must hold mu, which
// awaitWork releases while it waits.
func (m *Mesh) awaitWork() bool {
	if m.idle >= maxIdle || m.workersStopped {
		return false
	}
	m.idle++
	m.mu.Unlock()
	defer m.mu.Lock()
	_, woken := <-m.wake
	return woken
}

// stopWorkers stops the idle worker goroutines. The caller must hold mu.
func (m *Mesh) stopWorkers() {
	if !m.workersStopped {
		m.workersStopped = true
		m.idle = 0
		close(m.wake)
	}
}

// enterCallback records that a goroutine runs application code that Close would wait for, until leave
// is called. The caller of both must hold mu.
func (m *Mesh) enterCallback(id goroutine.ID) (leave func()) {
	if m.callbacks[id] != nil {
		return func() {}
	}
	m.callbacks[id] = new(callback)
	return func() { delete(m.callbacks, id) }
}

// inCallback reports whether the calling goroutine runs a handler or the loop of a Stream.
func (m *Mesh) inCallback() bool {
	caller := goroutine.Current()
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.callbacks[caller] != nil
}
