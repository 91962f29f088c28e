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

// A fault is one entry of a schedule. Its fields are exported for encoding/gob.
type fault struct {
	Kind            Kind
	Start, End      time.Duration
	Hosts           []int         // the affected hosts: for a split one side, and for a cut the sender and the receiver
	Others          []int         // the other side of a split
	Percent         int           // packet loss
	Kbits           int           // bandwidth of a slow link, in kbit/s
	Latency, Jitter time.Duration // what a delay fault adds, in each direction
	line            int           // in the plan file, or 0
}

// workloadHost represents the workload's host in a fault. Seeds never choose it.
const workloadHost = -1

// namesWorkload reports whether the workload's host is among the arguments of f.
func (f *fault) namesWorkload() bool {
	return slices.Contains(f.Hosts, workloadHost) || slices.Contains(f.Others, workloadHost)
}

// A slot is the time allotted to one fault.
type slot struct {
	kind   Kind
	length time.Duration
}

// schedule returns the faults of a test, sorted by start time. The same seed, hosts, duration and
// kinds give the same faults. Each kind occurs at least once. A network fault may overlap with a host
// fault, but not with another network fault. Delays and resets may overlap with all others: they are drawn
// last, so that enabling them does not change the other faults.
func schedule(cfg *Config) []fault {
	rng := rand.New(rand.NewPCG(cfg.Seed, 0))
	begin := min(maxWarmUp, cfg.Duration/5)
	end := cfg.Duration - min(maxCoolDown, cfg.Duration/8)
	var faults []fault
	for _, lane := range [][]Kind{networkKinds, hostKinds, {Delay}, {Reset}} {
		kinds := slices.DeleteFunc(slices.Clone(lane), func(k Kind) bool { return !slices.Contains(cfg.Kinds, k) })
		at := begin
		for _, t := range planSlots(rng, kinds, end-begin) {
			f := randomFault(rng, t.kind, cfg.Hosts)
			f.Start = (at + between(rng, t.length*15/100, t.length*25/100)).Truncate(precision)
			at += t.length
			f.End = at.Truncate(precision)
			faults = append(faults, f)
		}
	}
	sortByStart(faults)
	return faults
}

func sortByStart(faults []fault) {
	slices.SortStableFunc(faults, func(a, b fault) int { return cmp.Compare(a.Start, b.Start) })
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

// randomFault chooses the hosts and the severity of a fault.
func randomFault(rng *rand.Rand, kind Kind, hosts int) fault {
	shuffled := rng.Perm(hosts)
	for i := range shuffled {
		shuffled[i]++
	}
	f := fault{Kind: kind, Hosts: shuffled[:1]}
	switch kind {
	case Split:
		size := 1 + rng.IntN(hosts/2)
		f.Hosts = slices.Sorted(slices.Values(shuffled[:size]))
		f.Others = slices.Sorted(slices.Values(shuffled[size:]))
	case Cut:
		f.Hosts = shuffled[:2]
	case Loss:
		f.Hosts = slices.Sorted(slices.Values(shuffled))
		f.Percent = 10 * (1 + rng.IntN(3))
	case Slow:
		f.Kbits = 64 << rng.IntN(4)
	case Delay:
		f.Latency = 50 * time.Millisecond << rng.IntN(4)
		f.Jitter = f.Latency / 5
	}
	return f
}

// describe returns the texts for the beginning and for the end of f.
func (f *fault) describe() (begins, ends string) {
	names := hostNames(f.Hosts)
	if len(f.Hosts) > 1 { // Only a plan applies the faults of one host to several.
		names = "each of " + names
	}
	switch f.Kind {
	case Split:
		return fmt.Sprintf("split: %s | %s", hostNames(f.Hosts), hostNames(f.Others)), "the split is over"
	case Cut:
		return fmt.Sprintf("cut: nothing passes from %s to %s", HostName(f.Hosts[0]), HostName(f.Hosts[1])), "the cut is over"
	case Loss:
		if f.namesWorkload() {
			return fmt.Sprintf("loss: %d%% of the workload's packets are lost", f.Percent), "the workload's loss is over"
		}
		return fmt.Sprintf("loss: %d%% of all packets are lost", f.Percent), "the loss is over"
	case Slow:
		return fmt.Sprintf("slow: the link of %s carries %d kbit/s", names, f.Kbits), names + " is fast again"
	case Delay:
		return fmt.Sprintf("delay: %s has %v ± %v of extra latency", names, f.Latency, f.Jitter), names + " has normal latency again"
	case Freeze:
		return "freeze: " + names + " does not run", names + " runs again"
	case Kill:
		return "kill: " + names + " is killed", names + " restarts"
	case Restart:
		return "restart: " + names + " is asked to stop", names + " restarts"
	case Power:
		return "power: " + names + " goes silent, and loses its unflushed data", names + " restarts"
	case Reset:
		return "reset: the TCP connections of " + names + " are aborted", "the reset is over"
	}
	return "address: " + names + " gets a new address", names + " has its original address again"
}

// HostName returns the name of a host and of its directory. Hosts are numbered from 1.
func HostName(number int) string {
	if number == workloadHost {
		return workloadName
	}
	return fmt.Sprintf("host-%d", number)
}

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

// event returns the entry of the timeline for s.
func (s step) event() Event {
	f := s.fault
	begins, ends := f.describe()
	e := Event{Type: Fault, Kind: f.Kind, Workload: f.namesWorkload(), Text: begins, Arguments: f.arguments()}
	e.Hosts = slices.DeleteFunc(slices.Clone(f.Hosts), func(number int) bool { return number == workloadHost })
	if s.ends {
		e.Type = Healed
		e.Text = ends
	}
	return e
}

// steps returns the starts and ends of faults in chronological order.
func steps(faults []fault) []step {
	var all []step
	for i := range faults {
		f := &faults[i]
		all = append(all, step{at: f.Start, fault: f})
		all = append(all, step{at: f.End, fault: f, ends: true})
	}
	sortSteps(all)
	return all
}

func sortSteps(all []step) {
	slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.at, b.at) })
}
