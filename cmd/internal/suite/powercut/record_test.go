//go:build long && linux

package powercut

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// voterDisks are the directories of the voters.
var voterDisks = []string{"ann", "bob", "cid"}

// startVoters returns the voters, and their lease on a new node in this process.
func (l *lab) startVoters() (voters []*hosttest.Process, orders *lease.Lease) {
	cfg := zyre.Config{Cluster: l.Name(), Discard: true}
	var ids []zyre.ID
	for _, dir := range voterDisks {
		p := hosttest.Start(l.T, l.command("zyre lease vote orders --json --file "+dir+"/orders"))
		p.AwaitReady()
		voters = append(voters, p)
		ids = append(ids, check.Must(zre.ParseID(p.ID)))
		cfg.Peers = append(cfg.Peers, p.Endpoint)
	}
	orders = check.Must(lease.Open(meshtest.Attach(l.T, zyretest.Start(l.T, cfg)), "orders", lease.Options{Voters: ids}))
	meshtest.Close(l.T, orders)
	return voters, orders
}

func (l *lab) hold(orders *lease.Lease) *lease.Term {
	l.Helper()
	term, err := orders.Hold(l.ctx)
	l.must(err)
	return term
}

// A ledger writes numbered entries to a ring of keys, so each number determines the whole record.
type ledger struct {
	slots, size int // how many keys there are, and the padding of an entry in bytes
	confirmed   int // the number of the last confirmed entry
}

func (g *ledger) entry(n int) (key, value string) {
	return fmt.Sprint("slot/", n%g.slots), fmt.Sprint(n, strings.Repeat(".", g.size))
}

func (g *ledger) add(ctx context.Context, term *lease.Term) error {
	var n int
	err := term.Update(ctx, func(tx *lease.Tx) error {
		n, _ = tx.Get[int]("last")
		n++
		tx.Set("last", n)
		tx.Set(g.entry(n))
		return nil
	})
	if err == nil {
		g.confirmed = n
	}
	return err
}

// verify checks that the record has every confirmed entry, and no part of a transaction.
func (g *ledger) verify(l *lab, term *lease.Term, when string) {
	l.Helper()
	var last int
	var got map[string]string
	l.must(term.Update(l.ctx, func(tx *lease.Tx) error {
		last, _ = tx.Get[int]("last")
		got = maps.Collect(tx.All[string]("slot/"))
		return nil
	}))
	want := map[string]string{}
	for n := range last {
		key, value := g.entry(n + 1)
		want[key] = value
	}
	if last < g.confirmed || !maps.Equal(got, want) {
		l.Fatalf("%s: entry %d was confirmed, and the record ends with %d; its keys match that: %v", when, g.confirmed, last, maps.Equal(got, want))
	}
}

// writeUntil adds entries, and calls interrupt as soon as each voter's file has changed in some way. It continues to
// write during that call.
func (g *ledger) writeUntil(l *lab, term *lease.Term, hasChanged func(before, now fs.FileInfo) bool, interrupt func()) {
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	pending := map[string]fs.FileInfo{}
	for _, dir := range voterDisks {
		path := l.path(dir + "/orders.record")
		pending[path] = check.Must(os.Stat(path))
	}
	for len(pending) > 0 {
		l.must(g.add(ctx, term))
		maps.DeleteFunc(pending, func(path string, before fs.FileInfo) bool { return hasChanged(before, check.Must(os.Stat(path))) })
	}
	go func() {
		defer cancel()
		interrupt()
	}()
	for g.add(ctx, term) == nil {
	}
	<-ctx.Done()
}

func TestARecordSurvivesAPowerCutOfAllVoters(t *testing.T) {
	l := newLab(t)
	var cards []*card
	for _, name := range voterDisks {
		cards = append(cards, l.card(name, onlyWhatIsFlushed))
	}
	g := &ledger{slots: 200, size: 2000}
	voters, orders := l.startVoters()
	term := l.hold(orders)
	g.verify(l, term, "at first")
	for _, cut := range []struct {
		after      string
		hasChanged func(before, now fs.FileInfo) bool
	}{
		{"a write in place", func(before, now fs.FileInfo) bool { return now.ModTime().After(before.ModTime()) }},
		{"growth", func(before, now fs.FileInfo) bool { return now.Size() > before.Size()+100<<10 }},
		{"a rewrite", func(before, now fs.FileInfo) bool { return !os.SameFile(before, now) }},
	} {
		g.writeUntil(l, term, cut.hasChanged, func() {
			for _, p := range voters {
				p.Cmd.Process.Kill() // cutPower waits for it.
			}
		})
		for i, c := range cards {
			c.cutPower(voters[i])
		}
		l.must(orders.Close(l.ctx)) // Otherwise, the holder would refill the voters from its memory.
		voters, orders = l.startVoters()
		term = l.hold(orders)
		g.verify(l, term, "after "+cut.after)
	}
}

func TestAVoterVotesWhenItsRecordHasFilledTheDisk(t *testing.T) {
	l := newLab(t)
	for _, dir := range voterDisks {
		l.must(os.Mkdir(l.path(dir), 0o700))
		l.must(unix.Mount("tmpfs", l.path(dir), "tmpfs", 0, "size=3m"))
		l.Cleanup(func() { l.must(unix.Unmount(l.path(dir), unix.MNT_DETACH)) })
		l.write(dir+"/photo", strings.Repeat("x", 2<<20))
	}
	g := &ledger{slots: 1000, size: 10_000}
	_, orders := l.startVoters()
	term := l.hold(orders)
	for range 3 { // Each term needs a saved promise, and each tries to use the rest of the disk.
		g.fill(l, term)
		l.must(term.Close(l.ctx))
		term = l.hold(orders)
		for _, dir := range voterDisks {
			check.Eventually(t, dir+" saves its promise", func() bool { return strings.Fields(l.read(dir + "/orders"))[1] == fmt.Sprint(term.Epoch()) })
		}
	}
	g.fill(l, term)
	for _, dir := range voterDisks {
		l.must(os.Remove(l.path(dir + "/photo")))
	}
	for range 20 {
		l.must(g.add(l.ctx, term))
	}
	l.must(term.Close(l.ctx))
	g.verify(l, l.hold(orders), "after space was freed")
}

// fill adds entries until Update reports that the disks of too many voters are full.
func (g *ledger) fill(l *lab, term *lease.Term) {
	for {
		ctx, cancel := context.WithTimeout(l.ctx, time.Second)
		err := g.add(ctx, term)
		cancel()
		if err == nil {
			continue
		}
		full := 0
		for _, dir := range voterDisks {
			full += strings.Count(err.Error(), "the disk of "+l.path(dir+"/orders.record")+" is too full: free at least")
		}
		if full > len(voterDisks)/2 {
			return
		}
		if !errors.Is(err, context.DeadlineExceeded) || l.ctx.Err() != nil { // A busy machine can miss the deadline.
			l.Fatal(err)
		}
	}
}
