package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// addHost adds a host that runs f with the Mesh of a node, and then waits until it is stopped.
func addHost(lan *zyretest.LAN, name string, id zyre.ID, f func(m *service.Mesh, dir string) error) *zyretest.Host {
	return lan.Host(name, func(ctx context.Context, dir string) error {
		node, err := zyre.Start(ctx, zyre.Config{ID: id, Discard: true})
		if err != nil {
			return err
		}
		defer node.Shutdown(ctx)
		m, err := service.Of(node)
		if err == nil {
			err = f(m, dir)
		}
		if err == nil {
			<-ctx.Done()
		}
		return err
	})
}

// addServers adds three voters and two dispatchers.
func addServers(lan *zyretest.LAN) (hosts []*zyretest.Host) {
	var voters []string
	for i := range byte(3) {
		id := zyre.ID{i + 1}
		voters = append(voters, id.String())
		hosts = append(hosts, addHost(lan, fmt.Sprint("voter", i), id, func(m *service.Mesh, dir string) error {
			_, err := lease.Vote(m, "orders", filepath.Join(dir, "orders.lease"))
			return err
		}))
	}
	for _, name := range []string{"ann", "bob"} {
		hosts = append(hosts, lan.Host(name, func(ctx context.Context, _ string) error { return run(ctx, voters) }))
	}
	return hosts
}

type client struct {
	t    *testing.T
	mesh *service.Mesh
}

func addClient(t *testing.T, lan *zyretest.LAN) client {
	meshes := make(chan *service.Mesh, 1)
	addHost(lan, "client", zyre.ID{}, func(m *service.Mesh, _ string) error {
		meshes <- m
		return nil
	})
	return client{t, <-meshes}
}

// call repeats a request until it succeeds.
func (c client) call(name string, r request) (result order) {
	var err error
	for range 100 {
		ctx, cancel := context.WithTimeout(c.t.Context(), 5*time.Second)
		result, err = service.Do[order](ctx, c.mesh, name, r)
		cancel()
		if err == nil {
			return result
		}
		time.Sleep(time.Second)
	}
	c.t.Errorf("%s of %v: %v", name, r, err)
	return result
}

// callTwice also repeats a request that has succeeded, as a caller does whose response was lost.
func (c client) callTwice(name string, r request) order {
	first := c.call(name, r)
	time.Sleep(3 * time.Second)
	if again := c.call(name, r); again != first {
		c.t.Errorf("%s of %v returned %v, and then %v", name, r, first, again)
	}
	return first
}

// work adds an order, and takes one, which may be that of another robot.
func (c client) work(id string) (added, taken order) {
	added = c.callTwice("orders.add", request{ID: "add-" + id, Item: "item-" + id})
	return added, c.callTwice("orders.take", request{ID: "take-" + id})
}

func TestEveryOrderIsAssignedOnce(t *testing.T) {
	for seed := range long.Pick[uint64](1, 3) {
		zyretest.Simulate(t, seed+1, func(t *testing.T, lan *zyretest.LAN) {
			servers := addServers(lan)
			c := addClient(t, lan)
			var mu sync.Mutex
			added, taken := map[order]int{}, map[order]int{}
			var robots sync.WaitGroup
			faults, endFaults := context.WithCancel(t.Context())
			for robot := range 3 {
				robots.Go(func() {
					for i := 0; faults.Err() == nil; i++ {
						in, out := c.work(fmt.Sprint(robot, "-", i))
						mu.Lock()
						added[in]++
						taken[out]++
						mu.Unlock()
					}
				})
			}
			for _, dispatcher := range servers[3:] { // One of them is the holder.
				synctest.Sleep(10 * time.Second)
				dispatcher.Kill()
				synctest.Sleep(10 * time.Second)
				dispatcher.Start()
			}
			for _, dispatcher := range servers[3:] {
				synctest.Sleep(10 * time.Second)
				lan.Partition(dispatcher, servers[0])
				synctest.Sleep(10 * time.Second)
				lan.Heal()
			}
			if long.Wanted() {
				lan.Chaos(5*time.Minute, zyretest.AllFaults, servers...)
			}
			endFaults()
			robots.Wait()

			for o, count := range added {
				if count != 1 || taken[o] != 1 || o.Number < 1 || o.Number > len(added) {
					t.Errorf("of %d orders, %v was added %d times, and taken %d times", len(added), o, count, taken[o])
				}
			}
			if left := c.call("orders.take", request{ID: "last"}); left != (order{}) || len(added) < 20 {
				t.Errorf("after %d orders, %v is left", len(added), left)
			}
		})
	}
}

// The longest texts, which JSON expands the most, fill the queue. Without eviction, their results would not fit.
func TestTheRecordNeverFillsUp(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addServers(lan)
		c := addClient(t, lan)
		item := strings.Repeat("<", maxText)
		const callers = 50
		for round, name := range []string{"orders.add", "orders.take", "orders.add"} {
			var calls sync.WaitGroup
			for caller := range callers {
				calls.Go(func() {
					for i := 0; i < maxWaiting/callers && !t.Failed(); i++ {
						id := (fmt.Sprint(round, caller, i) + item)[:maxText]
						if got := c.call(name, request{id, item}); got.Item != item {
							t.Errorf("%s returned %v", name, got)
						}
					}
				})
			}
			calls.Wait()
		}
		if got := c.call("orders.add", request{"one too many", item}); got != (order{}) {
			t.Errorf("a full queue has accepted %v", got)
		}
		for _, r := range []request{{}, {ID: item + "x"}, {ID: "x", Item: item + "x"}} {
			_, err := service.Do[order](t.Context(), c.mesh, "orders.add", r)
			if failure, hasFailed := errors.AsType[*service.Failure](err); !hasFailed || failure.Code != 400 {
				t.Errorf("%v: got %v, want code 400", r, err)
			}
		}
	})
}
