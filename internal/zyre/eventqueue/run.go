package eventqueue

import (
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// maxRun is the number of messages up to which the memory of a run is reused: 64 KiB.
const maxRun = 8192

// messageRun holds consecutive whispers and shouts of one peer that arrived with one read.
// A busy node receives mostly such streams. They are stored as they arrived, and become
// events, which are ten times as large, only in the buffer of the receiver.
type messageRun struct {
	peer   zre.ID
	name   string
	first  uint16 // sequence number of the first message
	short  int    // number of messages of a short run, which has no msgs: see NewShortRun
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

// A Run is a sequence of whispers and shouts that the reader of a connection prepares for PutRun.
// The reader adds the messages, and sets the sender and the content. Then it calls PutRun or Free.
type Run chunk

// NewRun returns a run without messages.
func NewRun() *Run { return (*Run)(runs.Get().(*chunk)) }

// NewShortRun returns a run of msgs whispers with one frame each, and bytes of content in total. It
// stores nothing for a single message. No messages may be added.
func NewShortRun(msgs, bytes int) *Run {
	r := NewRun()
	r.n = msgs
	r.msgs = msgs
	r.bytes = bytes
	r.run.short = msgs
	return r
}

// Group returns the number by which Add refers to a group. It is never 0.
func (r *Run) Group(name string) uint32 { return r.run.group(name) }

// Add appends a message with bytes of content. end is the number of frames of all messages so far,
// including this one. group is 0 for a whisper, and a result of Group for a shout.
func (r *Run) Add(end int, group uint32, bytes int) {
	r.run.msgs = append(r.run.msgs, runMsg{end: uint32(end), group: group})
	r.n++
	r.msgs++
	r.bytes += bytes
}

// Len returns the number of messages.
func (r *Run) Len() int { return r.n }

// Bytes returns the size of the content of all messages.
func (r *Run) Bytes() int { return r.bytes }

// FirstSeq returns the sequence number of the first message.
func (r *Run) FirstSeq() uint16 { return r.run.first }

// SetFirstSeq sets the result of FirstSeq.
func (r *Run) SetFirstSeq(seq uint16) { r.run.first = seq }

// SetSender sets the peer of all messages.
func (r *Run) SetSender(peer zre.ID, name string) {
	r.run.peer = peer
	r.run.name = name
}

// SetBatch sets the content to all messages of b. The run takes ownership of b.
func (r *Run) SetBatch(b *link.Batch) { r.run.batch = b }

// SetFrames sets the content to frames, which the application may keep.
func (r *Run) SetFrames(frames [][]byte) { r.run.frames = frames }

// Event sets ev to the event of message i, without its frames.
func (r *Run) Event(ev *Event, i int) { r.run.event(ev, i) }

// Free releases a run that is not passed to PutRun.
func (r *Run) Free() { (*chunk)(r).free() }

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

// isSeries reports whether r is a short run whose content is in its batch.
func (r *messageRun) isSeries() bool { return r.short > 0 && r.batch != nil }

func (r *messageRun) len() int { return r.short + len(r.msgs) }

// event sets ev to the event of message i, without its frames.
func (r *messageRun) event(ev *Event, i int) {
	*ev = Event{}
	ev.Kind = node.Whisper
	ev.Peer = r.peer
	ev.Name = r.name
	if r.short > 0 {
		return
	}
	if g := r.msgs[i].group; g > 0 {
		ev.Kind = node.Shout
		ev.Group = r.groups[g-1]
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
		bytes += framing.Size(ev.Frames)
		n++
		i++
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
		r.msgs = nil
		r.groups = nil
	}
	*r = messageRun{msgs: r.msgs[:0], groups: r.groups[:0]}
}
