package mapcmd

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var orderSeeds = flag.Uint64("seeds", 0, "how many seeds TestTheLastWriteWins simulates; if 0, a few")

// in1970 is the skew of a clock that was never set. A simulation begins in the year 2000.
var in1970 = time.Unix(0, 0).Sub(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

var wrongClocks = []time.Duration{in1970, -time.Hour, -2 * time.Minute, 2 * time.Minute, 2 * time.Minute, 48 * time.Hour}

// Members with correct clocks and the script write the keys in plainKeys. Each member also writes the key
// that is its name, whatever its clock.
var plainKeys = []string{"a", "b", "c"}

const (
	// raisedKey is first written with a clock that is far ahead, and then by members with correct clocks.
	raisedKey = "raised"
	// contestedKey is written by all members. Only their agreement is checked.
	contestedKey = "contested"
	// longestFreeze is just below the time after which a member drops a silent peer.
	longestFreeze = 28 * time.Second
)

// A replica is a member of the map in a fleet.
type replica struct {
	*meshtest.Host
	m         *shared.Map
	isWrong   bool // its clock
	isStepped bool // its clock is wrong until its next write
	hasFile   bool
	offline   bool
}

// A fleet has two gateways with two leaves each, and a script that writes through either gateway.
type fleet struct {
	*testing.T
	lan      *zyretest.LAN
	rng      *rand.Rand
	gateways []*replica
	leaves   []*replica
	script   *meshtest.Host
	writes   int
	// allowed is the oracle, which knows only the real order of the writes. It holds the value of the last
	// successful write of each key, and those of later writes that failed. "" stands for a deletion.
	allowed map[string][]string
}

func pick[T any](f *fleet, from []T) T { return from[f.rng.IntN(len(from))] }

func newFleet(t *testing.T, lan *zyretest.LAN, seed uint64) *fleet {
	f := &fleet{T: t, lan: lan, rng: rand.New(rand.NewPCG(seed, 2)), allowed: map[string][]string{}}
	for i := range 6 {
		isLeaf := i >= 2
		r := &replica{isWrong: f.rng.IntN(5) < 2, hasFile: f.rng.IntN(3) == 0}
		if isLeaf {
			r.Host = meshtest.AddHostWith(lan, fmt.Sprint("leaf", i-2), zyre.Config{Leaf: true})
			f.leaves = append(f.leaves, r)
		} else {
			r.Host = meshtest.AddHost(lan, fmt.Sprint("gateway", i))
			f.gateways = append(f.gateways, r)
		}
		f.connect()
	}
	// The script abandons a frozen gateway before that resumes.
	f.script = meshtest.AddHostWith(lan, "script", zyre.Config{Leaf: true, Expired: 8 * time.Second})
	f.connect()
	for _, r := range f.replicas() {
		r.SetClock(time.Now().Add(48 * time.Hour))
		f.open(r)
		if f.writes == 0 {
			f.write(r, raisedKey)
		}
		r.SetClock(time.Now())
		if r.isWrong {
			r.SetClock(time.Now().Add(pick(f, wrongClocks)))
		}
	}
	time.Sleep(time.Minute) // Members notice a jump of their clock by their next sync.
	return f
}

func (f *fleet) replicas() []*replica { return slices.Concat(f.gateways, f.leaves) }

func (f *fleet) open(r *replica) {
	var opts shared.Options
	if r.hasFile {
		opts.File = filepath.Join(r.Dir, "m.map")
	}
	m := check.Must(shared.Open(f.Context(), r.Mesh, "m", opts))
	f.Cleanup(func() { m.Close(context.Background()) })
	r.m = m
}

// connect restores all links, except those of offline replicas, and those from a leaf to the other gateway.
func (f *fleet) connect() {
	f.lan.Heal()
	for i, leaf := range f.leaves {
		f.lan.Cut(leaf.Host.Host, f.gateways[i%2].Host.Host)
		f.lan.Cut(f.gateways[i%2].Host.Host, leaf.Host.Host)
	}
	for _, r := range f.replicas() {
		if r.offline {
			f.lan.Partition(r.Host.Host)
		}
	}
}

// nextValue returns a new value, or "" for a deletion.
func (f *fleet) nextValue(mayDelete bool) string {
	f.writes++
	if mayDelete && f.rng.IntN(4) == 0 {
		return ""
	}
	return fmt.Sprint("v", f.writes)
}

func (f *fleet) record(writer fmt.Stringer, key, value string, err error) {
	f.Logf("%s %v writes %s=%q: %v", time.Now().Format(time.TimeOnly), writer, key, value, err)
	if err == nil {
		f.allowed[key] = nil
	} else if f.allowed[key] == nil {
		f.allowed[key] = []string{""}
	}
	f.allowed[key] = append(f.allowed[key], value)
	time.Sleep(10 * time.Millisecond)
}

// write sets or deletes a key. A correct clock is correct during the write, but may be stepped afterwards.
func (f *fleet) write(r *replica, key string) {
	if r.isStepped {
		r.SetClock(time.Now())
		r.isStepped = false
	}
	_, exists := r.m.Get(key)
	value := f.nextValue(exists)
	var err error
	if value == "" {
		err = r.m.Delete(f.Context(), key)
	} else {
		err = r.m.Set(f.Context(), key, []byte(value))
	}
	if err != nil {
		f.Fatal(err)
	}
	f.record(r, key, value, nil)
	if !r.isWrong && f.rng.IntN(3) == 0 {
		r.SetClock(time.Now().Add(pick(f, wrongClocks)))
		r.isStepped = true
	}
}

// startScript starts a write of the script, and wait waits for it. again performs another attempt of the
// same write.
func (f *fleet) startScript(key string) (wait, again func()) {
	value := f.nextValue(true)
	request := "ZKV1 SET " + key + "\n\n" + value
	if value == "" {
		request = "ZKV1 DEL " + key + "\n\n"
	}
	r := keyReader(f.script, key)
	result := make(chan error, 1)
	go func() { result <- r.write(f.Context(), []byte(request)) }()
	wait = func() { f.record(f.script, key, value, <-result) }
	again = func() {
		if r.reserved != nil { // Otherwise, no attempt was sent.
			f.Logf("a late attempt of %s=%q: %v", key, value, r.write(f.Context(), []byte(request)))
		}
	}
	return wait, again
}

func (f *fleet) runScript(key string) {
	wait, _ := f.startScript(key)
	wait()
}

// freeze stops a gateway during a write. It resumes after the script has turned to the other gateway, and
// has written the key again.
func (f *fleet) freeze() {
	key := pick(f, plainKeys)
	sources := keyReader(f.script, key).members()
	if len(sources) < 2 {
		return
	}
	frozen := f.gateways[slices.IndexFunc(f.gateways, func(r *replica) bool { return r.ID() == sources[0].ID })].Host.Host
	resumes := time.Now().Add(longestFreeze - time.Duration(f.rng.IntN(15))*time.Second)
	f.lan.SetLink(frozen, f.script.Host, zyretest.Link{Delay: 10 * time.Millisecond})
	wait, again := f.startScript(key)
	time.Sleep(5 * time.Millisecond)
	f.lan.Cut(f.script.Host, frozen)
	time.Sleep(10 * time.Millisecond)
	f.lan.Partition(frozen)
	wait()
	f.runScript(key)
	time.Sleep(time.Until(resumes))
	f.connect()
	// A real host would still have the unread request in its socket buffer. A partition does not keep it.
	again()
}

// reboot restarts a leaf offline, with another wrong clock.
func (f *fleet) reboot(r *replica) {
	r.PowerOff()
	r.offline = true
	f.connect()
	r.SetClock(time.Now().Add(pick(f, wrongClocks)))
	r.Start()
	f.open(r)
	f.write(r, r.String())
}

func (f *fleet) step() {
	r := pick(f, f.replicas())
	switch n := f.rng.IntN(20); {
	case n < 5:
		r.offline = !r.offline
		f.connect()
	case n < 7:
		f.freeze()
	case n < 9:
		f.runScript(pick(f, plainKeys))
	case n < 11:
		f.write(r, contestedKey)
	case n < 13 && r.isWrong && slices.Contains(f.leaves, r):
		f.reboot(r)
	case r.isWrong:
		f.write(r, r.String())
	case n < 16:
		f.write(r, raisedKey)
	default:
		f.write(r, pick(f, plainKeys))
	}
	time.Sleep(time.Duration(f.rng.IntN(8000)) * time.Millisecond)
}

// check reconnects all replicas, and compares them with the oracle.
func (f *fleet) check() {
	for _, r := range f.replicas() {
		r.offline = false
	}
	f.connect()
	time.Sleep(4 * time.Minute)
	for key, allowed := range f.allowed {
		first, _ := f.gateways[0].m.Get(key)
		if key != contestedKey && !slices.Contains(allowed, string(first.Value)) {
			f.Errorf("%s is %q, but the last write was %q", key, first.Value, allowed)
		}
		for _, r := range f.replicas() {
			if e, _ := r.m.Get(key); string(e.Value) != string(first.Value) {
				f.Errorf("%s is %q at %v, but %q at %v", key, e.Value, r, first.Value, f.gateways[0])
			}
		}
	}
}

// TestTheLastWriteWins checks which write wins, with partitions, frozen gateways, reboots, wrong clocks,
// and clocks that are stepped after a write.
func TestTheLastWriteWins(t *testing.T) {
	long.ParallelIfQuick(t)
	seeds := *orderSeeds
	if seeds == 0 {
		seeds = long.Pick[uint64](1, 30)
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				f := newFleet(t, lan, seed)
				for range 40 {
					f.step()
				}
				f.check()
			})
		})
	}
}

