package swarm

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// download drives one Fetch in virtual time. Its methods return the effects as text:
//
//	drop SOURCE, dial SOURCE, without SOURCE:HOST, look SOURCE, ask SOURCE:PIECE[/NEED]
//
// Tests number the hosts so that host n becomes source n.
type download struct {
	*Fetch
	t   *testing.T
	now mono.Time
}

// fullSpeed is a throughput, in bytes per second, at which a pause of Late counts as a lull.
const fullSpeed = 1 << 20

func host(n int) Holder {
	return Holder{Addr: netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}), 1)}
}

func hosts(numbers ...int) (holders []Holder) {
	for _, n := range numbers {
		holders = append(holders, host(n))
	}
	return holders
}

// sequence returns the numbers from first to last.
func sequence(first, last int) (numbers []int) {
	for n := first; n <= last; n++ {
		numbers = append(numbers, n)
	}
	return numbers
}

// newDownload starts a download in file order. Source 0 is a publisher, and was asked for piece 0.
func newDownload(t *testing.T, pieces int) *download {
	d := &download{Fetch: NewFetch(make([]bool, pieces), 0), t: t, now: mono.Time(time.Hour)}
	d.publisher(0)
	return d
}

// newRedirected starts a download whose publisher has redirected every request to source 1.
func newRedirected(t *testing.T, pieces int) *download {
	d := newDownload(t, pieces)
	for p := range pieces {
		d.elsewhere(0, p, 1)
	}
	d.up(1)
	return d
}

// newOrphaned starts a download that has lost its publisher and is connected to sources 1 to peers.
func newOrphaned(t *testing.T, pieces, peers int) *download {
	d := newDownload(t, pieces)
	d.lost(0)
	d.peers(sequence(1, peers)...)
	for i := range peers {
		d.up(i + 1)
	}
	return d
}

func (d *download) check(event, got, want string) {
	d.t.Helper()
	if got != want {
		d.t.Fatalf("%s: the effects are %q, want %q", event, got, want)
	}
}

func effects(call func(*Effects)) string {
	var fx Effects
	call(&fx)
	var parts []string
	for _, i := range fx.Drops {
		parts = append(parts, fmt.Sprint("drop ", i))
	}
	for _, i := range fx.Dials {
		parts = append(parts, fmt.Sprint("dial ", i))
	}
	for _, l := range fx.Losses {
		addr := l.Lost.Addr.Addr().As4()
		parts = append(parts, fmt.Sprintf("without %d:%d", l.Source, int(addr[2])<<8|int(addr[3])))
	}
	for _, i := range fx.Looks {
		parts = append(parts, fmt.Sprint("look ", i))
	}
	needs := map[Need]string{Again: "/again", Must: "/must"}
	for _, r := range fx.Asks {
		parts = append(parts, fmt.Sprintf("ask %d:%d%s", r.Source, r.Piece, needs[r.Need]))
	}
	return strings.Join(parts, ", ")
}

func (d *download) publisher(n int) string {
	return effects(func(fx *Effects) { d.Publisher(d.now, host(n), fx) })
}

func (d *download) up(i int) string {
	return effects(func(fx *Effects) { d.Up(d.now, i, fx) })
}

func (d *download) lost(i int) string {
	return effects(func(fx *Effects) { d.Lost(d.now, i, fx) })
}

func (d *download) got(i, p int) string {
	return effects(func(fx *Effects) { d.Got(d.now, i, p, fx) })
}

func (d *download) spoilt(i, p int) string {
	return effects(func(fx *Effects) { d.Spoilt(d.now, i, p, fx) })
}

func (d *download) lacks(i, p int) string {
	return effects(func(fx *Effects) { d.Lacks(d.now, i, p, fx) })
}

func (d *download) elsewhere(i, p int, holders ...int) string {
	return effects(func(fx *Effects) { d.Elsewhere(d.now, i, p, hosts(holders...), fx) })
}

func (d *download) peers(holders ...int) string {
	return effects(func(fx *Effects) { d.Peers(d.now, hosts(holders...), fx) })
}

func (d *download) has(i int, pieces ...int) string {
	present := make([]bool, 64)
	for _, p := range pieces {
		present[p] = true
	}
	return effects(func(fx *Effects) { d.Has(d.now, i, SetOf(present), fx) })
}

// wait calls Tick after each second of the duration.
func (d *download) wait(duration time.Duration) string { return d.flow(duration, 0) }

// flow is like wait, but source 1 sends some bytes of piece 0 before each Tick.
func (d *download) flow(duration time.Duration, bytesPerSecond int) string {
	return effects(func(fx *Effects) {
		for range duration / time.Second {
			d.now = d.now.Add(time.Second)
			if bytesPerSecond > 0 {
				d.Arriving(d.now, 1, 0, bytesPerSecond)
			}
			d.Tick(d.now, fx)
		}
	})
}

// asks returns only the requests among some effects.
func asks(all string) string {
	if at := strings.Index(all, "ask"); at >= 0 {
		return all[at:]
	}
	return ""
}
