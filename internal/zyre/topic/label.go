package topic

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// These begin the first frames of messages that contain records like Pub, but only for some of the
// receiver's subscriptions. Serial numbers follow them.
const (
	kindValue = Prefix + "VALUE " // retained values
	kindNewer = Prefix + "NEWER " // ordinary messages on topics that have a retained value
)

// labelOverhead is the most by which such a frame is longer than Pub.
const labelOverhead = len(kindValue+"18446744073709551615 18446744073709551615") - len(Pub)

// unknownSerial stands for the serial number in an answer to Watch that the publisher has not received yet.
const unknownSerial uint64 = math.MaxUint64

type class uint8

const (
	classPub class = iota
	classValue
	classNewer
)

// A label is the first frame of a message with records. The zero label is Pub. With the other classes,
// the records are for the subscriptions whose serial number is above after, and at most upTo.
type label struct {
	class       class
	after, upTo uint64
	epoch       uint64 // the publisher's epoch when the records were published; not sent
}

var errLabel = errors.New("invalid serial numbers in the first frame")

func (l label) String() string {
	switch l.class {
	case classValue:
		return fmt.Sprintf("%s%d %d", kindValue, l.after, l.upTo)
	case classNewer:
		return fmt.Sprintf("%s%d", kindNewer, l.upTo)
	}
	return Pub
}

// HasRecords reports whether a message with this first frame contains published messages.
func HasRecords(frame []byte) bool {
	kind := string(frame[:min(len(frame), len(kindValue))])
	return kind == Pub || kind == kindValue || kind == kindNewer
}

// parseLabel parses a frame for which HasRecords is true.
func parseLabel(frame []byte) (l label, err error) {
	if string(frame) == Pub {
		return l, nil
	}
	after := "0"
	upTo := string(frame[len(kindValue):])
	l.class = classNewer
	if string(frame[:len(kindValue)]) == kindValue {
		l.class = classValue
		after, upTo, _ = strings.Cut(upTo, " ")
	}
	l.after, err = strconv.ParseUint(after, 10, 64)
	if err != nil {
		return l, errLabel
	}
	l.upTo, err = strconv.ParseUint(upTo, 10, 64)
	if err != nil {
		return l, errLabel
	}
	return l, nil
}

// labelFor completes the label of m for a peer whose messages are not held.
func (p *peer) labelFor(m *Message, l label) label {
	takesLabel := p.requests.isNumbered
	l.upTo = p.requests.latest
	if p.isAwaited {
		takesLabel = takesLabel || p.knowsLabels
		l.upTo = unknownSerial
	}
	exceedsLimit := !m.Retained && m.Size()+labelOverhead > p.maxMessage
	if !takesLabel || exceedsLimit {
		return label{epoch: l.epoch}
	}
	return l
}
