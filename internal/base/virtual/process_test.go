package virtual

import (
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type wrapper struct{ Network }

func (w wrapper) Underlying() Network { return w.Network }

func TestAProcessIsFoundByContextAndPath(t *testing.T) {
	dir := filepath.Join("lan", "host")
	file := filepath.Join(dir, "sub", "file")
	first, second := &Process{Dir: dir}, &Process{Dir: dir}
	ctx, leaveFirst := first.Enter(t.Context())
	if Owner(file) != nil {
		t.Error("a file has an owner outside a simulation")
	}
	defer Begin()()
	synctest.Test(t, func(t *testing.T) {
		if n, err := Choose(ctx, nil); n != first || err != nil {
			t.Errorf("Choose returns %v, %v; want the process of the context", n, err)
		}
		if n, err := Choose(ctx, second); n != second || err != nil {
			t.Errorf("Choose returns %v, %v; want the configured network", n, err)
		}
		if Owner(file) != first || Owner(dir+"2") != nil {
			t.Error("want the process to own exactly the files below its directory")
		}
		_, leaveSecond := second.Enter(t.Context())
		leaveFirst()
		if Owner(file) != second {
			t.Error("the end of a killed process has removed its successor")
		}
		leaveSecond()
		if Owner(file) != nil {
			t.Error("the file still has an owner")
		}
	})
}

func TestNowAddsTheSkewOfTheHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Process{Skew: new(atomic.Int64)}
		p.Skew.Store(int64(time.Hour))
		for n, want := range map[Network]time.Duration{nil: 0, p: time.Hour, wrapper{wrapper{p}}: time.Hour} {
			if got := time.Until(Now(n)); got != want {
				t.Errorf("%T: the clock is %v ahead, want %v", n, got, want)
			}
		}
	})
}

func TestRandomFollowsTheSeedAndThePurpose(t *testing.T) {
	p, twin := &Process{Seed: "1"}, &Process{Seed: "1"}
	first := Seed(p, "a")
	otherPurpose := Seed(twin, "b")
	if got := Seed(twin, "a"); got != first {
		t.Errorf("the same seed gives %d and %d", first, got)
	}
	seen := map[uint64]bool{}
	for i, n := range []uint64{first, otherPurpose, Seed(p, "a"), Seed(&Process{Seed: "2"}, "a"), Seed(nil, "a"), Seed(nil, "a")} {
		if seen[n] {
			t.Errorf("number %d is a repetition", i)
		}
		seen[n] = true
	}
	for range 20 {
		if id := UUID(p); id[6]>>4 != 4 || id[8]>>6 != 2 {
			t.Fatalf("%x is not a UUID of version 4", id)
		}
	}
}

func TestMutexExcludesOutsideASimulation(t *testing.T) {
	var m Mutex
	m.Lock()
	if m.mu.TryLock() {
		t.Fatal("the plain mutex is free")
	}
	m.Unlock()
	if !m.mu.TryLock() {
		t.Error("the plain mutex is still locked")
	}
}
