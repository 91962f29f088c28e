package node

import (
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// broadcastDomain runs engines that hear each other's requests one step later, and nothing else.
type broadcastDomain struct {
	engines  []*Engine
	now      mono.Time
	inFlight int
	answers  int
}

const broadcastStep = 10 * time.Millisecond

func (d *broadcastDomain) start(t *testing.T, cfg Config) *Engine {
	t.Helper()
	cfg.ID = zre.ID{1}
	cfg.Seed = uint64(len(d.engines))
	cfg.Beacon = true
	cfg.Port = 40000
	e, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	e.Start(d.now, new(Effects))
	d.engines = append(d.engines, e)
	return e
}

// run lets time pass, with a number of forged requests in each step, and counts what the engines send.
func (d *broadcastDomain) run(length time.Duration, forged int) (requests, beacons int) {
	var fx Effects
	for range length / broadcastStep {
		d.now = d.now.Add(broadcastStep)
		arriving := d.inFlight + forged
		d.inFlight = 0
		for _, e := range d.engines {
			for range arriving {
				e.Step(d.now, &Heard{}, &fx)
			}
			if d.now >= e.Next() {
				e.Step(d.now, &Tick{}, &fx)
			}
			if fx.RequestsBeacons {
				d.inFlight++
			}
			if fx.AnswersRequest {
				d.answers++
			}
			beacons += len(fx.Beacons)
			fx.Reset()
		}
		requests += d.inFlight
	}
	return requests, beacons
}

func TestAThousandLeavesCauseFewBeacons(t *testing.T) {
	var d broadcastDomain
	d.start(t, Config{Interval: 30 * time.Second, LowPower: true})
	d.run(100*time.Second, 0)
	for range 1000 {
		d.start(t, Config{Leaf: true})
	}
	requests, beacons := d.run(10*time.Second, 0)
	t.Logf("%d requests and %d beacons", requests, beacons)
	if requests > 200 || beacons != 5 {
		t.Errorf("got %d requests and %d beacons in 10 s, want at most 200 and exactly 5", requests, beacons)
	}
}

func TestForgedRequestsAreNotAmplified(t *testing.T) {
	for _, c := range []struct {
		cfg  Config
		want int
	}{{Config{Interval: slowInterval}, 10}, {Config{Interval: 4 * time.Second}, 5}, {Config{Interval: time.Hour, Leaf: true}, 0}} {
		var d broadcastDomain
		d.start(t, c.cfg)
		d.run(time.Second, 0)
		if requests, beacons := d.run(20*time.Second, 5); requests > 0 || beacons != c.want {
			t.Errorf("interval %s: got %d requests and %d beacons, want 0 and %d", c.cfg.Interval, requests, beacons, c.want)
		}
	}
}

func TestOneRequestCausesOneBeacon(t *testing.T) {
	var d broadcastDomain
	d.start(t, Config{Interval: time.Hour})
	d.run(10500*time.Millisecond, 0)
	_, prompt := d.run(broadcastStep, 1)
	if _, later := d.run(time.Minute, 0); prompt != 1 || later != 0 {
		t.Errorf("got %d beacons at once and %d later, want 1 and 0", prompt, later)
	}
}

func TestALoneLeafSearchesForAMinuteAfterEachChange(t *testing.T) {
	var d broadcastDomain
	e := d.start(t, Config{Leaf: true, LowPower: true})
	for _, change := range []Input{&Tick{}, &Woke{}, &Addrs{Own: []netip.Prefix{netip.MustParsePrefix("10.0.0.1/24")}}} {
		e.Step(d.now, change, new(Effects))
		if first, _ := d.run(firstRequestDelay+maxStagger, 0); first != 1 {
			t.Errorf("after %s: got %d first requests, want 1", change, first)
		}
		if repeats, _ := d.run(searchTime, 0); repeats < 29 || repeats > 60 {
			t.Errorf("after %s: got %d more requests, want 29 to 60", change, repeats)
		}
		if late, _ := d.run(time.Minute, 0); late > 0 {
			t.Errorf("after %s: got %d requests in the second minute", change, late)
		}
	}
}

func TestALeafWithSlowBeaconsSoonSpreadsItsDials(t *testing.T) {
	l := startLeafState(Config{Leaf: true, MeshSize: 1000, Interval: 30 * time.Second})
	if l.spreadDelay(mono.Time(3*time.Second)) == 0 {
		t.Error("all leaves would dial a gateway together that boots 3 s after them")
	}
}

func TestOnlyLosslessLowPowerSessionsDelayKeepAlives(t *testing.T) {
	for _, c := range []struct {
		isLowPower bool
		header     string
		want       int
	}{{true, " X-ZYRE-ACKS=1", 1}, {false, " X-ZYRE-ACKS=1", 0}, {true, "", 0}} {
		s := &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, LowPower: c.isLowPower}}
		s.outputOf(t, "start", "10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob X-ZYRE-SESSION=b0b,1,0,0"+c.header)
		var fx Effects
		for s.e.Next() < mono.Time(10*time.Second) {
			s.e.Step(s.e.Next(), &Tick{}, &fx)
		}
		if got := fx.PingedLinks; len(got) != c.want {
			t.Errorf("%+v: got the links %v", c, got)
		}
	}
}

