//go:build linux && (amd64 || arm64)

package boxfile_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var seeds = flag.Int("seeds", 0, "number of seeds for TestABoxOnASmallDiskAlwaysDrains")

// A device is a simulated host whose box is on a small disk.
type device struct {
	*zyretest.Host
	t       *testing.T
	disk    *smallDisk
	handler letters.Handler // nil if the device only sends
	box     atomic.Pointer[letters.Box]

	mu  sync.Mutex
	log strings.Builder
}

func newDevice(t *testing.T, lan *zyretest.LAN, name string, size int64, h letters.Handler) *device {
	d := &device{t: t, disk: newSmallDisk(t, size), handler: h}
	d.Host = lan.Host(name, func(ctx context.Context, _ string) error { return d.run(ctx) })
	d.await()
	return d
}

func (d *device) run(ctx context.Context) error {
	path := filepath.Join(d.disk.dir, "box.db")
	id, err := letters.NodeID(path)
	if err != nil {
		return err
	}
	node, err := zyre.Start(ctx, zyre.Config{ID: id, Discard: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer node.Shutdown(context.Background())
	mesh, err := service.Of(node)
	if err != nil {
		return err
	}
	box, err := letters.Open(mesh, path, letters.Options{Logger: slog.New(slog.NewTextHandler(d, nil))})
	if err == nil && d.handler != nil {
		err = box.Receive("history", d.handler)
	}
	if err == nil {
		d.box.Store(box)
		<-ctx.Done()
		d.box.Store(nil)
	}
	return err
}

func (d *device) Write(line []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.log.Write(line)
}

func (d *device) logged(text string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return strings.Count(d.log.String(), text)
}

func (d *device) await() {
	zyretest.Wait(d.t, func() bool { return d.box.Load() != nil }, "the box does not open")
}

func (d *device) start() {
	d.Start()
	d.await()
}

// post posts up to n letters, and returns the keys of those that fit.
func (d *device) post(n int, letter func() letters.Letter) (keys []string) {
	for range n {
		l := letter()
		l.Service = "history"
		key, err := d.box.Load().Post(d.t.Context(), l)
		if errors.Is(err, letters.ErrFull) {
			break
		}
		check.NoError(d.t, err)
		keys = append(keys, key)
	}
	return keys
}

const untilFull = 1 << 30

func ofSize(size int) func() letters.Letter {
	return func() letters.Letter { return letters.Letter{Body: make([]byte, size)} }
}

func (d *device) pending() (all []letters.Status) {
	for s, err := range d.box.Load().Letters(d.t.Context()) {
		check.NoError(d.t, err)
		if s.State == letters.Waiting || s.State == letters.Sent {
			all = append(all, s)
		}
	}
	return all
}

// drain waits until no letter is pending. A letter that has failed before may be retried five minutes later.
func (d *device) drain() {
	d.t.Helper()
	for pause := time.Second; ; pause *= 2 {
		time.Sleep(pause)
		left := d.pending()
		if len(left) == 0 {
			return
		}
		if pause > 5*time.Minute {
			d.t.Fatalf("%d letters are stuck, first %+v", len(left), left[0])
		}
	}
}

// A scenario drives a sensor and its gateway at random.
type scenario struct {
	*rand.Rand
	sensor, gateway *device
	clock           time.Duration // how far the sensor's clock is off

	replySize atomic.Int64 // negative if the handler fails
	mu        sync.Mutex
	owed      map[string]bool // the letters that must arrive
	handled   map[string]int
}

func (s *scenario) handle(_ context.Context, d *letters.Delivery) ([]byte, error) {
	time.Sleep(time.Millisecond) // Thousands of letters at one instant would look like a stuck simulation.
	size := s.replySize.Load()
	if size < 0 {
		return nil, errors.New(strings.Repeat("out of paper; ", 10))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handled[d.Key]++
	if len(d.Body)%7 == 0 {
		return nil, service.Fail(400, strings.Repeat("malformed; ", 20))
	}
	return make([]byte, size), nil
}

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func (s *scenario) post() {
	size := pick(s.Rand, 0, s.IntN(200), s.IntN(2000), s.IntN(100_000))
	spread := pick(s.Rand, 1, 100)
	lanes := pick(s.Rand, 1, 1, 5, 40)
	isShortLived := s.IntN(3) == 0
	keys := s.sensor.post(pick(s.Rand, 20, untilFull, untilFull), func() letters.Letter {
		l := letters.Letter{Body: make([]byte, size+s.IntN(spread)), Lane: fmt.Sprint(s.IntN(lanes))}
		if isShortLived {
			l.Expires = time.Now().Add(s.clock + 5*time.Second)
		}
		return l
	})
	cancelOneIn := pick(s.Rand, 2, 1000)
	for _, key := range keys {
		if s.IntN(cancelOneIn) == 0 {
			check.NoError(s.sensor.t, s.sensor.box.Load().Cancel(s.sensor.t.Context(), key))
		} else if !isShortLived {
			s.owed[key] = true
		}
	}
}

// setClock moves the clock between 1970 and the present, or by a few hours.
func (s *scenario) setClock() {
	era := pick(s.Rand, time.Unix(1000, 0), time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC))
	wall := era.Add(time.Duration(s.IntN(3)) * time.Hour)
	s.clock = time.Until(wall)
	s.sensor.SetClock(wall)
}

func (s *scenario) deliver(replySize int64) {
	s.replySize.Store(replySize)
	s.gateway.start()
	defer s.gateway.Stop()
	if replySize < 0 {
		time.Sleep(3 * time.Second)
		return
	}
	s.sensor.drain()
	s.mu.Lock()
	defer s.mu.Unlock()
	for key := range s.owed {
		if s.handled[key] != 1 {
			s.sensor.t.Fatalf("letter %s was handled %d times", key, s.handled[key])
		}
	}
}

// runBriefly restarts the sensor for a few letters at a time, as "zyre post" does. Each run leaves its
// lanes, and their large replies, in the gateway's box.
func (s *scenario) runBriefly() {
	s.deliver(200)
	s.replySize.Store(pick[int64](s.Rand, 12_000, 20_000))
	s.gateway.start()
	defer s.gateway.Stop()
	for range 3 {
		s.sensor.Stop()
		s.sensor.start()
		for _, key := range s.sensor.post(4, func() letters.Letter { return letters.Letter{Lane: fmt.Sprint(s.Int()), Body: []byte("?")} }) {
			s.owed[key] = true
		}
		s.sensor.drain()
	}
}

func (s *scenario) step() {
	switch s.IntN(8) {
	case 0, 1, 2:
		s.post()
	case 3:
		s.setClock()
		time.Sleep(2 * time.Second)
	case 4:
		s.sensor.Stop()
		s.setClock()
		s.sensor.start()
	case 5:
		time.Sleep(7 * time.Second)
	default:
		s.deliver(pick[int64](s.Rand, -1, 0, 200, 3000))
	}
}

func TestABoxOnASmallDiskAlwaysDrains(t *testing.T) {
	long.Only(t)
	for seed := range uint64(max(*seeds, long.Pick(1, 10))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				s := &scenario{Rand: rand.New(rand.NewPCG(seed, 0)), owed: map[string]bool{}, handled: map[string]int{}}
				size := int64(180 << 10)
				if seed%10 == 9 {
					size = 2 << 20
				} else if seed >= 2 {
					size = pick[int64](s.Rand, 200, 300, 500) << 10
				}
				s.gateway = newDevice(t, lan, "gateway", 200<<10, s.handle)
				s.gateway.Stop()
				unused := newDevice(t, lan, "unused", size, nil)
				capacity := len(unused.post(untilFull, ofSize(300)))
				unused.Stop()

				s.sensor = newDevice(t, lan, "sensor", size, nil)
				s.setClock()
				for i := range long.Pick(10, 16) {
					s.step()
					if i == 8 {
						s.runBriefly()
					}
				}
				s.deliver(200)
				got := len(s.sensor.post(untilFull, ofSize(300)))
				t.Logf("%d KiB: %d letters were delivered, and %d fit afterwards, of %d", size>>10, len(s.handled), got, capacity)
				if got < capacity*9/10 || capacity < 30 {
					t.Error("the box accepts too few letters")
				}
				if s.sensor.logged("forgets its oldest finished letters") == 0 {
					t.Error("the box has not warned about forgetting letters")
				}
				if s.gateway.logged("receipts without their replies") == 0 {
					t.Error("the gateway has not warned about dropping replies")
				}
			})
		})
	}
}
