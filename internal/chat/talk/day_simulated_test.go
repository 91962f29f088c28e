package talk

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

var (
	dayHours = flag.Int("hours", 1, "length of the day of TestADayInTheOffice")
	daySeeds = flag.Int("seeds", 1, "seeds of TestADayInTheOffice and TestChatOverEveryPath")
)

// An office is a group of simulated users, and the messages that they have sent.
type office struct {
	t        *testing.T
	lan      *zyretest.LAN
	rng      *rand.Rand
	desks    []*desk
	backAt   map[*desk]time.Time // when each offline machine restarts
	said     []string
	whispers map[*desk][]string // by receiver
}

func newOffice(t *testing.T, lan *zyretest.LAN, seed uint64) *office {
	return &office{
		t: t, lan: lan, rng: rand.New(rand.NewPCG(seed, 1)),
		backAt: map[*desk]time.Time{}, whispers: map[*desk][]string{},
	}
}

func TestADayInTheOffice(t *testing.T) {
	long.Only(t)
	for seed := range uint64(*daySeeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				o := newOffice(t, lan, seed)
				for i := range 10 {
					o.desks = append(o.desks, addDesk(t, lan, fmt.Sprint("p", i), func(d *desk) {
						d.cfg.Interval = 5 * time.Second // most of the work of a simulated day is beacons
					}))
				}
				o.desks[0].setSkew(-30 * 365 * 24 * time.Hour)
				o.desks[1].setSkew(5 * time.Hour)
				o.play(time.Duration(*dayHours) * time.Hour)
				o.check()
			})
		})
	}
}

// play lets people talk while others are offline for up to a third of the day.
func (o *office) play(day time.Duration) {
	for end := time.Now().Add(day); time.Now().Before(end); {
		time.Sleep(time.Duration(1+o.rng.IntN(20)) * time.Second)
		d := o.desks[o.rng.IntN(len(o.desks))]
		if back, isOff := o.backAt[d]; isOff {
			if time.Now().After(back) {
				delete(o.backAt, d)
				d.Start()
			}
			continue
		}
		switch n := o.rng.IntN(100); {
		case n < 6:
			[]func(){d.Stop, d.Kill, d.PowerOff}[n%3]()
			longest := []time.Duration{time.Minute, day / 3}[n/3]
			o.backAt[d] = time.Now().Add(time.Duration(o.rng.Int64N(int64(longest))))
		case n < 9:
			o.lan.Partition(d.Host, o.desks[(slices.Index(o.desks, d)+1)%len(o.desks)].Host)
		case n < 11:
			o.lan.Heal()
		case n < 35:
			o.whisper(d, o.desks[o.rng.IntN(len(o.desks))])
		default:
			o.said = append(o.said, fmt.Sprint("message ", len(o.said)))
			d.say(o.said[len(o.said)-1])
		}
	}
	o.lan.Heal()
	for _, d := range o.desks {
		d.Start()
	}
	time.Sleep(5 * time.Minute)
}

func (o *office) whisper(from, to *desk) {
	if from != to {
		text := fmt.Sprintf("%s to %s, %d", from, to, len(o.whispers[to]))
		o.whispers[to] = append(o.whispers[to], text)
		from.whisper(to.String(), text)
	}
}

func (o *office) check() {
	first := texts(o.desks[0].seat().Messages(FirstRoom, -1))
	if !slices.Equal(slices.Sorted(slices.Values(first)), slices.Sorted(slices.Values(o.said))) {
		o.t.Fatalf("the history has %d messages, and %d were said", len(first), len(o.said))
	}
	count := 0
	for _, d := range o.desks {
		d.want(FirstRoom, first...)
		var got []string
		for _, m := range d.seat().Messages(Whispers, -1) {
			if !m.Own {
				got = append(got, m.Text)
			} else if m.State != Delivered {
				o.t.Errorf("%q is %s: %s", m.Text, m.State, m.Reason)
			}
		}
		shown := d.shown(Said)
		for _, text := range o.whispers[d] {
			if times := len(shown) - len(slices.DeleteFunc(slices.Clone(shown), func(s string) bool { return s == text })); times != 1 {
				o.t.Errorf("%q was shown %d times", text, times)
			}
		}
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(o.whispers[d]))) {
			o.t.Errorf("%s has the whispers %q, want %q", d, got, o.whispers[d])
		}
		count += len(got)
	}
	o.t.Logf("%d messages, %d whispers", len(o.said), count)
}
