package zyre

import (
	"errors"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// maxEvents is the number of events up to which a node reuses their memory: an idle node
// should not keep the memory of a burst.
const maxEvents = 4 * eventqueue.ChunkSize

// burstEvents holds the memory for the events of a large read.
var burstEvents = sync.Pool{New: func() any { return new([]Event) }}

// messages holds decoded messages between two reads.
var messages = sync.Pool{New: func() any { return new([]zre.Msg) }}

// decoders holds decoders between two reads, so that an idle connection needs none.
var decoders = sync.Pool{New: func() any { return new(zre.Decoder) }}

// Receive handles the messages of one read. It calls the engine once for all of them,
// unless a stream of whispers and shouts is mixed with other messages.
func (w *peerConn) Receive(conn *link.Conn, b *link.Batch) {
	if !w.hasRead && w.link.Dialled() {
		conn.AllowStall() // only a peer that applies backpressure writes to a mailbox
	}
	w.hasRead = true
	w.dec = decoders.Get().(*zre.Decoder)
	w.dec.Limits = w.n.codec
	w.receive(b)
	decoders.Put(w.dec)
	w.dec = nil
}

// receive passes on the messages of a batch, in runs where possible.
func (w *peerConn) receive(b *link.Batch) {
	w.layers = w.n.layers.Load()
	end := b.Len()
	for i := 0; i < end; {
		run, at := w.nextRun(b, i)
		if at > i && !w.readMessages(b, i, at) {
			return
		}
		i = at
		if run == nil {
			continue
		}
		n := run.Len()
		if !w.readRun(b, run, at) && !w.readMessages(b, at, at+n) {
			return
		}
		i += n // if the run ends the batch, the batch can't be used anymore
	}
}

// nextRun finds the first run that begins with message i of a batch or later.
// Without one, at is the end of the batch.
func (w *peerConn) nextRun(b *link.Batch, i int) (run *eventqueue.Run, at int) {
	if i == 0 {
		run = w.newShortRun(b)
		if run != nil {
			return run, 0
		}
	}
	for i < b.Len() {
		if w.layers != nil && w.layers.ofFrame(b.First(i)) != nil {
			i++ // It would make an empty run.
			continue
		}
		run = w.newRun(b, i)
		if run.Len() >= minRunMsgs || run.Bytes() >= minRunBytes {
			return run, i
		}
		i += run.Len() + 1
		run.Free()
	}
	return nil, b.Len()
}

// readRun passes a run, which begins with message from of a batch, to the application. If
// the engine has to see the messages, it does nothing and returns false.
func (w *peerConn) readRun(b *link.Batch, run *eventqueue.Run, from int) bool {
	n := w.n
	w.awaitRoom(run.Len(), run.Bytes())
	n.mu.Lock()
	defer n.unlock()
	now := n.clock.now()
	ok := false
	if n.mu.phase.active() && w.layers == n.layers.Load() {
		var peer ID
		var name string
		peer, name, ok = n.mu.engine.Stream(now, w.link, run.FirstSeq(), run.Len())
		run.SetSender(peer, name)
	}
	if !ok {
		run.Free()
		return false
	}
	n.mu.engine.Streamed(now, w.link, run.Bytes(), &n.mu.fx)
	n.perform()
	n.mu.alarm.Set(now, n.mu.engine.Next())
	if n.mu.observers.wantMessages {
		n.notifyRun(run, func(i int) (frames, bytes int) { return b.Content(from + i) })
	}
	if from == 0 && run.Len() == b.Len() && b.Take() {
		run.SetBatch(b)
	} else {
		b.Keep() // the application gets its frames
		run.SetFrames(b.Contents(from, from+run.Len()))
	}
	n.mu.counts.received += uint64(run.Len())
	isBurst := run.Len() >= minRunMsgs
	awaited := n.events.PutRun(run)
	n.mu.deferred.wake = n.mu.deferred.wake || awaited
	if isBurst && !n.events.IsBorrowed() {
		n.noteBurst(w)
	} else {
		n.noteRead(w, &n.events.Handoff, awaited)
	}
	return true
}

// readMessages gives the engine the messages from to end of a batch. It reports whether
// all of them could be decoded.
func (w *peerConn) readMessages(b *link.Batch, from, end int) bool {
	pooled := messages.Get().(*[]zre.Msg)
	batch := w.decode(b, from, end, (*pooled)[:0])
	msgs := batch.msgs
	if batch.content {
		b.Keep() // the application or a layer gets its frames
	}
	if batch.data < len(msgs) && w.n.events.IsFull() {
		w.read(msgs[:batch.data], batch.foreign, nil)
		msgs = msgs[batch.data:]
		batch.foreign = 0
		w.awaitRoom(batch.queued, batch.bytes)
	}
	crowded := w.read(msgs, batch.foreign, batch.malformed)
	clear(batch.msgs)
	*pooled = batch.msgs[:0]
	messages.Put(pooled)
	if crowded && !w.source.IsReadByReceiver() {
		w.awaitEntry()
	}
	return batch.malformed == nil
}

// decoded holds the messages of a batch.
type decoded struct {
	msgs      []zre.Msg
	content   bool  // there is a whisper or shout
	data      int   // index of the first one that no layer takes; len(msgs) if none
	queued    int   // number of those that no layer takes
	bytes     int   // size of their content
	foreign   int   // skipped messages that are not ZRE version 2
	malformed error // why decoding ended before the end of the batch
}

// decode appends the messages from to end to msgs, up to the first malformed one.
func (w *peerConn) decode(b *link.Batch, from, end int, msgs []zre.Msg) decoded {
	d := decoded{data: -1}
	for i := from; i < end; i++ {
		msgs = append(msgs, zre.Msg{})
		m := &msgs[len(msgs)-1]
		if err := w.dec.Decode(b.Message(i), m); err != nil {
			msgs = msgs[:len(msgs)-1]
			if errors.Is(err, zre.ErrForeign) {
				d.foreign++
				continue
			}
			d.malformed = err
			break
		}
		if m.Kind == zre.KindWhisper || m.Kind == zre.KindShout {
			d.content = true
			if w.layers.of(m.Content) != nil {
				continue
			}
			if d.data < 0 {
				d.data = len(msgs) - 1
			}
			d.queued++
			d.bytes += framing.Size(m.Content)
		}
	}
	d.msgs = msgs
	if d.data < 0 {
		d.data = len(msgs)
	}
	return d
}

// read gives the engine the messages of a read, and reports whether the caller must call
// awaitEntry.
func (w *peerConn) read(msgs []zre.Msg, foreign int, malformed error) (crowded bool) {
	n := w.n
	n.mu.Lock()
	defer n.unlock()
	n.mu.counts.received += uint64(len(msgs))
	n.mu.counts.foreign += uint64(foreign)
	if n.auth != nil {
		w.correctNames(msgs)
	}
	if len(msgs) > 0 {
		var borrowed *[]Event
		if len(msgs) > maxEvents/2 {
			borrowed = burstEvents.Get().(*[]Event)
			n.mu.fx.Events = *borrowed
		}
		n.mu.scratch.read = node.Read{Link: w.link, Msgs: msgs}
		n.mu.reads.reader = w
		n.stepLocked(&n.mu.scratch.read)
		n.mu.scratch.read = node.Read{}
		n.mu.reads.reader = nil
		if w.link.Dialled() || n.topics.awaitsWindow {
			n.mu.waiters.room.Broadcast() // the peer may have granted credit, or answered a PING
		}
		if borrowed != nil {
			*borrowed = n.mu.fx.Events
			burstEvents.Put(borrowed)
		}
		if borrowed != nil || cap(n.mu.fx.Events) > maxEvents {
			n.mu.fx.Events = nil
		}
	}
	if malformed != nil {
		n.stepLocked(&node.Malformed{Link: w.link, What: malformed.Error()})
	}
	return n.mu.engine.ShouldPauseReading(w.link)
}

// entryTimeout is the timeout of awaitEntry: the peer may have to send more before it can enter.
const entryTimeout = 2 * time.Second

// awaitEntry stops reading from a peer that sends a lot of data before it has entered, until this
// node has connected to it too.
func (w *peerConn) awaitEntry() {
	n := w.n
	n.step(&node.Paused{Link: w.link, On: true})
	defer n.step(&node.Paused{Link: w.link})
	timeout := time.NewTimer(entryTimeout)
	defer timeout.Stop()
	for {
		n.mu.Lock()
		crowded := n.mu.engine.ShouldPauseReading(w.link)
		changed := n.mu.waiters.changed.Next()
		ended := w.ended()
		n.mu.Unlock()
		if !crowded {
			return
		}
		select {
		case <-changed:
		case <-ended:
			return
		case <-n.life.stopped:
			return
		case <-timeout.C:
			return
		}
	}
}
