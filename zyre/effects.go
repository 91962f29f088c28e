package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/clock/alarm"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// sharedContent is the content size, in bytes, at or above which all receivers of a message
	// share one copy. Smaller content is copied into the write buffer of each connection: that is
	// as fast, and the content is sent in one piece with its header.
	sharedContent = 16 << 10

	// flushTimeout limits how long Close waits for peers to read GOODBYE, and how long it takes
	// with a canceled context.
	flushTimeout = 1 * time.Second
)

// engineDriver holds the engine and the state that it needs to run. Guarded by Node.mu.
type engineDriver struct {
	engine   *node.Engine
	fx       node.Effects // empty between calls
	alarm    *alarm.Alarm
	sleep    sleepWatch
	pulses   pulses
	deferred *deferredWork
	swim     *swimState // nil without SWIM
}

// step gives the engine an input and performs the effects.
func (n *Node) step(in node.Input) {
	n.mu.Lock()
	n.stepLocked(in)
	n.unlock()
}

// stepLocked is like step, but the caller must hold mu.
func (n *Node) stepLocked(in node.Input) {
	if !n.phase.active() {
		return
	}
	now := n.clock.now()
	n.engine.Step(now, in, &n.fx)
	n.perform()
	n.alarm.Set(now, n.engine.Next())
	if n.engine.Stopped() {
		n.engineStopped()
	}
}

// request gives the engine a command, under mu.
func (n *Node) request(c node.Command) error {
	if !n.phase.active() {
		return ErrClosed
	}
	now := n.clock.now()
	err := n.engine.Do(now, c, &n.fx)
	n.perform()
	n.alarm.Set(now, n.engine.Next())
	if n.engine.Stopped() {
		n.engineStopped()
	}
	return err
}

// onAlarm is called at the engine's deadline.
func (n *Node) onAlarm() {
	n.mu.Lock()
	defer n.unlock()
	if !n.phase.active() {
		return
	}
	now := n.clock.now()
	if n.sleep.slept(time.Now(), virtual.Skew(n.network)) {
		n.stepLocked(&node.Woke{})
	}
	if now >= n.engine.Next() {
		n.stepLocked(&node.Tick{})
	}
	n.pulses.beat(now, n.engine.Next())
	n.alarm.Set(now, n.engine.Next())
}

// perform performs the effects in n.fx, in order. It only enqueues: if mu were unlocked
// before all messages are queued, another goroutine could send first, and the receiver
// would see a gap in the sequence.
func (n *Node) perform() {
	fx := &n.fx
	for i := range fx.Dials {
		n.startDial(&fx.Dials[i])
	}
	for i := range fx.Callbacks {
		n.startCallback(fx.Callbacks[i])
	}
	if len(fx.Sends) > 0 {
		n.send(fx.Sends)
	}
	n.missed = append(n.missed[:0], fx.Missed...)
	if len(fx.Events) > 0 {
		n.deliver()
	}
	for i := range fx.Closes {
		n.closeLink(&fx.Closes[i])
	}
	for i := range fx.Moves {
		n.abortMoved(&fx.Moves[i])
	}
	for i := range fx.Beacons {
		n.beacons = append(n.beacons, fx.Beacons[i].Port)
		n.deferred.beacons = true
	}
	for _, l := range fx.Lapses {
		if n.gossip != nil {
			n.queueGossip(&gossip.Gone{ID: l.Peer, Untried: l.Untried})
		}
	}
	if len(fx.Notes) > 0 {
		n.deferred.notes = append(n.deferred.notes, fx.Notes...)
		n.diag.noted(n.clock.now(), fx.Notes)
	}
	fx.Reset()
}

// deliver puts events into the queue of the application.
func (n *Node) deliver() {
	events := n.fx.Events
	if n.gossip != nil {
		n.reportPeers(events)
	}
	for i := range events {
		switch events[i].Kind {
		case Enter:
			n.counts.peers++
			n.auth.entered(&events[i])
			n.noticeDoctor(&events[i])
		case Exit:
			n.counts.peers--
			n.endStreams(&events[i])
			n.abortRelayed(&events[i])
			n.signalRoom() // callers blocked on this peer's queue must fail
		}
		if k := events[i].Kind; k != Whisper && k != Shout {
			n.signalChange()
		}
	}
	if len(n.observers) > 0 || n.layers.Load() != nil || n.auth != nil {
		events = n.dispatch(events)
	}
	awaited := n.events.put(events)
	n.deferred.wake = n.deferred.wake || awaited
	n.noteRead(n.reader, awaited || n.reader != nil && n.reader.readDirect)
}

// send queues messages on their connections. A shout is encoded once; only the sequence
// number differs between its receivers.
func (n *Node) send(sends []node.Send) {
	var last *zre.Msg
	var shared [][]byte
	for i := range sends {
		s := &sends[i]
		w := n.connected(s.Link)
		if w == nil {
			continue // the engine only sends on connected links
		}
		if s.Msg != last {
			last, shared = s.Msg, nil
			n.head = zre.AppendHead(n.head[:0], s.Msg)
			several := i+1 < len(sends) && sends[i+1].Msg == last
			if size := contentSize(s.Msg.Content); several && size > sharedContent {
				shared = cloneFrames(s.Msg.Content, size)
			}
		}
		zre.PutSeq(n.head, s.Seq)
		n.counts.sent++
		switch {
		case shared != nil:
			w.conn.QueueLocked(n.head, shared, true)
		case n.largeWhisper && len(sends) == 1:
			n.deferred.large = w.conn.QueueLargeLocked(n.head, s.Msg.Content)
			continue
		default:
			w.conn.QueueLocked(n.head, s.Msg.Content, false)
		}
		n.flushLater(w)
	}
}

// cloneFrames copies frames, which hold size bytes, into one allocation.
func cloneFrames(frames [][]byte, size int) [][]byte {
	clones := make([][]byte, len(frames))
	buf := make([]byte, 0, size)
	for i, f := range frames {
		from := len(buf)
		buf = append(buf, f...)
		clones[i] = buf[from:len(buf):len(buf)]
	}
	return clones
}

func contentSize(frames [][]byte) int {
	size := 0
	for _, f := range frames {
		size += len(f)
	}
	return size
}
