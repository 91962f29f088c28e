package lease_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed of TestTheRecordIsLinearizable")
	seedCount = flag.Uint64("seeds", 0, "how many seeds it simulates; if 0, a few")
)

// Odd seeds have three voters, and even ones five. In every third, terms do not expire, and no disk is lost.
func TestTheRecordIsLinearizable(t *testing.T) {
	count := *seedCount
	if count == 0 {
		count = long.Pick[uint64](1, 12)
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				w := &counterWorld{t: t, lan: lan, rng: rand.New(rand.NewPCG(seed, 0)), isEndless: seed%3 == 0}
				w.play(5 - 2*int(seed%2))
			})
		})
	}
}

// A counterWorld has servers that replace one number in the record with new ones. All but the last are voters.
type counterWorld struct {
	t         *testing.T
	lan       *zyretest.LAN
	rng       *rand.Rand
	isEndless bool
	voters    []zyre.ID
	servers   []*counterServer
	holder    atomic.Pointer[counterServer]
	clock     atomic.Int64 // orders the calls and returns, and provides the numbers

	mu        sync.Mutex
	confirmed []porcupine.Operation
	inDoubt   map[int64]porcupine.Operation // by the number that it writes
	lastWrite time.Time
}

type counterServer struct {
	*zyretest.Host
	isFull, hasNewDisk atomic.Bool
}

type replacement struct{ old, next int64 }

func (w *counterWorld) play(voters int) {
	w.inDoubt = map[int64]porcupine.Operation{}
	for i := range voters {
		w.voters = append(w.voters, zyre.ID{byte(i + 1)})
	}
	for i := range voters + 1 {
		s := new(counterServer)
		s.Host = w.lan.Host(fmt.Sprint("server", i), func(ctx context.Context, dir string) error { return w.serve(ctx, s, i, dir) })
		w.servers = append(w.servers, s)
	}
	time.Sleep(15 * time.Second)
	for range 6 {
		for range 1 + w.rng.IntN(3) {
			w.disturb()
			time.Sleep(time.Duration(w.rng.IntN(9000)) * time.Millisecond)
		}
		w.lan.Heal()
		for _, s := range w.servers {
			s.isFull.Store(false)
			s.Start()
		}
		time.Sleep(time.Duration(w.rng.IntN(12_000)) * time.Millisecond)
	}
	time.Sleep(40 * time.Second)
	w.check()
}

func (w *counterWorld) disturb() {
	holder, voter := w.holder.Load(), w.servers[w.rng.IntN(len(w.voters))]
	victim := [...]*counterServer{holder, voter}[w.rng.IntN(2)]
	switch w.rng.IntN(8) {
	case 0:
		w.lan.Partition(victim.Host)
	case 1:
		w.lan.Partition(holder.Host, voter.Host)
	case 2: // Writes arrive after their term.
		for _, s := range w.servers {
			if s != holder && w.rng.IntN(4) > 0 {
				w.lan.SetLink(holder.Host, s.Host, zyretest.Link{Delay: time.Duration(3+w.rng.IntN(6)) * time.Second})
			}
		}
	case 3:
		victim.Kill()
	case 4:
		victim.PowerOff()
	case 5:
		voter.isFull.Store(true)
		w.servers[w.rng.IntN(len(w.voters))].isFull.Store(true)
	case 6: // Always the same minority loses its disks.
		lost := w.servers[w.rng.IntN(len(w.voters)/2)]
		lost.Kill()
		lost.hasNewDisk.Store(!w.isEndless)
		lost.Start()
	case 7:
		holder.Stop()
	}
}

func (w *counterWorld) serve(ctx context.Context, s *counterServer, i int, dir string) error {
	if s.hasNewDisk.Swap(false) {
		check.NoError(w.t, errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)))
	}
	node, err := zyre.Start(ctx, zyre.Config{ID: zyre.ID{byte(i + 1)}, Discard: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	m := check.Must(service.Of(node))
	if i < len(w.voters) {
		check.Must(lease.Vote(m, "job", filepath.Join(dir, "job.lease"))).SetRoom(func() int64 {
			if s.isFull.Load() {
				return 0
			}
			return math.MaxInt32
		})
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	return check.Must(lease.Open(m, "job", lease.Options{Voters: w.voters})).Run(ctx, func(working context.Context, term *lease.Term) error {
		w.holder.Store(s)
		end := func() {}
		if w.isEndless {
			term, end = term.WithoutExpiry()
		}
		for range 2 {
			workers.Go(func() {
				defer end()
				w.work(ctx, term)
			})
		}
		select {
		case <-working.Done():
		case <-term.Context().Done():
		}
		return nil
	})
}

// work runs transactions until one reports the end of the term.
func (w *counterWorld) work(ctx context.Context, term *lease.Term) {
	rng := rand.New(rand.NewPCG(uint64(w.clock.Add(1)), 1))
	for err := error(nil); !errors.Is(err, lease.ErrLost) && clock.Sleep(ctx, time.Duration(rng.IntN(1500))*time.Millisecond) == nil; {
		var r replacement
		call, writes := w.clock.Add(1), rng.IntN(3) > 0
		limited, cancel := context.WithTimeout(ctx, time.Duration(1+rng.IntN(6000))*time.Millisecond)
		err = term.Update(limited, func(tx *lease.Tx) error {
			r.old, _ = tx.Get[int64]("number")
			for key := range tx.All[string]("is/") {
				check.Equal(w.t, "the key that was written with the number", key, fmt.Sprint("is/", r.old))
			}
			if r.next = r.old; writes {
				r.next = call
				tx.Set("number", call)
				tx.Delete(fmt.Sprint("is/", r.old))
				tx.Set(fmt.Sprint("is/", call), fmt.Sprintf("%09000d", 0)) // The file soon needs more room.
				tx.Set("filler", fmt.Sprintf("%020000d", 0))
			}
			return nil
		})
		cancel()
		w.mu.Lock()
		if err == nil {
			w.confirmed = append(w.confirmed, porcupine.Operation{Input: r, Call: call, Return: w.clock.Add(1)})
		} else if errors.Is(err, service.ErrInDoubt) {
			w.inDoubt[r.next] = porcupine.Operation{Input: r, Call: call, Return: math.MaxInt64}
		}
		if err == nil && writes {
			w.lastWrite = time.Now()
		}
		w.mu.Unlock()
	}
}

func (w *counterWorld) check() {
	w.mu.Lock()
	defer w.mu.Unlock()
	// Each number is written once, so the writes in doubt that matter are those from which a confirmed transaction descends.
	history := w.confirmed
	for i := 0; i < len(history); i++ {
		old := history[i].Input.(replacement).old
		if op, isInDoubt := w.inDoubt[old]; isInDoubt {
			history = append(history, op)
			delete(w.inDoubt, old)
		}
	}
	register := porcupine.Model{
		Init: func() any { return int64(0) },
		Step: func(state, input, _ any) (bool, any) {
			return state == input.(replacement).old, input.(replacement).next
		},
	}
	if !porcupine.CheckOperations(register, history) {
		w.t.Errorf("%d transactions are not linearizable", len(history))
	}
	if idle := time.Since(w.lastWrite); idle > 10*time.Second {
		w.t.Errorf("the faults have ended, but no write was confirmed for %v", idle)
	}
	w.t.Logf("%d confirmed; %d in doubt have taken effect, and %d have not", len(w.confirmed), len(history)-len(w.confirmed), len(w.inDoubt))
}
