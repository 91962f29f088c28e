package shared

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var (
	megabit = zyretest.Link{Rate: 125_000, Delay: 5 * time.Millisecond}
	modem   = zyretest.Link{Rate: 8000}
	far     = zyretest.Link{Delay: 500 * time.Millisecond}
	picture = bytes.Repeat([]byte("0123456789"), 40_000)
)

// pair is two connected hosts.
type pair struct {
	*testing.T
	lan      *zyretest.LAN
	ann, bob *meshtest.Host
	maps     []*Map
}

func simulatePair(t *testing.T, link zyretest.Link, test func(p *pair)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := &pair{T: t, lan: lan, ann: meshtest.AddHost(lan, "ann"), bob: meshtest.AddHost(lan, "bob")}
		defer func() {
			for _, m := range p.maps {
				m.Close(context.Background())
			}
		}()
		time.Sleep(time.Second)
		lan.SetLink(p.ann.Host, p.bob.Host, link)
		lan.SetLink(p.bob.Host, p.ann.Host, link)
		test(p)
	})
}

func (p *pair) open(h *meshtest.Host) *Map {
	ctx, cancel := context.WithTimeout(p.Context(), 2*time.Minute)
	defer cancel()
	m := check.Must(Open(ctx, h.Mesh, "m", Options{}))
	p.maps = append(p.maps, m)
	return m
}

// await fails the test unless a key gets a value in time.
func (p *pair) await(m *Map, key string, value []byte, limit time.Duration) {
	p.Helper()
	for began := time.Now(); time.Since(began) <= limit; time.Sleep(10 * time.Millisecond) {
		if e, _ := m.Get(key); bytes.Equal(e.Value, value) {
			return
		}
	}
	p.Fatalf("%s lacks its value after %v", key, limit)
}

func TestANewcomerWaitsForASlowMember(t *testing.T) {
	for _, link := range []zyretest.Link{megabit, modem, far} {
		simulatePair(t, link, func(p *pair) {
			p.open(p.ann).Set(p.Context(), "picture", picture)
			p.bob.Stop()
			time.Sleep(5 * time.Second)
			p.bob.Start()
			p.await(p.open(p.bob), "picture", picture, 0)
		})
	}
}

// The member here is like an older one with a large map: it announces nothing, and answers late.
func TestAMemberWithoutPut(t *testing.T) {
	simulatePair(t, megabit, func(p *pair) {
		old := engine.NewMap(p.ann.ID(), Limits{})
		old.Set(time.Now().UnixMilli(), "key", []byte("value"), 0, false)
		check.Must(p.ann.Mesh.Serve("map/m.sync", func(ctx context.Context, r *service.Request) ([]byte, error) {
			p.ann.Mesh.Call(ctx, "map/m.sync", nil, service.To(r.Caller))
			time.Sleep(30 * time.Second)
			return old.Get("key").Message(), nil
		}))
		m := p.open(p.bob)
		p.await(m, "key", []byte("value"), 0)
		p.wantShout(m, p.ann)
	})
}

// wantShout checks that a host hears a large value as one shout.
func (p *pair) wantShout(writer *Map, at *meshtest.Host) {
	heard := make(chan bool, 8)
	check.Must(at.Mesh.HandleMap("@map/m", func(_ zyre.ID, message []byte) { heard <- bytes.HasSuffix(message, picture) }))
	writer.Set(p.Context(), "picture", picture)
	time.Sleep(15 * time.Second)
	if len(heard) != 1 || !<-heard {
		p.Error("want one shout with the value")
	}
}

func TestAListenerHearsLargeValues(t *testing.T) {
	simulatePair(t, megabit, func(p *pair) {
		m := p.open(p.ann)
		p.bob.Mesh.Node().Join("@map/m")
		time.Sleep(time.Second)
		p.wantShout(m, p.bob)
	})
}

func TestASilentMemberLosesItsTurn(t *testing.T) {
	simulatePair(t, megabit, func(p *pair) {
		p.open(p.ann)
		p.open(p.bob).Set(p.Context(), "key", []byte("value"))
		cat := meshtest.AddHost(p.lan, "cat")
		time.Sleep(time.Second)
		p.lan.Partition(p.ann.Host)
		began := time.Now()
		p.await(p.open(cat), "key", []byte("value"), 0)
		if took := time.Since(began); took > 3*time.Second {
			p.Errorf("Open takes %v", took)
		}
	})
}

func TestSmallValuesOvertakeALargeOne(t *testing.T) {
	simulatePair(t, megabit, func(p *pair) {
		reader, writer := p.open(p.ann), p.open(p.bob)
		writer.Set(p.Context(), "picture", picture)
		for i := range byte(4) {
			time.Sleep(500 * time.Millisecond)
			writer.Set(p.Context(), "small", []byte{i})
			p.await(reader, "small", []byte{i}, 300*time.Millisecond)
		}
		p.await(reader, "picture", picture, 2*time.Second)
	})
}

// A writer produces twice the link's bandwidth, for 20 s.
func TestOnlyTheNewestValueWaits(t *testing.T) {
	long.Only(t)
	for size, limit := range map[int]time.Duration{2500: time.Second, 25_000: 1500 * time.Millisecond} {
		simulatePair(t, megabit, func(p *pair) {
			reader, writer := p.open(p.ann), p.open(p.bob)
			var value []byte
			for i := range 5_000_000 / size {
				time.Sleep(time.Duration(size) * time.Second / 250_000)
				value = fmt.Appendf(nil, "%*d", size, i)
				writer.Set(p.Context(), "reading", value)
			}
			// A bound value must not replace the shared one, which returns when its writer leaves.
			writer.Set(p.Context(), "reading", picture[:size], Bound())
			p.await(reader, "reading", picture[:size], limit)
			writer.Close(p.Context())
			p.await(reader, "reading", value, time.Second)
		})
	}
}

func TestCloseLosesNoValueAndLeavesNoBoundOne(t *testing.T) {
	for _, patience := range []time.Duration{0, time.Second, time.Minute} {
		simulatePair(t, megabit, func(p *pair) {
			reader, writer := p.open(p.ann), p.open(p.bob)
			writer.Set(p.Context(), "picture", picture)
			writer.Set(p.Context(), "bound/large", picture, Bound())
			for i := range 100 {
				writer.Set(p.Context(), fmt.Sprint("bound/", i), picture[:4000], Bound())
			}
			ctx, cancel := context.WithTimeout(p.Context(), patience)
			defer cancel()
			writer.Close(ctx)
			time.Sleep(20 * time.Second)
			p.await(reader, "picture", picture, 0)
			for key := range reader.All("bound/") {
				p.Fatalf("%s has outlived its member", key)
			}
		})
	}
}

func TestALargeValueSurvivesAnOutage(t *testing.T) {
	simulatePair(t, megabit, func(p *pair) {
		reader, writer := p.open(p.ann), p.open(p.bob)
		writer.Set(p.Context(), "picture", picture)
		time.Sleep(time.Second)
		p.lan.Partition(p.ann.Host)
		time.Sleep(15 * time.Second)
		p.lan.Heal()
		p.await(reader, "picture", picture, 5*time.Second)
	})
}

func TestPutRefusesWrongLengths(t *testing.T) {
	for _, body := range []string{"\x00", "\x00\x00\x00\x02x", "\xff\xff\xff\xffx"} {
		_, err := new(Map).servePut(t.Context(), &service.Request{Body: []byte(body)})
		if failure, ok := errors.AsType[*service.Failure](err); !ok || failure.Code != 400 {
			t.Errorf("%q: got %v, want failure 400", body, err)
		}
	}
}