func TestALeafWithSlowBeaconsListensUntilAGatewayAnswers(t *testing.T) {
	s := &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Leaf: true, Interval: 30 * time.Second}}
	for _, step := range []struct {
		line string
		want LeafStatus
	}{
		{"start", LeafStatus{IsIncomplete: true, AwaitsAnswers: true, AwaitsBeacons: true}},
		{"run 2.8s", LeafStatus{IsIncomplete: true, AwaitsAnswers: true, AwaitsBeacons: true}},
		{"run 2.9s", LeafStatus{IsIncomplete: true, AwaitsBeacons: true}},
		{"3s meet-paths E0000000 in2 endpoint tcp://10.0.0.9:5000 groups [] status 0 name gateway", LeafStatus{IsIncomplete: true, AwaitsBeacons: true}},
		{"5s heard E0000000 port 5000 from 10.0.0.9", LeafStatus{AwaitsBeacons: true}},
		{"run 30.3s", LeafStatus{}},
	} {
		s.outputOf(t, step.line)
		if got := s.e.Leaves(s.now); got != step.want {
			t.Errorf("after %q, the status is %+v, want %+v", step.line, got, step.want)
		}
	}
}

func TestOnlyARequestedBeaconIsAnAnswer(t *testing.T) {
	var d broadcastDomain
	d.start(t, Config{Interval: 30 * time.Second})
	d.run(10*time.Second, 0)
	d.run(20*time.Second, 1)
	d.run(2*time.Minute, 0)
	if d.answers != 11 {
		t.Errorf("got %d answers to 20 s of requests, want 11", d.answers)
	}
}

func TestANodeWithFrequentBeaconsAnswersAboutEveryTwoSeconds(t *testing.T) {
	for _, interval := range []time.Duration{time.Second, LowPowerInterval} {
		var d broadcastDomain
		d.start(t, Config{Interval: interval})
		d.run(10*time.Second, 0)
		d.run(20*time.Second, 1)
		d.run(2*time.Minute, 0)
		if d.answers < 10 || d.answers > 12 {
			t.Errorf("with an interval of %v, got %d answers to 20 s of requests", interval, d.answers)
		}
	}
}

func TestOnlyTheRulesAboutSilenceScaleWithSlowBeacons(t *testing.T) {
	cfg := &Config{Interval: 30 * time.Second}
	got := [...]time.Duration{timing{cfg: cfg, peers: 2000}.beaconSpacing(), cfg.recoveryTime(), cfg.beaconTimeout()}
	if want := [...]time.Duration{2 * time.Second, 3500 * time.Millisecond, 75 * time.Second}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestALowPowerNodeAcknowledgesARareMessageSoon(t *testing.T) {
	for _, isLowPower := range []bool{false, true} {
		s := &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, LowPower: isLowPower}}
		s.outputOf(t, "start", "10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name bob X-ZYRE-SESSION=b0b,1,0,0 X-ZYRE-ACKS=1")
		p := s.e.peers.sorted[0]
		for _, step := range []struct {
			at     time.Duration
			isRare bool
		}{{2 * time.Second, true}, {2900 * time.Millisecond, false}, {4 * time.Second, true}} {
			s.outputOf(t, "run "+step.at.String())
			s.e.oweAck(s.now, p, 1, 0)
			want := ackDelay
			if isLowPower && step.isRare {
				want = promptAckDelay
			}
			if got := p.recv.acks.dueAt.Sub(s.now); got != want {
				t.Errorf("low power %t, at %v: the report is due after %v, want %v", isLowPower, step.at, got, want)
			}
		}
	}
}

// Requests can be lost, so the beacon of one gateway says nothing about the others.
func TestALeafRequestsBeaconsUntilAGatewayRepeatsOne(t *testing.T) {
	s := &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Leaf: true, Interval: 30 * time.Second, LowPower: true}}
	const beacon = " heard E0000000 port 5000 from 10.0.0.9"
	s.outputOf(t, "start", "1s meet-paths E0000000 in2 endpoint tcp://10.0.0.9:5000 groups [] status 0 name gateway",
		"1s"+beacon, "1.3s"+beacon, "run 10s")
	if !s.e.Leaves(s.now).IsIncomplete || s.e.search.endsAt < s.now {
		t.Error("the leaf no longer listens, or no longer requests beacons")
	}
	s.outputOf(t, "10s"+beacon, "run 14s")
	if s.e.Leaves(s.now).IsIncomplete || s.e.search.endsAt > s.now {
		t.Error("the leaf still listens, or still requests beacons")
	}
}