func TestARetriedWriteDoesNotReturnAfterAFreeze(t *testing.T) {
	long.ParallelIfQuick(t)
	for seed := range long.Pick[uint64](1, 10) {
		zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
			f := newFleet(t, lan, seed)
			f.freeze()
			if !slices.ContainsFunc(plainKeys, func(key string) bool { return len(f.allowed[key]) == 1 }) {
				t.Errorf("no write of the script has succeeded: %v", f.allowed)
			}
			f.check()
		})
	}
}

func TestAScriptWithAnyClockReplacesTheValue(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := member(t, meshtest.AddHost(lan, "replica"))
		for i, skew := range slices.Concat(wrongClocks, wrongClocks) {
			h := meshtest.AddHost(lan, fmt.Sprint("script", i))
			h.SetClock(time.Now().Add(skew))
			r := keyReader(h, "k")
			if err := r.Write(t.Context(), []byte("ZKV1 SET k\n\n"+h.String())); err != nil {
				t.Fatal(err)
			}
			rec := check.Must(r.Get(t.Context()))
			if string(rec.Value) != h.String() || time.Since(rec.Time).Abs() > time.Second {
				t.Errorf("skew %v: the value is %q, from %v", skew, rec.Value, rec.Time)
			}
			if e, _ := m.Get("k"); !e.Time.Equal(rec.Time) {
				t.Errorf("skew %v: a member reports the time %v, and a reader %v", skew, e.Time, rec.Time)
			}
			h.Stop()
		}
	})
}
