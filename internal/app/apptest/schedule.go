package apptest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The timing of a schedule. A slot is a quiet period followed by one fault. Changing these values, or
// the order in which random numbers are drawn, changes the faults of every seed.
const (
	maxWarmUp   = 3 * time.Second // lets the programs discover each other before the first slot
	maxCoolDown = 2 * time.Second // lets a restarted program fail before the verdict
	shortSlot   = 2 * time.Second
	normalSlot  = 8 * time.Second
	longSlot    = time.Minute // its fault outlasts the default of zyre.Config.Expired
	longWeight  = 3           // in a short test, a long slot lasts as long as this many others
	precision   = 10 * time.Millisecond
)

// A fault is one entry of a schedule.
type fault struct {
	kind        Kind
	from, until time.Duration // equal for an address change, which is permanent
	hosts       []int         // one side of a split, sender and receiver of a cut, or the victim
	others      []int         // the other side of a split
	percent     int           // of packets that are lost
	kbits       int           // rate of a slow link, in kbit/s
}

// A slot is the time allotted to one fault.
type slot struct {
	kind   Kind
	length time.Duration
}

// schedule returns the faults of a test, sorted by start time. The same seed, hosts, duration and
// kinds give the same faults. Each kind occurs at least once. A network fault may overlap with a host
// fault, but not with another network fault.
func schedule(cfg *Config) []fault {
	rng := rand.New(rand.NewPCG(cfg.Seed, 0))
	begin := min(maxWarmUp, cfg.Duration/5)
	end := cfg.Duration - min(maxCoolDown, cfg.Duration/8)
	var faults []fault
	for _, lane := range [][]Kind{networkKinds, hostKinds} {
		kinds := slices.DeleteFunc(slices.Clone(lane), func(k Kind) bool { return !slices.Contains(cfg.Kinds, k) })
		at := begin
		for _, t := range planSlots(rng, kinds, end-begin) {
			f := drawFault(rng, t.kind, cfg.Hosts)
			f.from = (at + between(rng, t.length*15/100, t.length*25/100)).Truncate(precision)
			at += t.length
			f.until = at.Truncate(precision)
			if f.kind == Address {
				f.until = f.from
			}
			faults = append(faults, f)
		}
	}
	slices.SortStableFunc(faults, func(a, b fault) int { return cmp.Compare(a.from, b.from) })
	return faults
}

// planSlots divides a period among kinds. Each kind gets one slot, which is long if the kind can
// expire peers. Random slots fill the remaining time.
func planSlots(rng *rand.Rand, kinds []Kind, left time.Duration) []slot {
	if len(kinds) == 0 {
		return nil
	}
	weights := 1 // for the random slots
	for _, k := range kinds {
		weights++
		if k.canExpirePeers() {
			weights += longWeight - 1
		}
	}
	share := left / time.Duration(weights)
	var all []slot
	for _, k := range kinds {
		length := min(share, normalSlot)
		if k.canExpirePeers() {
			length = min(share*longWeight, longSlot)
		}
		all = append(all, slot{k, length})
		left -= length
	}
	for left >= shortSlot {
		t := slot{kinds[rng.IntN(len(kinds))], between(rng, shortSlot, normalSlot)}
		if t.kind.canExpirePeers() && rng.IntN(4) == 0 {
			t.length = between(rng, normalSlot, longSlot)
		}
		t.length = min(t.length, left)
		all = append(all, t)
		left -= t.length
	}
	rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	all[len(all)-1].length += left
	return all
}

func between(rng *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(rng.Int64N(int64(most-least)+1))
}

// drawFault chooses the hosts and the strength of a fault.
func drawFault(rng *rand.Rand, kind Kind, hosts int) fault {
	shuffled := rng.Perm(hosts)
	for i := range shuffled {
		shuffled[i]++
	}
	f := fault{kind: kind, hosts: shuffled[:1]}
	switch kind {
	case Split:
		size := 1 + rng.IntN(hosts/2)
		f.hosts = slices.Sorted(slices.Values(shuffled[:size]))
		f.others = slices.Sorted(slices.Values(shuffled[size:]))
	case Cut:
		f.hosts = shuffled[:2]
	case Loss:
		f.hosts = slices.Sorted(slices.Values(shuffled))
		f.percent = 10 * (1 + rng.IntN(3))
	case Slow:
		f.kbits = 64 << rng.IntN(4)
	}
	return f
}

// describe returns the texts for the beginning and for the end of f.
func (f *fault) describe() (begins, ends string) {
	first := HostName(f.hosts[0])
	switch f.kind {
	case Split:
		return fmt.Sprintf("split: %s | %s", hostNames(f.hosts), hostNames(f.others)), "the split is over"
	case Cut:
		second := HostName(f.hosts[1])
		return fmt.Sprintf("cut: nothing passes from %s to %s", first, second), "the cut is over"
	case Loss:
		return fmt.Sprintf("loss: %d%% of all packets are lost", f.percent), "the loss is over"
	case Slow:
		return fmt.Sprintf("slow: the link of %s carries %d kbit/s", first, f.kbits), first + " is fast again"
	case Freeze:
		return "freeze: " + first + " does not run", first + " runs again"
	case Kill:
		return "kill: " + first + " is killed", first + " restarts"
	}
	return "address: " + first + " gets a new address", ""
}

// HostName returns the name of a host and of its directory. Hosts are numbered from 1.
func HostName(number int) string { return fmt.Sprintf("host-%d", number) }

func hostNames(numbers []int) string {
	var names []string
	for _, n := range numbers {
		names = append(names, HostName(n))
	}
	return strings.Join(names, " ")
}

// A step is the beginning or the end of a fault.
type step struct {
	at    time.Duration
	fault *fault
	ends  bool
}

// steps returns the starts and ends of faults in chronological order.
func steps(faults []fault) []step {
	var all []step
	for i := range faults {
		f := &faults[i]
		all = append(all, step{at: f.from, fault: f})
		if f.kind != Address {
			all = append(all, step{at: f.until, fault: f, ends: true})
		}
	}
	slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	return all
}
