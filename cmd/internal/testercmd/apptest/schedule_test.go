package apptest

import (
	"fmt"
	"hash/crc32"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// A printed command repeats a test only while its seed gives the same faults.
func TestASeedKeepsItsFaults(t *testing.T) {
	var got strings.Builder
	for _, f := range schedule(&Config{Seed: 1, Hosts: 3, Duration: 10 * time.Second, Kinds: defaultKinds}) {
		text, _ := f.describe()
		fmt.Fprintln(&got, f.Start, f.End, text)
	}
	const want = `2.18s 3.12s kill: host-1 is killed
2.46s 4.25s cut: nothing passes from host-2 to host-3
3.91s 6.5s freeze: host-3 does not run
4.37s 5s loss: 10% of all packets are lost
5.37s 7.25s split: host-3 | host-1 host-2
7.01s 8.75s address: host-1 gets a new address
7.54s 8.75s slow: the link of host-1 carries 256 kbit/s
`
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

func TestSchedulesKeepTheirRules(t *testing.T) {
	for _, kinds := range [][]Kind{nil, {Split}, {Kill}, {Loss, Freeze, Address}, {Kill, Restart, Power}, defaultKinds} {
		for _, duration := range []time.Duration{MinDuration, 5 * time.Second, 30 * time.Second, 10 * time.Minute} {
			for seed := range uint64(50) {
				cfg := &Config{Seed: seed, Hosts: 2 + int(seed)%(MaxHosts-1), Duration: duration, Kinds: kinds}
				faults := schedule(cfg)
				if !reflect.DeepEqual(faults, schedule(cfg)) {
					t.Fatalf("%+v: two schedules differ", cfg)
				}
				if wrong := brokenRule(cfg, faults); wrong != "" {
					t.Fatalf("%+v: %s: %+v", cfg, wrong, faults)
				}
			}
		}
	}
}

// brokenRule returns what is wrong with a schedule, or "".
func brokenRule(cfg *Config, faults []fault) string {
	for _, k := range allKinds {
		if slices.ContainsFunc(faults, func(f fault) bool { return f.Kind == k }) != slices.Contains(cfg.Kinds, k) {
			return fmt.Sprintf("%s is missing or unwanted", k)
		}
	}
	lasting := map[bool]*fault{} // by whether it is a fault of the network
	for _, s := range steps(faults) {
		f := s.fault
		lane := slices.Contains(networkKinds, f.Kind)
		hosts := slices.Sorted(slices.Values(slices.Concat(f.Hosts, f.Others)))
		switch {
		case s.at <= 0 || s.at >= cfg.Duration:
			return "a step is outside the duration"
		case hosts[0] < 1 || hosts[len(hosts)-1] > cfg.Hosts || len(slices.Compact(slices.Clone(hosts))) < len(hosts):
			return "a host does not exist, or is named twice"
		case f.Kind == Split && (len(hosts) != cfg.Hosts || len(f.Others) == 0):
			return "a split does not divide all hosts"
		case s.ends && lasting[lane] == f:
			delete(lasting, lane)
		case s.ends || lasting[lane] != nil:
			return "two faults of one lane overlap"
		default:
			lasting[lane] = f
		}
	}
	if len(lasting) > 0 {
		return "a fault is not healed"
	}
	return ""
}

// The guide promises these durations for a split that nodes with default settings notice.
// A node can report EXIT a few seconds after its 30 s have passed.
func TestLongTestsOutlastExpiry(t *testing.T) {
	for seed := range uint64(200) {
		for _, cfg := range []Config{
			{Seed: seed, Hosts: 3, Duration: 2 * time.Minute, Kinds: []Kind{Split}},
			{Seed: seed, Hosts: 3, Duration: 3 * time.Minute, Kinds: defaultKinds},
		} {
			isLong := func(f fault) bool { return f.Kind == Split && f.End-f.Start > 35*time.Second }
			if !slices.ContainsFunc(schedule(&cfg), isLong) {
				t.Fatalf("%+v has no split of more than 35 s", cfg)
			}
		}
	}
}

// Long tests reach the random slots and the limits that the short one above does not. The digest leaves
// out the ends of address faults.
func TestLongSchedulesDoNotChange(t *testing.T) {
	digest := crc32.NewIEEE()
	for seed := range uint64(20) {
		for _, duration := range []time.Duration{30 * time.Second, time.Hour} {
			for _, s := range steps(schedule(&Config{Seed: seed, Hosts: 7, Duration: duration, Kinds: defaultKinds})) {
				begins, ends := s.fault.describe()
				if s.fault.Kind == Address {
					if s.ends {
						continue
					}
					ends = ""
				}
				fmt.Fprintln(digest, s.at, s.ends, s.fault.Hosts, begins, ends)
			}
		}
	}
	if got := digest.Sum32(); got != 0xd73e9253 {
		t.Errorf("the digest is %#x: printed seeds no longer repeat their tests", got)
	}
}

func TestDelaysAndResetsDoNotChangeTheOtherFaults(t *testing.T) {
	for seed := range uint64(50) {
		without := schedule(&Config{Seed: seed, Hosts: 3, Duration: time.Minute, Kinds: defaultKinds})
		with := schedule(&Config{Seed: seed, Hosts: 3, Duration: time.Minute, Kinds: slices.Concat(defaultKinds, []Kind{Delay, Reset})})
		others := slices.DeleteFunc(slices.Clone(with), func(f fault) bool { return f.Kind == Delay || f.Kind == Reset })
		if len(others) == len(with) || !reflect.DeepEqual(others, without) {
			t.Fatalf("seed %d: %v with delays and resets, %v without", seed, with, without)
		}
	}
}
