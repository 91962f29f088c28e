package topic

import (
	"slices"
)

const (
	// batchSize is the size up to which messages for one peer share a whisper.
	batchSize = 32 << 10
	// outboxSize is the size at which an outbox is full. It only has to cover the time until the
	// driver runs: the node has a larger queue of its own.
	outboxSize = 4 * batchSize
	// maxSpare limits the buffers that are kept for later batches.
	maxSpare = 64
	// maxIdleBatches is the largest capacity that an empty outbox keeps.
	maxIdleBatches = 64
)

// outbox contains the messages for one peer that the node has not accepted yet.
type outbox struct {
	batches   []batch // complete, oldest first
	popped    int     // how many of the first batches have been removed
	open      []byte  // the batch that is being filled
	openTopic string  // the topic of the last record in open
	openLabel label
	openTally tally
	bytes     int   // the size of batches and open together
	total     tally // the content of batches and open together
}

// tally counts the content of batches.
type tally struct {
	messages   int
	valueBytes int // the size of the records that are retained values
}

func (t *tally) count(m *Message) {
	t.messages++
	if m.Retained {
		t.valueBytes += m.recordSize()
	}
}

// batch is one message with records.
type batch struct {
	tally
	label    label
	body     []byte
	isShared bool // body is not from the spare buffers, and cannot be reused
}

func (o *outbox) isEmpty() bool { return o.bytes == 0 }

// add appends m. No batch of several messages exceeds maxBody bytes.
func (o *outbox) add(m *Message, l label, maxBody int, spare *buffers) {
	o.total.count(m)
	if m.record != nil {
		o.seal()
		b := batch{label: l, body: m.record, isShared: true}
		b.count(m)
		o.batches = append(o.batches, b)
		o.bytes += len(m.record)
		return
	}
	topic := m.Topic
	switch {
	case o.open == nil:
		o.open = spare.get()
	case l != o.openLabel:
		o.seal() // without a spare buffer, which many small batches would waste
	case len(o.open)+m.recordSize() > maxBody:
		o.seal()
		o.open = slices.Grow(spare.get(), maxBody) // this is a burst, so the next batch will fill up too
	case topic == o.openTopic:
		topic = ""
	}
	o.open = appendRecord(o.open, topic, m.Payload)
	o.openTopic = m.Topic
	o.openLabel = l
	o.openTally.count(m)
	o.bytes += recordOverhead + len(topic) + len(m.Payload)
}

// seal completes the open batch, if there is one.
func (o *outbox) seal() {
	if o.open != nil {
		o.batches = append(o.batches, batch{tally: o.openTally, label: o.openLabel, body: o.open})
		o.openTally = tally{}
		o.open = nil
	}
}

// next returns the oldest batches, which do not change until pop: as many as fit in batchSize, and at
// least one. o must not be empty.
//
// If a peer with a low limit got one whisper in each turn, it would make the turns short, and so the
// batches of all other peers small.
func (o *outbox) next() []batch {
	if len(o.batches) == 0 {
		o.seal()
	}
	batches := o.batches[o.popped:]
	size := 0
	for i, b := range batches {
		size += len(b.body)
		if i > 0 && size > batchSize {
			return batches[:i]
		}
	}
	return batches
}

// pop removes the oldest batch.
func (o *outbox) pop(spare *buffers) {
	b := o.batches[o.popped]
	o.batches[o.popped] = batch{}
	o.popped++
	if 2*o.popped >= len(o.batches) {
		o.batches = slices.Delete(o.batches, 0, o.popped)
		o.popped = 0
		if cap(o.batches) > maxIdleBatches {
			o.batches = shrink(o.batches)
		}
	}
	o.bytes -= len(b.body)
	o.total.messages -= b.messages
	o.total.valueBytes -= b.valueBytes
	if !b.isShared {
		spare.put(b.body)
	}
}

// each calls f with every message, oldest first.
func (o *outbox) each(f func(*Message, label)) {
	o.seal()
	for _, b := range o.batches[o.popped:] {
		for rest := b.body; len(rest) > 0; {
			var topic []byte
			var run Run
			topic, run, rest, _ = cutRun(rest) // add has encoded it
			m := Message{Topic: string(topic), Retained: b.label.class == classValue}
			if b.isShared {
				m.record = b.body
			}
			for run.Count > 0 {
				m.Payload = run.Cut()
				f(&m, b.label)
			}
		}
	}
}

// buffers recycles the memory of batches, so that a stream of messages does not allocate. A nil
// *buffers recycles nothing.
type buffers [][]byte

func (s *buffers) get() []byte {
	if s == nil || len(*s) == 0 {
		return nil
	}
	last := len(*s) - 1
	b := (*s)[last]
	(*s)[last] = nil
	*s = (*s)[:last]
	return b[:0]
}

func (s *buffers) put(b []byte) {
	if s != nil && len(*s) < maxSpare {
		*s = append(*s, b)
	}
}
