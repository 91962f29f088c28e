package mapcmd

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const usualRules = "sensor write m/{name}/*\ngw keep m\n"

// ruledLAN has the members gw, s1, s2, s3 and viewer.
type ruledLAN struct {
	*zyretest.LAN
	*meshtest.Roster
}

func simulateRules(t *testing.T, test func(t *testing.T, lan ruledLAN)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		test(t, ruledLAN{lan, meshtest.NewRoster(t, usualRules, "gw", "s1 sensor", "s2 sensor", "s3 sensor", "viewer")})
	})
}

func (lan ruledLAN) host(name string) *meshtest.Host {
	return meshtest.AddHostWith(lan.LAN, name, lan.Config(name))
}

// forger opens the map with the key of s3, and writes s1/temp.
func (lan ruledLAN) forger(t *testing.T) {
	m := member(t, meshtest.AddHostWith(lan.LAN, "s3", lan.Unchecked("s3")))
	m.Set(t.Context(), "s1/temp", []byte("99"))
}

func keyReader(h *meshtest.Host, key string) *Client {
	r := readerOn(h)
	r.Prefix = key
	r.Exact = true
	return r
}

func wantNeedsKeeper(t *testing.T, err error) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), `needs a member with "keep"`) {
		t.Errorf("got %v", err)
	}
}

func TestAWriteGoesToAMemberThatMayReplicateIt(t *testing.T) {
	long.ParallelIfQuick(t)
	simulateRules(t, func(t *testing.T, lan ruledLAN) {
		viewer := member(t, lan.host("viewer"))
		member(t, lan.host("s2"))
		h := lan.host("s1")
		write := func(key string) error { return keyReader(h, key).Write(t.Context(), []byte("ZKV1 SET "+key+"\n\n21")) }
		wantNeedsKeeper(t, write("s1/temp"))
		member(t, lan.host("gw"))
		if err := write("s2/temp"); !errors.Is(err, roster.ErrDenied) {
			t.Errorf("the key of another member: %v", err)
		}
		err := write("s1/temp")
		time.Sleep(time.Second)
		if e, _ := viewer.Get("s1/temp"); err != nil || string(e.Value) != "21" {
			t.Errorf("got %q, %v", e.Value, err)
		}
	})
}

func TestAReaderTrustsOnlyMembersThatMayProvideAKey(t *testing.T) {
	long.ParallelIfQuick(t)
	simulateRules(t, func(t *testing.T, lan ruledLAN) {
		lan.forger(t)
		member(t, lan.host("s2")).Set(t.Context(), "s2/temp", []byte("22"))
		h := lan.host("viewer")
		_, err := keyReader(h, "s1/temp").Get(t.Context())
		wantNeedsKeeper(t, err)

		member(t, lan.host("s1")).Set(t.Context(), "s1/hum", []byte("50"), shared.Bound())
		if rec, err := keyReader(h, "s1/hum").Get(t.Context()); err != nil || string(rec.Value) != "50" {
			t.Errorf("from the writer: %q, %v", rec.Value, err)
		}
		wantKeys := func(writers int) {
			t.Helper()
			s, err := readerOn(h).first(t.Context())
			keys := slices.Sorted(maps.Keys(s.entries))
			if err != nil || !slices.Equal(keys, []string{"s1/hum", "s2/temp"}) || len(s.writers) != writers {
				t.Errorf("got %q from %d writers, %v", keys, len(s.writers), err)
			}
		}
		wantKeys(3)
		member(t, lan.host("gw"))
		wantKeys(0)
	})
}

