package topic

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// Prefix begins the first frame of every message of the protocol.
const Prefix = "ZTOP1 "

// The first frames of the messages. Every message has one more frame, its body.
const (
	Watch   = Prefix + "WATCH"   // asks for the receiver's filters, now and whenever they change
	Peek    = Prefix + "PEEK"    // asks for a preview of them, which costs at most two messages in a session
	Filters = Prefix + "FILTERS" // lines that add or remove filters of the sender
	Pub     = Prefix + "PUB"     // records of published messages
	Gap     = Prefix + "GAP"     // the publisher has dropped messages here; this package never does
)

// The lines of Filters begin with one of these.
const (
	lineAdd     = "+"
	lineRemove  = "-"
	lineNumber  = "*" // like lineAdd, but for every subscription, and with its serial number before the filter
	lineEnd     = "." // all filters that existed at the time of Watch have been listed
	linePreview = "?" // answers Peek with all filters, separated by tabs
)

// watchNumbered is the body of a Watch whose sender understands lineNumber.
const watchNumbered = "*"

const (
	topicLengthSize   = 2
	payloadLengthSize = 4
	recordOverhead    = topicLengthSize + payloadLengthSize
)

// maxRuns limits the records with a topic in one Pub message, and so the time for which it keeps the
// node busy. A batch of this package has fewer than 5,000.
const maxRuns = 1 << 16

var (
	errTooManyRuns = fmt.Errorf("more than %d records have a topic", maxRuns)
	errTruncated   = errors.New("a record is truncated")
	errNoTopic     = errors.New("the first record has no topic")
)

// appendRecord encodes one message. An empty topic stands for that of the previous record.
func appendRecord(b []byte, topic string, payload []byte) []byte {
	b = binary.BigEndian.AppendUint16(b, uint16(len(topic)))
	b = binary.BigEndian.AppendUint32(b, uint32(len(payload)))
	b = append(b, topic...)
	return append(b, payload...)
}

// A Run is a sequence of well-formed records with the same topic.
type Run struct {
	Records []byte
	Count   int
	Bytes   int // the total size of the payloads
}

// Cut removes the first record, which must exist, and returns its payload. The payload has no spare
// capacity, so appending to it cannot overwrite the next record.
func (r *Run) Cut() []byte {
	records := r.Records
	start := recordOverhead + int(binary.BigEndian.Uint16(records))
	end := start + int(binary.BigEndian.Uint32(records[topicLengthSize:]))
	r.Records = records[end:]
	r.Count--
	r.Bytes -= end - start
	return records[start:end:end]
}

// cutRun splits the body of a Pub message after its first run. The topic has not been validated.
func cutRun(body []byte) (topic []byte, run Run, rest []byte, err error) {
	rest = body
	for len(rest) > 0 {
		if len(rest) < recordOverhead {
			return nil, Run{}, nil, errTruncated
		}
		topicSize := int(binary.BigEndian.Uint16(rest))
		payloadSize := binary.BigEndian.Uint32(rest[topicLengthSize:])
		if topicSize > 0 && run.Count > 0 {
			break
		}
		// 64 bits, because the sum can overflow the int of a 32-bit system.
		size := uint64(recordOverhead+topicSize) + uint64(payloadSize)
		if size > uint64(len(rest)) {
			return nil, Run{}, nil, errTruncated
		}
		if run.Count == 0 {
			if topicSize == 0 {
				return nil, Run{}, nil, errNoTopic
			}
			topic = rest[recordOverhead : recordOverhead+topicSize]
		}
		run.Count++
		run.Bytes += int(payloadSize)
		rest = rest[size:]
	}
	run.Records = body[:len(body)-len(rest)]
	return topic, run, rest, nil
}

// A Message is a topic and a payload that are about to be published.
type Message struct {
	Topic    string
	Payload  []byte
	Retained bool

	// record is the encoded form of a payload that is too large for a batch, and otherwise nil. All
	// receivers share it, so it must not be changed.
	record []byte
}

// Encode copies a large payload, once for all receivers. The driver calls it before it takes its lock.
func (m *Message) Encode() {
	if len(m.Payload) >= batchSize {
		m.record = appendRecord(make([]byte, 0, m.recordSize()), m.Topic, m.Payload)
	}
}

// Copy returns the message for local subscriptions. If isShared is true, outboxes may have the same
// memory.
func (m *Message) Copy() (run Run, isShared bool) {
	run = Run{Records: m.record, Count: 1, Bytes: len(m.Payload)}
	if m.record == nil {
		run.Records = appendRecord(make([]byte, 0, recordOverhead+len(m.Payload)), "", m.Payload)
	}
	return run, m.record != nil
}

func (m *Message) recordSize() int { return recordOverhead + len(m.Topic) + len(m.Payload) }

// Size returns the largest content size of a whisper that carries only this message.
func (m *Message) Size() int {
	if m.Retained {
		return len(Pub) + labelOverhead + m.recordSize()
	}
	return len(Pub) + m.recordSize()
}
