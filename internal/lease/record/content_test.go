package record

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

func TestContentMatchesAMap(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var c Content
		want := map[string]string{}
		for range 300 {
			var lines []byte
			for range 1 + rng.IntN(1+rng.IntN(30)) {
				key, value := fmt.Sprint(rng.IntN(400)), strings.Repeat("x", rng.IntN(3))
				lines = AppendLine(lines, key, value)
				if want[key] = value; value == "" {
					delete(want, key)
				}
			}
			c.Apply(lines)
			prefix := fmt.Sprint(rng.IntN(40))[rng.IntN(2):]
			got := slices.DeleteFunc(slices.Collect(c.Keys(prefix, []string{"1", "399"})), func(key string) bool { return c.Get(key) == "" })
			keys := slices.DeleteFunc(slices.Sorted(maps.Keys(want)), func(key string) bool { return !strings.HasPrefix(key, prefix) })
			if !slices.Equal(got, keys) {
				t.Fatalf("seed %d: the keys with the prefix %q are %q, want %q", seed, prefix, got, keys)
			}
		}
		var again Content
		if again.Apply(c.Lines()); !maps.Equal(again.values, want) || c.Size() != len(c.Lines()) {
			t.Fatalf("seed %d: got %v of size %d, want %v", seed, again.values, c.Size(), want)
		}
	}
}

func TestTheIndexOfKeysStaysSmall(t *testing.T) {
	var c Content
	for i := range 10_000 {
		c.Apply(AppendLine(AppendLine(nil, fmt.Sprint(i), "1"), fmt.Sprint(i-1), ""))
		if n := len(slices.Collect(c.Keys("", nil))); n > 100 {
			t.Fatalf("one key is left, but the index has %d", n)
		}
	}
}

func TestMalformedChangesAreRefused(t *testing.T) {
	for _, text := range []string{"", "1 2 3 4 1 6\n", "1 2 3 4 1 6 7", "1 2 3 4 2 6 7\n", "1 2 3 -4 1 6 7\n", "1 2 3 4 1 6 7\n" + strings.Repeat("x", MaxSize+1)} {
		if _, err := Parse([]byte(text)); err == nil {
			t.Errorf("%.30q was accepted", text)
		}
	}
	if c, err := Parse([]byte("1 2 3 4 1 6 7 later\n" + strings.Repeat("x", MaxSize))); err != nil || c.To != (Version{1, 6}) || len(c.Lines) != MaxSize {
		t.Errorf("got %v with %d bytes, and %v", c.To, len(c.Lines), err)
	}
}

func TestACopyRefusesWhatDoesNotFollowIt(t *testing.T) {
	fence, version, next := Ballot{2, 1}, Version{2, 8}, Version{2, 12}
	for name, request := range map[string]Change{
		"another nonce":            {Ballot: Ballot{2, 2}, From: version, To: next},
		"a term that has not open": {Ballot: Ballot{3, 1}, To: Version{3, 0}},
		"a gap":                    {Ballot: fence, From: Version{2, 10}, To: next},
		"a late whole copy":        {Ballot: fence, To: Version{2, 4}},
	} {
		if c := (Copy{Fence: fence, Version: version}); c.Decide(Put, request) != nil {
			t.Errorf("%s: it was accepted", name)
		}
	}
	c := Copy{Fence: fence, Version: Version{1, 0}}
	if c.Decide(Put, Change{Ballot: fence, To: Version{1, 4}}) != nil {
		t.Error("a version of another term was accepted")
	}
	c.Content.Apply(AppendLine(nil, "k", strings.Repeat("x", MaxSize)))
	if c.Decide(Put, Change{Ballot: fence, From: c.Version, To: next}) != nil {
		t.Error("an oversized copy can grow further")
	}
	if response := c.Response(Read, Change{Ballot: Ballot{1, 1}}); len(response.Lines) > 0 {
		t.Error("an earlier term can read")
	}
}

func TestTheJournalIsLimitedByTheContent(t *testing.T) {
	h := NewHolder(Ballot{1, 1}, zre.ID{}, []zre.ID{{1}})
	for i := range 1000 {
		h.Commit(0, AppendLine(nil, fmt.Sprint(i%10), fmt.Sprint(i)))
		if len(h.journal) > 2*h.Size() {
			t.Fatalf("the journal has %d bytes, and the content %d", len(h.journal), h.Size())
		}
	}
}

func TestALargeChangeIsRepeatedSlowly(t *testing.T) {
	id, now, sent := zre.ID{1}, mono.Time(0), 0
	h, c := NewHolder(Ballot{1, 1}, id, []zre.ID{id}), new(Copy)
	for fx := h.Tick(now); now < mono.Time(10*time.Minute); {
		switch {
		case h.IsConfirmed(0) && h.Size() == 0:
			_, fx = h.Commit(now, AppendLine(nil, "a", strings.Repeat("x", 2<<20)))
		case len(fx.Asks) == 0:
			now = h.Next()
			fx = h.Tick(now)
		case len(fx.Asks[0].Change.Lines) > 0:
			sent += len(fx.Asks[0].Change.Lines)
			fx = h.Failed(now, id, "full")
		default:
			fx = h.Answered(now, id, serve(c, fx.Asks[0]))
		}
	}
	if rate := sent / 600; rate > retryRate || rate < retryRate/2 {
		t.Errorf("%d bytes per second", rate)
	}
}