func TestAFollowerUsesWritersUntilAKeeperJoins(t *testing.T) {
	long.ParallelIfQuick(t)
	simulateRules(t, func(t *testing.T, lan ruledLAN) {
		var emitted []string
		f := &follower{Client: *readerOn(lan.host("viewer")), emit: func(rec Record) error {
			emitted = append(emitted, rec.Key+"="+string(rec.Value))
			return nil
		}}
		ctx, cancel := context.WithCancel(t.Context())
		s1 := member(t, lan.host("s1"))
		var wait sync.WaitGroup
		wait.Go(func() { f.run(ctx) })
		var s2, gw *shared.Map
		steps := []func(){
			func() { s1.Set(ctx, "s1/temp", []byte("21")) },
			func() { lan.forger(t) },
			func() { s2 = member(t, lan.host("s2")) },
			func() { s2.Set(ctx, "s2/here", []byte("yes"), shared.Bound()) },
			func() { s2.Set(ctx, "s2/temp", []byte("22")) },
			func() { s2.Close(ctx) },
			func() { s1.Delete(ctx, "s1/temp") },
			func() { gw = member(t, lan.host("gw")) },
			func() { gw.Set(ctx, "color", []byte("blue")) },
			func() { lan.SetRules("sensor write m/{name}/*\n") },
			func() { s1.Set(ctx, "s1/temp", []byte("23")) },
			cancel,
		}
		for _, step := range steps {
			step()
			time.Sleep(3 * time.Second)
		}
		wait.Wait()
		want := "s1/temp=21 = s2/here=yes s2/temp=22 s2/here= s1/temp= s2/temp= color=blue s1/temp=23"
		if got := strings.Join(emitted, " "); got != want {
			t.Errorf("told %q, want %q", got, want)
		}
	})
}

func TestKeepWarnsWithoutPermission(t *testing.T) {
	simulateRules(t, func(t *testing.T, lan ruledLAN) {
		var notes strings.Builder
		stop := WarnUnlessKeeper(lan.host("s1").Mesh.Node(), "m", &notes)
		time.Sleep(10 * time.Second)
		lan.SetRules("s1 keep m\n")
		time.Sleep(3 * time.Second)
		stop()
		if want := keeperNote("s1", "m", false) + "\n" + keeperNote("s1", "m", true) + "\n"; notes.String() != want {
			t.Errorf("got %q", &notes)
		}
	})
}

func TestAFollowerReturnsFromALeafToTheGateway(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gateway := meshtest.AddHost(lan, "gateway")
		member(t, gateway)
		var leaves []*shared.Map
		for _, name := range []string{"ann", "bob"} {
			leaves = append(leaves, member(t, meshtest.AddHostWith(lan, name, zyre.Config{Leaf: true})))
		}
		var mu sync.Mutex
		seen := map[string]bool{}
		ctx, cancel := context.WithCancel(t.Context())
		reader := readerOn(meshtest.AddHost(lan, "reader"))
		var wait sync.WaitGroup
		defer wait.Wait()
		defer cancel()
		wait.Go(func() {
			reader.Follow(ctx, func(rec Record) error {
				mu.Lock()
				defer mu.Unlock()
				if !rec.Ready {
					seen[rec.Key] = !rec.Deleted
				}
				return nil
			})
		})
		// Each leaf has only its own bound entry, so their number shows which member is followed.
		leaves[0].Set(ctx, "ann", []byte("here"), shared.Bound())
		leaves[1].Set(ctx, "bob", []byte("here"), shared.Bound())
		wantBoth := func(when string, want bool) {
			t.Helper()
			time.Sleep(15 * time.Second)
			mu.Lock()
			defer mu.Unlock()
			hasBoth := seen["ann"] && seen["bob"]
			hasAny := seen["ann"] || seen["bob"]
			if hasBoth != want || !hasAny {
				t.Errorf("%s, the follower has %v", when, seen)
			}
		}
		wantBoth("at first", true)
		lan.Partition(gateway.Host)
		wantBoth("while the gateway is silent", false)
		lan.Heal()
		wantBoth("after the partition", true)
		gateway.Stop()
		wantBoth("without the gateway", false)
		gateway.Start()
		member(t, gateway)
		wantBoth("after the restart", true)
	})
}
