package merge

import (
	"fmt"
	"slices"
	"testing"
)

// collector is a merger and its output.
type collector struct {
	*Merger[string]
	got []string
}

func collect() *collector {
	c := &collector{}
	c.Merger = New(func(s string) { c.got = append(c.got, s) })
	return c
}

func (c *collector) want(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(c.got, want) {
		t.Errorf("got %q, want %q", c.got, want)
	}
	c.got = nil
}

func TestItemsWaitForSlowerSources(t *testing.T) {
	c := collect()
	a, b := c.Source(0), c.Source(0)
	a.Tell(5, "a5")
	a.Tell(9, "a9")
	c.want(t)
	b.Tell(3, "b3")
	c.want(t, "b3")
	b.Time(7)
	c.want(t, "a5")
	if n := c.Held(); n != 1 {
		t.Errorf("%d held, want 1", n)
	}
	b.Tell(9, "b9")
	c.want(t, "a9", "b9")
}

func TestEndedSourcesDoNotBlockOthers(t *testing.T) {
	c := collect()
	a, b := c.Source(0), c.Source(0)
	a.Tell(5, "a5")
	b.Tell(2, "b2")
	b.Tell(8, "b8")
	a.End()
	a.End()
	c.want(t, "b2", "a5", "b8")
	b.End()
	if n := len(c.sources); n != 0 {
		t.Errorf("%d sources are remembered after their end", n)
	}
}

func TestNewSourcesStartAtTheirWatermark(t *testing.T) {
	c := collect()
	a := c.Source(0)
	a.Tell(5, "a5")
	late := c.Source(6)
	late.Tell(4, "late4") // its watermark is 6
	a.Tell(6, "a6")
	a.Time(10)
	c.want(t, "a5", "a6", "late4") // at the same time, the older source goes first
	if at := late.UpTo(); at != 6 {
		t.Errorf("the late source is at %d", at)
	}
}

func TestManySourcesComeOutInOrder(t *testing.T) {
	var got []int64
	m := New(func(at int64) { got = append(got, at) })
	const sources, each = 20, 50
	var all []*Source[int64]
	for range sources {
		all = append(all, m.Source(0))
	}
	for i := range each {
		for j, s := range all {
			at := int64(i*100 + (j*37)%100)
			s.Tell(at, at)
		}
	}
	for _, s := range all {
		s.End()
	}
	if len(got) != sources*each || !slices.IsSorted(got) {
		t.Errorf("%d things, sorted: %v", len(got), slices.IsSorted(got))
	}
	if m.Held() != 0 {
		t.Error(fmt.Errorf("%d are held back", m.Held()))
	}
}

// Held returns the number of items that wait for slower sources.
func (m *Merger[T]) Held() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.held
}
