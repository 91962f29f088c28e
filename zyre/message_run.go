package zyre

import (
	"sync"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// minRunMsgs is how many consecutive whispers and shouts make a run. minRunBytes is
	// how many bytes of content do. Fewer messages are handled one by one.
	minRunMsgs  = 4
	minRunBytes = 16 << 10
	// maxRun is the number of messages up to which the memory of a run is reused: 64 KiB.
	maxRun = 8192
)

// messageRun holds consecutive whispers and shouts of one peer that arrived with one read.
// A busy node receives mostly such streams. They are stored as they arrived, and become
// events, which are ten times as large, only in the buffer of the receiver.
type messageRun struct {
	peer   ID
	name   string
	first  uint16 // sequence number of the first message
	short  int    // number of messages of a short run, which has no msgs: see newShortRun
	msgs   []runMsg
	groups []string

	// The content: in batch until keep is called, then in frames.
	batch  *link.Batch
	frames [][]byte
}

// runMsg is a message of a run.
type runMsg struct {
	end   uint32 // index in frames after its last frame
	group uint32 // index in groups plus 1; 0 for a whisper
}

var runs = sync.Pool{New: func() any { return new(chunk) }}

// newRun makes a run of the consecutive whispers and shouts of a batch that begin with
// message from. It ends before any other message, a message of a layer, and a wrap of the
// sequence number.
func (w *peerConn) newRun(b *link.Batch, from int) *chunk {
	c := runs.Get().(*chunk)
	r := &c.run
	frames, next := 0, 0
	for i := from; i < b.Len(); i++ {
		head := b.Head(i)
		n, size := b.Content(i)
		kind, seq, group := w.dec.Data(head, n, size)
		switch {
		case kind == 0, i > from && int(seq) != next, w.layers != nil && w.layers.ofFrame(b.First(i)) != nil:
			return c
		case i == from:
			r.first = seq
		}
		next = int(seq) + 1
		frames += n
		m := runMsg{end: uint32(frames)}
		if kind == zre.KindShout {
			m.group = r.group(group)
		}
		r.msgs = append(r.msgs, m)
		c.n, c.msgs, c.bytes = c.n+1, c.msgs+1, c.bytes+size
	}
	return c
}

// group returns the index plus 1 of a group name. Most runs have one group or none.
func (r *messageRun) group(name string) uint32 {
	if n := len(r.groups); n == 0 || r.groups[n-1] != name {
		r.groups = append(r.groups, name)
	}
	return uint32(len(r.groups))
}

// keep moves the content to memory that the application may keep.
func (r *messageRun) keep() {
	if r.batch == nil {
		return
	}
	r.batch.Keep()
	r.frames = r.batch.Contents(0, r.len())
	r.batch.Free()
	r.batch = nil
}

func (r *messageRun) len() int { return r.short + len(r.msgs) }

// event sets ev to the event of message i, without its frames.
func (r *messageRun) event(ev *Event, i int) {
	*ev = Event{}
	ev.Kind, ev.Peer, ev.Name = Whisper, r.peer, r.name
	if r.short > 0 {
		return
	}
	if g := r.msgs[i].group; g > 0 {
		ev.Kind, ev.Group = Shout, r.groups[g-1]
	}
}

// bounds returns where the frames of message i begin and end in frames.
func (r *messageRun) bounds(i int) (start, end int) {
	if r.short > 0 {
		return i, i + 1
	}
	if i > 0 {
		start = int(r.msgs[i-1].end)
	}
	return start, int(r.msgs[i].end)
}

// events fills buf with the events from message i on. It returns their number and the
// bytes of their content.
func (r *messageRun) events(buf []Event, i int) (n, bytes int) {
	r.keep()
	for n < len(buf) && i < r.len() {
		ev := &buf[n]
		r.event(ev, i)
		start, end := r.bounds(i)
		ev.Frames = r.frames[start:end:end]
		bytes += contentSize(ev.Frames)
		n, i = n+1, i+1
	}
	return n, bytes
}

// reset empties the run and keeps its memory.
func (r *messageRun) reset() {
	if r.batch != nil {
		r.batch.Free()
	}
	clear(r.groups)
	if cap(r.msgs) > maxRun {
		r.msgs, r.groups = nil, nil
	}
	*r = messageRun{msgs: r.msgs[:0], groups: r.groups[:0]}
}

// newShortRun makes a run of a batch that has nothing but whispers of one short frame
// each, like most streams. It stores nothing for a single message, as the batch can be
// read again. It returns nil for other batches.
func (w *peerConn) newShortRun(b *link.Batch) *chunk {
	n, head := b.Series()
	if n < minRunMsgs || w.layers != nil && w.layers.inSeries(b, n) {
		return nil
	}
	first, ok := zre.WhisperSeq(head)
	if !ok {
		return nil
	}
	c := runs.Get().(*chunk)
	c.n, c.msgs, c.bytes = n, n, b.SeriesBytes()
	c.run.first, c.run.short = first, n
	return c
}

// eachShort is like each, for a short run whose content is still in its batch.
func (b *borrowLoop) eachShort(c *chunk, yield func(*Event, error) bool) bool {
	r, ev := &c.run, &b.ev
	for c.done < c.n {
		if err := b.ctx.Err(); err != nil {
			yield(nil, err)
			return false
		}
		body, next := r.batch.SeriesAt(c.at)
		c.done, c.at = c.done+1, next
		b.frame[0] = body
		*ev = Event{} // not one composite literal, which would be built elsewhere and copied
		ev.Kind, ev.Peer, ev.Name, ev.Frames = Whisper, r.peer, r.name, b.frame[:]
		b.q.out(c, 1, len(body))
		b.q.progress.tick()
		if !yield(ev, nil) {
			return false
		}
	}
	return true
}
