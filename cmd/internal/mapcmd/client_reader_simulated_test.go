package mapcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// member opens the map "m" on a host, until the test ends.
func member(t *testing.T, h *meshtest.Host) *shared.Map {
	m := check.Must(shared.Open(t.Context(), h.Mesh, "m", shared.Options{}))
	t.Cleanup(func() { m.Close(context.Background()) })
	return m
}

// memberWithoutRead has a host offer the map "m", but not its endpoint read.
func memberWithoutRead(h *meshtest.Host) {
	check.Must(h.Mesh.Serve("map/m.sync", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
}

func readerOn(h *meshtest.Host) *Client {
	return &Client{Mesh: h.Mesh, Name: "m", Notes: io.Discard}
}

func TestReadersSeeAllBoundEntriesWithAnyClock(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var m *shared.Map
		for i := range 4 {
			m = member(t, meshtest.AddHost(lan, fmt.Sprint("device", i)))
			m.Set(t.Context(), fmt.Sprint("d", i), []byte("21.5"), shared.Bound(), shared.TTL(time.Hour))
		}
		var wait sync.WaitGroup
		for i, clock := range []time.Time{time.Now(), time.Unix(0, 0), time.Now().Add(2 * time.Hour)} {
			h := meshtest.AddHost(lan, fmt.Sprint("reader", i))
			h.SetClock(clock)
			wait.Go(func() {
				if s, err := readerOn(h).first(t.Context()); err != nil || len(s.entries) != 4 {
					t.Errorf("reader %d has %d entries, %v", i, len(s.entries), err)
				}
			})
		}
		wait.Wait()
		if m.Members() != 3 {
			t.Errorf("the map has %d other members", m.Members())
		}
	})
}

func TestAMemberWithoutReadIsRefusedImmediatelyUnlessAnotherResponds(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		memberWithoutRead(meshtest.AddHost(lan, "ann"))
		h := meshtest.AddHost(lan, "reader")
		began := time.Now()
		_, readErr := readerOn(h).List(t.Context())
		writeErr := readerOn(h).Write(t.Context(), []byte("ZKV1 SET color\n\nred"))
		if took := time.Since(began); !errors.Is(readErr, errNoRead) || !errors.Is(writeErr, errNoRead) || took > explainTime {
			t.Errorf("after %v: the read returned %v, and the write %v", took, readErr, writeErr)
		}
		member(t, meshtest.AddHost(lan, "bob")).Set(t.Context(), "color", []byte("blue"))
		if entries, err := readerOn(h).List(t.Context()); err != nil || string(entries["color"].Value) != "blue" {
			t.Errorf("got %v, %v", entries, err)
		}
	})
}

func TestReaderNeverReturnsAPartialMap(t *testing.T) {
	long.ParallelIfQuick(t)
	for _, members := range []int{1, 2} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			h := meshtest.AddHost(lan, "reader")
			var hosts []*meshtest.Host
			for i := range members {
				hosts = append(hosts, meshtest.AddHost(lan, fmt.Sprint("member", i)))
				m := member(t, hosts[i])
				for n := range 1000 {
					m.Set(t.Context(), fmt.Sprint(n), make([]byte, 1000))
				}
				lan.SetLink(hosts[i].Host, h.Host, zyretest.Link{Rate: 125_000})
			}
			r := readerOn(h)
			asked := r.members()[0].ID
			var wait sync.WaitGroup
			wait.Go(func() {
				s, err := r.first(t.Context())
				if len(s.entries) != 1000*(members-1) || (err == nil) != (members == 2) {
					t.Errorf("%d members: got %d entries, %v", members, len(s.entries), err)
				}
			})
			time.Sleep(3 * time.Second)
			for _, dying := range hosts {
				if dying.ID() == asked {
					dying.Kill()
				}
			}
			wait.Wait()
		})
	}
}

