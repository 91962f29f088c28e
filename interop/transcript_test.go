//go:build interop

package interop

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// transcript holds the events of a node or program, in order, until a test takes them.
type transcript[E any] struct {
	mu      sync.Mutex
	entries []entry[E]
	more    chan struct{} // closed and replaced after each addition
	ended   error         // why there will be no more entries
}

type entry[E any] struct {
	said E
	at   time.Time
}

func newTranscript[E any]() *transcript[E] {
	return &transcript[E]{more: make(chan struct{})}
}

func (t *transcript[E]) add(said E) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.entries = append(t.entries, entry[E]{said, time.Now()})
	t.wake()
}

// end records why there will be no more entries.
func (t *transcript[E]) end(cause error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended = cause
	t.wake()
}

func (t *transcript[E]) wake() {
	close(t.more)
	t.more = make(chan struct{})
}

// take waits for the first entry that matches, and removes it.
func (t *transcript[E]) take(ctx context.Context, match func(*E) bool) (E, time.Time, error) {
	for {
		t.mu.Lock()
		i := slices.IndexFunc(t.entries, func(e entry[E]) bool { return match(&e.said) })
		if i >= 0 {
			found := t.entries[i]
			t.entries = slices.Delete(t.entries, i, i+1)
			t.mu.Unlock()
			return found.said, found.at, nil
		}
		more, ended := t.more, t.ended
		t.mu.Unlock()
		if ended != nil {
			return *new(E), time.Time{}, ended
		}
		select {
		case <-more:
		case <-ctx.Done():
			return *new(E), time.Time{}, ctx.Err()
		}
	}
}

// count returns the number of matching entries that no test has taken.
func (t *transcript[E]) count(match func(*E) bool) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := 0
	for i := range t.entries {
		if match(&t.entries[i].said) {
			n++
		}
	}
	return n
}

// String lists the last entries that no test has taken, for failure messages.
func (t *transcript[E]) String() string {
	const shown = 12
	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	fmt.Fprintf(&b, "%d entries not asked for", len(t.entries))
	for _, e := range t.entries[max(0, len(t.entries)-shown):] {
		fmt.Fprintf(&b, "\n\t%s %.300s", e.at.Format("05.000"), fmt.Sprintf("%+v", e.said))
	}
	return b.String()
}

// stepTimeout limits steps that usually take much less, because a shared machine may suspend a
// program for seconds. longStepTimeout limits tens of thousands of messages, and tests with many
// steps.
const (
	stepTimeout     = 60 * time.Second
	longStepTimeout = 4 * time.Minute
)

// bestOfThree repeats a measurement up to three times and fails if none was within limit. A busy
// machine may disturb one attempt, but a real bug affects all three.
func bestOfThree(t *testing.T, limit time.Duration, measure func() time.Duration) {
	t.Helper()
	for try := 1; ; try++ {
		took := measure()
		t.Logf("took %v", took.Round(100*time.Microsecond))
		if took <= limit {
			return
		}
		if try == 3 {
			t.Errorf("took %v: want %v at most, once in three times", took, limit)
			return
		}
	}
}

// within returns a context that limits a test or a part of it.
func within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}
