// Package logack is part of zrelog: it defines the messages with which a collector acknowledges the records that
// it has committed. See docs/protocols/log.md.
package logack

import (
	"encoding/binary"
	"time"
)

// A collector announces what it does with records by subscribing to these, in the same write as to records.
const (
	// Request is also the message that asks for acknowledgments, for the rest of a connection. A collector that
	// subscribes to it stores all records.
	Request = "\xaa\xa2\x03"
	// NoStore matches no message. A collector that subscribes to it stores nothing.
	NoStore = "\xaa\xa2\x05"
	// Commit is also the message that asks for a commit now. A collector that subscribes to it understands
	// FlagKept and Poll.
	Commit = "\xaa\xa2\x06"
	// Original matches no message. Reporters of 0.11.0 send the flag ORIGINAL only to a collector that subscribes to it.
	Original = "\xaa\xa2\x08"
)

// Poll is the message that asks for one Ack. The collector ignores it if further messages follow in the same read.
//
// An Ack that arrives after a program has exited resets its connection, which drops the records that the kernel
// would still have delivered. A reporter that may exit at any time therefore gets no Ack unless it polls, which it
// does only while its socket is almost empty.
const Poll = "\xaa\xa2\x07"

// FlagKept is a flag of a RECORD. It means that the reporter keeps the record until this collector acknowledges it,
// so that the collector may delay its commit.
const FlagKept = 2

// IsKept reports whether frame is a RECORD with FlagKept.
func IsKept(frame []byte) bool {
	const recordHead, recordFlagsAt = "\xaa\xa2\x02", 5
	return len(frame) > recordFlagsAt && string(frame[:len(recordHead)]) == recordHead && frame[recordFlagsAt]&FlagKept != 0
}

// MaxOriginalAge is the age up to which a collector files a line with the flag ORIGINAL under its own time.
const MaxOriginalAge = 30 * 24 * time.Hour

// A Tail is a collector.Sink that only displays records.
type Tail interface{ StoresNothing() }

const (
	ackHead     = "\xaa\xa2\x04"
	flagsAt     = len(ackHead)
	seqAt       = flagsAt + 1
	flagFailing = 1
)

// An Ack reports that the records of a connection are committed up to Seq.
type Ack struct {
	Seq       uint64
	IsFailing bool // the latest attempt to store records has failed
}

// Encode returns the message.
func (a Ack) Encode() []byte {
	frame := append([]byte(ackHead), 0)
	if a.IsFailing {
		frame[flagsAt] = flagFailing
	}
	return binary.BigEndian.AppendUint64(frame, a.Seq)
}

// Parse decodes an Ack, and reports whether frame is one. It ignores unknown flags and trailing bytes.
func Parse(frame []byte) (Ack, bool) {
	if len(frame) < seqAt+8 || string(frame[:flagsAt]) != ackHead {
		return Ack{}, false
	}
	return Ack{Seq: binary.BigEndian.Uint64(frame[seqAt:]), IsFailing: frame[flagsAt]&flagFailing != 0}, true
}
