package tamper

import (
	"context"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) {
	long.Overlap()
	hosttest.Main(m)
}

func TestTampering(t *testing.T) {
	long.Only(t)
	for _, tt := range []struct {
		name   string
		secure bool
	}{{"plain", false}, {"secure", true}} {
		t.Run(tt.name, func(t *testing.T) {
			out, err := Run(t.Context(), Config{
				Nodes: 4, Duration: 3 * time.Second, Settle: time.Minute, Seed: 11, Secure: tt.secure, Violated: func(line string) { t.Error(line) },
			})
			if err != nil {
				t.Fatal(err)
			}
			changes := 0
			for _, c := range out.Changes {
				changes += c.Times
			}
			for _, count := range []struct {
				what       string
				got, least int
			}{
				{"sessions", out.Sessions, 12},
				{"changes", changes, 10},
				{"forgeries", out.Forged, 10},
				{"refusals", len(out.Refusals), 1},
				{"exits", len(out.Exits), 1},
				{"received messages", out.Received, 100},
			} {
				if count.got < count.least {
					t.Errorf("%s: got %d, want at least %d: %+v", count.what, count.got, count.least, out)
				}
			}
			if out.Met == 0 {
				t.Errorf("the nodes did not reconnect at the end: %+v", out)
			}
		})
	}
}

func TestTamperingThatIsInterrupted(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := Run(ctx, Config{Nodes: 2, Duration: time.Hour}); err == nil {
		t.Error("no error")
	}
}

func TestInvalidConfigIsRejected(t *testing.T) {
	for _, cfg := range []Config{{Nodes: 1, Duration: time.Second}, {Nodes: 2}, {Nodes: MaxNodes + 1, Duration: time.Second}} {
		if _, err := Run(t.Context(), cfg); err == nil {
			t.Errorf("%+v runs", cfg)
		}
	}
}

func TestStampsAuthenticateMessages(t *testing.T) {
	s := newStamper(1)
	alice, bob := zre.ID{1}, zre.ID{2}
	say := func() [][]byte { return s.message(rand.New(rand.NewPCG(1, 1)), alice, bob, 7) }
	if n, sent := s.verify(alice, bob, say()); n != 7 || !sent {
		t.Errorf("an unchanged message: %d, %v", n, sent)
	}
	for name, heard := range map[string]func() (uint64, bool){
		"of another":     func() (uint64, bool) { return s.verify(bob, bob, say()) },
		"for another":    func() (uint64, bool) { return s.verify(alice, alice, say()) },
		"shouted":        func() (uint64, bool) { return s.verify(alice, zre.ID{}, say()) },
		"a frame less":   func() (uint64, bool) { return s.verify(alice, bob, say()[:2]) },
		"a frame more":   func() (uint64, bool) { return s.verify(alice, bob, append(say(), nil)) },
		"of another run": func() (uint64, bool) { return newStamper(2).verify(alice, bob, say()) },
		"its number changed": func() (uint64, bool) {
			f := say()
			f[0][7]++
			return s.verify(alice, bob, f)
		},
		"a bit changed": func() (uint64, bool) {
			f := say()
			f[1][len(f[1])-1] ^= 1
			return s.verify(alice, bob, f)
		},
	} {
		if _, sent := heard(); sent {
			t.Errorf("%s: accepted", name)
		}
	}
}

func TestTracks(t *testing.T) {
	for _, tt := range []struct {
		name    string
		t       sequenceCheck
		number  uint64
		correct bool
	}{
		{"the first", sequenceCheck{}, 1, true},
		{"the first of a session, after some that were lost", sequenceCheck{last: 3}, 9, true},
		{"the next", sequenceCheck{last: 3, inSession: true}, 4, true},
		{"one is missing", sequenceCheck{last: 3, inSession: true}, 5, false},
		{"the same again", sequenceCheck{last: 3, inSession: true}, 3, false},
		{"an old one in a new session", sequenceCheck{last: 3}, 2, false},
	} {
		if wrong := tt.t.judge(tt.number); (wrong == "") != tt.correct {
			t.Errorf("%s: %q", tt.name, wrong)
		}
	}
}

func TestDialsOutsideTheTestAreDetected(t *testing.T) {
	own := map[string]bool{"tcp://127.0.0.1:4000": true}
	for text, bad := range map[string]bool{
		"":                                    false,
		"no endpoint":                         false,
		"x\x14tcp://127.0.0.1:4000x":          false,
		"x\x14tcp://127.0.0.1:4001x":          true,
		"x\x13tcp://127.0.0.1:4000x":          true, // port 400
		"x\x15tcp://127.0.0.1:40001":          true,
		"x\x14TCP://187.0.0.1:4000x":          true,
		"tcp://127.0.0.1:4000":                true, // no prefix marks where it begins
		"x\x14tcp://127.0.0.1:4000\x06tcp://": true,
	} {
		if got := dialsOutsideTest([]byte(text), own); got != bad {
			t.Errorf("%q: %v", text, got)
		}
	}
}

func TestLeaks(t *testing.T) {
	for _, tt := range []struct {
		more Usage
		leak bool
	}{
		{Usage{}, false}, {Usage{-1, -1, -1}, false}, {Usage{Heap: leakHeap}, false},
		{Usage{Goroutines: 1}, true}, {Usage{Files: 1}, true}, {Usage{Heap: leakHeap + 1}, true},
	} {
		if tt.more.leak() != tt.leak {
			t.Errorf("%+v", tt.more)
		}
	}
	before := usage()
	kept := make([]byte, 2*leakHeap)
	if u := usage(); u.Heap-before.Heap < leakHeap {
		t.Errorf("%+v, then %+v", before, u)
	}
	runtime.KeepAlive(kept)
}
