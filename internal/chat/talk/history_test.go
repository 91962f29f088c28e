package talk

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startChat starts a chat on loopback that connects only to the given peers, and drops its events.
func startChat(t testing.TB, name string, opt Options, peers ...string) (c *Chat, stop func()) {
	t.Helper()
	c, err := Start(t.Context(), zyre.Config{Name: name, Interface: "lo", BeaconPort: -1, Peers: peers}, opt)
	check.NoError(t, err)
	go func() {
		for c.events.ready.wait(c.ctx) {
			c.Events().Take()
		}
	}()
	stop = func() {
		c.Close(context.Background())
	}
	t.Cleanup(stop)
	return c, stop
}

func TestPagesOfHistory(t *testing.T) {
	c, _ := startChat(t, "ann", Options{})
	c.mu.Lock()
	for i, order := range []int64{1, 2, 2, 2, 3, 4} {
		c.addEntry(c.history.NewEntry(record{Room: FirstRoom, Order: order, Text: fmt.Sprint(order), Time: int64(i)}, 0))
	}
	c.mu.Unlock()
	last := c.Host().Messages(FirstRoom, 2)
	before := c.Host().Before(FirstRoom, last[0].Order, 2)
	first := c.Host().Before(FirstRoom, before[0].Order, 2)
	if got := texts(slices.Concat(first, before, last)); !slices.Equal(got, []string{"1", "2", "2", "2", "3", "4"}) || len(before) != 3 {
		t.Errorf("got %q", got)
	}
	check.Equal(t, "found", texts(search(c.Host(), "2", 2)), []string{"2", "2"})
}

// The sample was written with version 1, and must never change.
func TestStateOfVersion1Opens(t *testing.T) {
	dir := t.TempDir()
	check.NoError(t, os.CopyFS(filepath.Join(dir, "open"), os.DirFS("testdata/v1")))
	c, _ := startChat(t, "", Options{Dir: dir, Now: func() time.Time { return time.Date(2000, 1, 2, 0, 0, 0, 0, time.UTC) }})
	if self := c.Host().Self(); self.Name != "Ann Lee" || self.Node.String() != "9016432CC10DFD91FB450ED0FBE9204E" {
		t.Errorf("this is %s %s", self, self.Node)
	}
	room := wantTexts(t, c.Host(), FirstRoom, "hello\nworld", "plain", "", "from a guest")
	if room[2].File.Name != "plan.txt" || !room[1].Plain || room[3].From.String() != "Mia (guest of Ann Lee)" || c.Host().Unread(FirstRoom) != 1 {
		t.Errorf("the room has %+v", room)
	}
	wantTexts(t, c.Host(), Whispers, "arrived", "waits")
	wantStates(t, c.Host(), "", Waiting)
	if people := c.Host().People(); len(people) != 2 || people[0].Name != "bob" || people[1].Name != "Mia" {
		t.Errorf("it knows %+v", people)
	}
}

// BenchmarkLatecomer measures the time from the start of a chat until it has the last of PerPerson
// messages, and until it has all of them.
func BenchmarkLatecomer(b *testing.B) {
	ann, _ := startChat(b, "ann", Options{Dir: b.TempDir()})
	for i := range PerPerson {
		ann.Host().Say(b.Context(), FirstRoom, fmt.Sprintf("this is message %d, which is as long as most are", i))
	}
	var end, all time.Duration
	for b.Loop() {
		began := time.Now()
		bob, stop := startChat(b, "bob", Options{Dir: b.TempDir()}, ann.Node().Endpoints()[0])
		zyretest.Wait(b, func() bool { return bob.Host().Unread(FirstRoom) > 0 }, "no history")
		end += time.Since(began)
		zyretest.Wait(b, func() bool { return bob.Host().Unread(FirstRoom) == PerPerson }, "not all of it")
		all += time.Since(began)
		stop()
	}
	b.ReportMetric(float64(end.Milliseconds())/float64(b.N), "ms-to-the-end")
	b.ReportMetric(float64(all.Milliseconds())/float64(b.N), "ms-to-all")
}
