package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zre"
)

var ann, bob = zre.ID{1}, zre.ID{2}

// ready returns the letters that may be sent now, as a list and as text with their numbers and
// receivers.
func ready(o *Outbox, now mono.Time) (sent []*Chain, text string) {
	for c := o.Ready(now); c != nil; c = o.Ready(now) {
		sent = append(sent, c)
		text += fmt.Sprintf("%d to %d ", c.Letter.Seq, c.Peer[0])
	}
	return sent, strings.TrimSpace(text)
}

func wants(t *testing.T, o *Outbox, now mono.Time, want string) []*Chain {
	t.Helper()
	sent, got := ready(o, now)
	if got != want {
		t.Errorf("at %v: %q is sent, want %q", now, got, want)
	}
	return sent
}

func TestLettersWaitForTheirReceiver(t *testing.T) {
	o, now := New(zre.ID{9}, 1), mono.Time(0)
	o.First(now, "to ann", Letter{Seq: 1, To: ann, Service: "inbox"})
	o.First(now, "to bob", Letter{Seq: 2, To: bob, Service: "inbox"})
	wants(t, o, now, "")
	o.Joined(now, ann, "other")
	wants(t, o, now, "")
	o.Joined(now, ann, "inbox")
	sent := wants(t, o, now, "1 to 1")
	o.First(now, "to ann", Letter{Seq: 3, To: ann, Service: "inbox"}) // queued behind the letter in progress
	wants(t, o, now, "")
	o.Settled(sent[0])
	o.First(now, "to ann", Letter{Seq: 3, To: ann, Service: "inbox"})
	wants(t, o, now, "3 to 1")
}

func TestRetriesBackOff(t *testing.T) {
	o, now := New(zre.ID{9}, 1), mono.Time(0)
	o.Joined(now, ann, "inbox")
	o.First(now, "to ann", Letter{Seq: 1, To: ann, Service: "inbox"})
	var pauses []time.Duration
	for range 11 {
		sent := wants(t, o, now, "1 to 1")
		o.Again(now, sent[0])
		pauses = append(pauses, o.Next().Sub(now))
		now = o.Next()
	}
	if pauses[0] != time.Second || !slices.IsSorted(pauses) || pauses[10] != 5*time.Minute {
		t.Errorf("pauses: %v", pauses)
	}
	o.Again(now, wants(t, o, now, "1 to 1")[0])
	o.Left(ann, "")
	o.Joined(now, ann, "inbox") // the peer has reconnected, so the five-minute backoff does not apply
	wants(t, o, now, "1 to 1")
}

func TestRetryGoesToThePreviousReceiver(t *testing.T) {
	o, now := New(zre.ID{9}, 1), mono.Time(0)
	o.Joined(now, ann, "print")
	o.First(now, "print", Letter{Seq: 1, Service: "print"})
	sent := wants(t, o, now, "1 to 1")
	o.Joined(now, bob, "print")
	o.Again(now, sent[0])
	sent = wants(t, o, o.Next(), "1 to 1")
	o.Left(ann, "print")
	o.Again(now, sent[0])
	wants(t, o, o.Next(), "1 to 2")
}

func TestOneLargeLetterAtATime(t *testing.T) {
	const large = 64 << 10
	o, now := New(zre.ID{9}, 1), mono.Time(0)
	o.Joined(now, ann, "inbox")
	for seq := range int64(3) {
		o.First(now, fmt.Sprint(seq), Letter{Seq: seq + 1, To: ann, Service: "inbox", Size: large * int(seq)})
	}
	o.First(now, "3", Letter{Seq: 4, To: ann, Service: "inbox", Size: 2 * large})
	sent := wants(t, o, now, "1 to 1 2 to 1 3 to 1")
	o.Settled(sent[2])
	wants(t, o, o.Next(), "4 to 1")
}

func TestKeys(t *testing.T) {
	key := Key([16]byte{0x5b, 15: 0x2e}, 17)
	if lane, n, ok := ParseKey(key); lane != "5b00000000000000000000000000002e" || n != 17 || !ok {
		t.Errorf("%s: %q, %d, %v", key, lane, n, ok)
	}
	for _, bad := range []string{"", "17", key[:32], key[:33] + "0", key[:33] + "+7", strings.ToUpper(key), key + "0000000000000000"} {
		if _, _, ok := ParseKey(bad); ok {
			t.Errorf("%q is accepted as a key", bad)
		}
	}
}
