package member

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// The wall clocks are equal, but the members start at different fractions of a millisecond.
func TestATTLFromAStampNeverEndsEarly(t *testing.T) {
	const ttl = time.Second
	const step = 300 * time.Microsecond
	for writerStart := time.Duration(0); writerStart < time.Millisecond; writerStart += step {
		for readerStart := time.Duration(0); readerStart < time.Millisecond; readerStart += step {
			for written := time.Millisecond; written < 2*time.Millisecond; written += step {
				writer := New(Config{ID: ann, Wall: epoch, WallFraction: writerStart})
				reader := New(Config{ID: self, Wall: epoch, WallFraction: readerStart})
				check.Equal(t, "Set", writer.Set(mono.Time(written-writerStart), "k", []byte("v"), ttl, false), nil)
				shout := writer.Effects(mono.Time(written - writerStart)).Shouts[0].Message()
				check.Equal(t, "Receive", reader.Receive(second/2, Sender{ID: ann}, shout), nil)
				end := reader.Next()
				if late := end.Sub(0) + readerStart - written - ttl; late < 0 || late > time.Millisecond {
					t.Fatalf("started at %v and %v, written at %v: the entry ends %v late", writerStart, readerStart, written, late)
				}
				reader.Effects(end - 1)
				check.Equal(t, "exists before the deadline", reader.Get("k") != nil, true)
				reader.Effects(end)
				check.Equal(t, "exists at the deadline", reader.Get("k") != nil, false)
			}
		}
	}
}

// Latency puts a member's estimate of the map's time, and so its stamps, behind the real time.
func TestTheTTLOfAFormerMemberStartsOnArrival(t *testing.T) {
	const latency = 50
	writer := New(Config{ID: ann, Wall: epoch - latency})
	check.Equal(t, "Set", writer.Set(0, "k", []byte("v"), time.Second, false), nil)
	reader := New(Config{ID: self, Wall: epoch})
	reader.Joined(0, Sender{ID: ann})
	reader.Left(0, ann, false)
	check.Equal(t, "Receive", reader.Receive(0, Sender{ID: ann}, writer.Effects(0).Shouts[0].Message()), nil)
	reader.Effects(second - 1)
	check.Equal(t, "exists until its TTL is over", reader.Get("k") != nil, true)
}