func TestPeersWithoutAMapDoNotBlockCommands(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		r := readerOn(meshtest.AddHost(lan, "reader"))
		meshtest.AddHost(lan, "listener").Mesh.Node().Join("@map/m")
		if _, err := r.first(t.Context()); !errors.Is(err, errNoMember) {
			t.Errorf("with a listener: %v", err)
		}
		frozen := meshtest.AddHost(lan, "frozen")
		member(t, frozen)
		far := meshtest.AddHost(lan, "far")
		lan.SetLink(far.Host, frozen.Host, zyretest.Link{Delay: time.Millisecond})
		m := member(t, far)
		lan.Partition(frozen.Host)
		began := time.Now()
		err := r.Write(t.Context(), []byte("ZKV1 SET color\n\nblue"))
		if e, _ := m.Get("color"); err != nil || e.By != r.Mesh.Node().ID() || time.Since(began) > 15*time.Second {
			t.Errorf("after %v: %v, %v", time.Since(began), e, err)
		}
		lan.Heal()
	})
}

func TestAFollowerOutlivesMembers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var emitted []string
		f := &follower{Client: *readerOn(meshtest.AddHost(lan, "watcher")), emit: func(rec Record) error {
			emitted = append(emitted, rec.Key+"="+string(rec.Value))
			return nil
		}}
		ctx, cancel := context.WithCancel(t.Context())
		var wait sync.WaitGroup
		wait.Go(func() { f.run(ctx) })
		time.Sleep(10 * time.Second)
		ann := member(t, meshtest.AddHost(lan, "ann"))
		steps := []func(){
			func() { ann.Set(ctx, "color", []byte("blue")) },
			func() { ann.Set(ctx, "ann", []byte("here"), shared.Bound()) },
			func() {
				bob := member(t, meshtest.AddHost(lan, "bob"))
				ann.Close(ctx)
				ann = bob
			},
			func() { ann.Set(ctx, "bob", []byte("here"), shared.Bound()) },
			func() { ann.Close(ctx) },
			func() { memberWithoutRead(meshtest.AddHost(lan, "cat")) },
			func() { member(t, meshtest.AddHost(lan, "dan")).Set(ctx, "color", []byte("red")) },
			cancel,
		}
		for _, step := range steps {
			step()
			time.Sleep(2 * time.Second)
		}
		wait.Wait()
		if got, want := strings.Join(emitted, " "), "= color=blue ann=here ann= bob=here bob= color=red"; got != want {
			t.Errorf("told %q, want %q", got, want)
		}
	})
}

func TestReadersAmongLeavesAskTheGateway(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gateway := meshtest.AddHost(lan, "gateway")
		member(t, gateway).Set(t.Context(), "shared", []byte("1"))
		for _, name := range []string{"ann", "bob"} {
			leaf := meshtest.AddHostWith(lan, name, zyre.Config{Leaf: true})
			member(t, leaf).Set(t.Context(), name, []byte("1"), shared.Bound())
		}
		for isLeaf, want := range map[bool]int{false: 3, true: 1} {
			h := meshtest.AddHostWith(lan, fmt.Sprint("reader", want), zyre.Config{Leaf: isLeaf})
			lan.SetLink(gateway.Host, h.Host, zyretest.Link{Delay: 10 * time.Millisecond})
			if entries, err := readerOn(h).List(t.Context()); err != nil || len(entries) != want {
				t.Errorf("%v has %d entries, %v", h, len(entries), err)
			}
		}
	})
}

func TestAWriteWaitsForASlowReplicaButNotForAStuckOne(t *testing.T) {
	for delay, want := range map[time.Duration]error{longTimeout - time.Second: nil, time.Hour: context.DeadlineExceeded} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			h := meshtest.AddHost(lan, "replica")
			check.Must(h.Mesh.Serve("map/m.read", func(context.Context, *service.Request) ([]byte, error) {
				return []byte("ZKV1 READY m\n\n"), nil
			}))
			check.Must(h.Mesh.Serve("map/m.write", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				return nil, clock.Sleep(ctx, delay)
			}))
			if err := h.Mesh.Node().Join("@map/m"); err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			err := readerOn(meshtest.AddHost(lan, "writer")).Write(t.Context(), []byte("ZKV1 SET k\n\nnew"))
			if took := time.Since(began); !errors.Is(err, want) || took > longTimeout+5*time.Second {
				t.Errorf("with a delay of %v: got %v after %v, want %v", delay, err, took, want)
			}
		})
	}
}
