package shared

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/service"
)

const (
	// silentTime and silentTrips round trips are how long a member may send nothing before
	// the next one is asked too.
	silentTime  = 2 * time.Second
	silentTrips = 4
	// listenerTime is how long a peer that has never called sync may take for an entry. It
	// may only listen to the group.
	listenerTime = 10 * time.Second
	// answerTime is how long an answer may stand still. A member that sends no pieces needs
	// over two minutes for a value of 1 MiB at 64 kbit/s.
	answerTime = 10 * time.Minute
)

// askNext begins to ask the member whose turn it is, if any. The caller must hold mu.
func (sm *Map) askNext() {
	id, ok := sm.schedule.Ask(sm.now())
	if !ok {
		return
	}
	switch m := sm.members[id]; {
	case m.asking:
		sm.schedule.Done(sm.now(), id, true)
	case m.answered && m.serving > 0:
		sm.schedule.Done(sm.now(), id, false) // It would send back what it is getting.
	default:
		m.asking = true
		sm.done.Go(func() { sm.ask(m) })
	}
}

// ask gets the entries of a member. A silent member loses its turn, but its answer still
// counts: it may be sorting a large map, or serving other newcomers.
func (sm *Map) ask(m *member) {
	ctx, cancel := context.WithCancel(sm.ctx)
	defer cancel()
	sm.mu.Lock()
	request := sm.state.Digests()
	sm.mu.Unlock()
	var moved atomic.Bool // an entry has come since the last look
	lastEntry := time.Now()
	result := make(chan bool)
	go func() { result <- sm.fetch(ctx, m, request, &moved) }()
	look := time.NewTicker(lookTime)
	defer look.Stop()
	for hasTurn := true; ; {
		select {
		case answered := <-result:
			sm.asked(m, hasTurn, answered)
			return
		case <-look.C:
		}
		if moved.Swap(false) {
			lastEntry = time.Now()
		}
		waited := time.Since(lastEntry)
		peer, _ := sm.mesh.Node().Peer(m.id)
		silence := min(waited, time.UnixMilli(sm.wall()).Sub(peer.LastSeen))
		sm.mu.Lock()
		if !m.known && waited > listenerTime {
			cancel()
		}
		if hasTurn && silence > silentTime+silentTrips*peer.RTT {
			hasTurn = false
			sm.schedule.Done(sm.now(), m.id, true)
			sm.signal()
		}
		sm.mu.Unlock()
	}
}

// fetch calls sync, and reports whether the answer was complete. Entries that arrive count
// in either case.
func (sm *Map) fetch(ctx context.Context, m *member, request []byte, moved *atomic.Bool) bool {
	options := []service.CallOption{
		service.To(m.id), service.NoWait(), service.Patience(answerTime), sm.clockLine(), service.Line(putLine, "1"),
	}
	for piece, err := range sm.mesh.Stream(ctx, sm.endpoint("sync"), request, options...) {
		if err != nil {
			return false
		}
		moved.Store(true)
		if len(piece) > 0 {
			sm.receiveByCall(m.id, piece)
		}
	}
	sm.once.Do(func() { close(sm.synced) })
	return true
}

// asked records the end of a call of sync.
func (sm *Map) asked(m *member, hasTurn, answered bool) {
	sm.mu.Lock()
	defer sm.mu.Unlock()
	m.asking = false
	m.answered = m.answered || answered
	if hasTurn {
		sm.schedule.Done(sm.now(), m.id, answered)
	} else if !answered {
		sm.schedule.Retry(sm.now(), m.id)
	}
	sm.signal()
}
