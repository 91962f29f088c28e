package actor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// asHouse is an environment variable that makes the test binary run Serve.
const asHouse = "ZYRE_ACTOR_SERVE"

func TestMain(m *testing.M) {
	if os.Getenv(asHouse) != "" {
		if err := Serve(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	long.Overlap()
	hosttest.Main(m)
}

const testTime = time.Minute

func soon(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), testTime)
	t.Cleanup(cancel)
	return ctx
}

// tape is a Sink that keeps all records, and lets tests wait for them.
type tape struct {
	mu    sync.Mutex
	list  []history.Record // guarded by mu
	times int              // guarded by mu; calls of Time
	news  chan struct{}    // guarded by mu; closed and replaced by every record
	ended chan struct{}
}

func newTape() *tape { return &tape{news: make(chan struct{}), ended: make(chan struct{})} }

func (p *tape) Record(r *history.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.list = append(p.list, *r)
	close(p.news)
	p.news = make(chan struct{})
}

func (p *tape) Time(int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.times++
}

func (p *tape) End() { close(p.ended) }

// await waits for a record and returns it.
func (p *tape) await(t *testing.T, what string, match func(*history.Record) bool) history.Record {
	t.Helper()
	late := time.After(testTime)
	for {
		p.mu.Lock()
		at, news := slices.IndexFunc(p.list, func(r history.Record) bool { return match(&r) }), p.news
		var found history.Record
		if at >= 0 {
			found = p.list[at]
		}
		p.mu.Unlock()
		if at >= 0 {
			return found
		}
		select {
		case <-news:
		case <-late:
			t.Fatalf("no %s in\n%s", what, p)
		}
	}
}

func (p *tape) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var b strings.Builder
	for i := range p.list {
		fmt.Fprintln(&b, &p.list[i])
	}
	return b.String()
}

// of returns the kinds of a node's records, in order.
func (p *tape) of(id zre.ID) (kinds []history.Kind) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range p.list {
		if p.list[i].Node == id {
			kinds = append(kinds, p.list[i].Kind)
		}
	}
	return kinds
}

func kindOf(id zre.ID, k history.Kind) func(*history.Record) bool {
	return func(r *history.Record) bool { return r.Node == id && r.Kind == k }
}

// testMesh gives the actors of a test their own mesh.
type testMesh struct {
	t    *testing.T
	port int
	n    byte
}

func newTestMesh(t *testing.T) *testMesh {
	t.Helper()
	c, err := net.ListenPacket("udp4", ":0")
	check.NoError(t, err)
	defer func() { _ = c.Close() }()
	return &testMesh{t: t, port: c.LocalAddr().(*net.UDPAddr).Port}
}

func (v *testMesh) spec(name string, talk Talk) Spec {
	v.n++
	return Spec{
		Name: name, ID: zre.ID{v.n, 15: 1}.String(), Life: 1, Mesh: "test", Interface: "lo", BeaconPort: v.port,
		Seed: uint64(v.n), Talk: talk,
	}
}

// house returns a House in the process of the test.
func (v *testMesh) house(sink Sink) *House {
	h := NewHouse(NewRecorder(sink))
	v.t.Cleanup(func() { check.NoError(v.t, h.Close()) })
	return h
}

// process returns a home in another process.
func (v *testMesh) process(sink Sink) *Process {
	v.t.Helper()
	self, err := os.Executable()
	check.NoError(v.t, err)
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), asHouse+"=yes")
	cmd.Stderr = os.Stderr
	p, err := StartProcess(cmd, sink)
	check.NoError(v.t, err)
	v.t.Cleanup(func() { check.NoError(v.t, p.Kill()) })
	return p
}

func launch(t *testing.T, h Home, s Spec) zre.ID {
	t.Helper()
	place, err := Launch(soon(t), h, s)
	check.NoError(t, err)
	if place.ID != s.ID || len(place.Endpoints) == 0 {
		t.Errorf("%s is at %+v", s.Name, place)
	}
	id, err := zre.ParseID(s.ID)
	check.NoError(t, err)
	return id
}

func TestActorsTalk(t *testing.T) {
	t.Parallel()
	v, tape := newTestMesh(t), newTape()
	h := v.house(tape)
	chatty := Talk{Greet: true, Answer: true, Churn: 1, Every: 10 * time.Millisecond, Size: 300}
	a, b := launch(t, h, v.spec("a", chatty)), launch(t, h, v.spec("b", chatty))
	for _, id := range []zre.ID{a, b} {
		for _, k := range []history.Kind{
			history.Up, history.Enter, history.Whispered, history.Whisper, history.Joined, history.Join, history.Shouted, history.Left,
		} {
			r := tape.await(t, id.String()+" "+k.String(), kindOf(id, k))
			if r.Reason != "" || r.At == 0 {
				t.Errorf("%s", &r)
			}
		}
	}
	peers, err := Peers(soon(t), h, "a")
	check.NoError(t, err)
	if len(peers) != 1 || peers[0].ID != b || peers[0].State != zyre.Ready {
		t.Errorf("a's peers: %+v", peers)
	}
	check.NoError(t, Dismiss(soon(t), h, "b"))
	exit := tape.await(t, "EXIT", kindOf(a, history.Exit))
	if exit.Peer != b || exit.Reason != zyre.ReasonGoodbye {
		t.Errorf("%s", &exit)
	}
	if of := tape.of(b); of[0] != history.Up || of[len(of)-1] != history.Closed {
		t.Errorf("b's records begin with %s and end with %s", of[0], of[len(of)-1])
	}
	tape.await(t, "whisper to one that has left", kindOf(a, history.Refused))
}

func TestProbes(t *testing.T) {
	v, tape := newTestMesh(t), newTape()
	h := v.house(tape)
	launch(t, h, v.spec("a", Talk{}))
	b := launch(t, h, v.spec("b", Talk{}))
	ctx := soon(t)
	var took time.Duration
	check.NoError(t, h.Do(ctx, Ask{Do: Reach, Name: "a", Peer: b.String(), Within: testTime}, &took))
	if took <= 0 {
		t.Errorf("reached after %v", took)
	}
	var each []time.Duration
	check.NoError(t, h.Do(ctx, Ask{Do: Probe, Name: "a", Peer: b.String(), Count: 20, Within: testTime}, &each))
	if len(each) != 20 || slices.Min(each) <= 0 {
		t.Errorf("%v", each)
	}
	// A node whose application is paused doesn't answer until it resumes.
	check.NoError(t, h.Do(ctx, Ask{Do: Pause, Name: "b"}, nil))
	err := h.Do(ctx, Ask{Do: Reach, Name: "a", Peer: b.String(), Within: 200 * time.Millisecond}, nil)
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a paused application: %v", err)
	}
	check.NoError(t, h.Do(ctx, Ask{Do: Resume, Name: "b"}, nil))
	check.NoError(t, h.Do(ctx, Ask{Do: Reach, Name: "a", Peer: b.String(), Within: testTime}, nil))
	check.NoError(t, h.Do(ctx, Ask{Do: Say, Name: "a", Peer: b.String(), Count: 3}, nil))
	tape.await(t, "third whisper", func(r *history.Record) bool { return kindOf(b, history.Whisper)(r) && r.Seq >= 3 })
	check.NoError(t, h.Do(ctx, Ask{Do: Hush, Name: "b"}, nil))
}

func TestKilledAndSuspendedProcesses(t *testing.T) {
	v, tape := newTestMesh(t), newTape()
	here := v.house(tape)
	a := launch(t, here, v.spec("a", Talk{}))
	theirs := newTape()
	p := v.process(theirs)
	b := launch(t, p, v.spec("b", Talk{Every: time.Millisecond}))
	theirs.await(t, "whisper of b", kindOf(b, history.Whispered))
	check.NoError(t, here.Do(soon(t), Ask{Do: Reach, Name: "a", Peer: b.String(), Within: testTime}, nil))
	if err := p.Suspend(); !errors.Is(err, errors.ErrUnsupported) {
		check.NoError(t, err)
		// The process takes a moment to stop. Then nothing answers.
		for err, late := error(nil), soon(t); err == nil && late.Err() == nil; {
			err = here.Do(soon(t), Ask{Do: Reach, Name: "a", Peer: b.String(), Within: 200 * time.Millisecond}, nil)
			if err != nil && !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("a suspended process: %v", err)
			}
		}
		check.NoError(t, p.Wake())
		check.NoError(t, here.Do(soon(t), Ask{Do: Reach, Name: "a", Peer: b.String(), Within: testTime}, nil))
	}
	check.NoError(t, p.Kill())
	<-theirs.ended
	if exit := tape.await(t, "EXIT", kindOf(a, history.Exit)); exit.Peer != b {
		t.Errorf("%s", &exit)
	}
	if err := p.Do(soon(t), Ask{Do: View, Name: "b"}, nil); !errors.Is(err, ErrProcess) {
		t.Errorf("asking a dead process: %v", err)
	}
	check.NoError(t, p.Kill())
}

func TestProcessesExitGracefully(t *testing.T) {
	v, tape := newTestMesh(t), newTape()
	p := v.process(tape)
	a := launch(t, p, v.spec("a", Talk{}))
	tape.await(t, "time", func(*history.Record) bool { return true })
	if err := p.Do(soon(t), Ask{Do: Probe, Name: "a", Peer: a.String(), Count: 1, Within: time.Nanosecond}, nil); err == nil {
		t.Error("a probe was answered within a nanosecond")
	}
	stopped, cancel := context.WithCancel(soon(t))
	cancel()
	if err := p.Do(stopped, Ask{Do: Reach, Name: "a", Peer: zre.ID{9}.String(), Within: time.Hour}, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("given up: %v", err)
	}
	check.NoError(t, p.End(testTime))
	if of := tape.of(a); of[len(of)-1] != history.Closed {
		t.Errorf("%v", of)
	}
}

func TestHouseRejectsInvalidRequests(t *testing.T) {
	v := newTestMesh(t)
	h := v.house(newTape())
	spec := v.spec("a", Talk{})
	launch(t, h, spec)
	for _, ask := range []Ask{
		{Do: Start}, {Do: Start, Spec: &Spec{Name: "x", ID: "x"}}, {Do: Start, Spec: &spec},
		{Do: Start, Spec: &Spec{Name: "x", ID: spec.ID, Talk: Talk{Size: -1}}},
		{Do: Start, Spec: &Spec{Name: "x", ID: spec.ID, Interface: "lo", Interval: 1}},
		{Do: View, Name: "nobody"}, {Do: Reach, Name: "a", Peer: "x"}, {Do: "dance", Name: "a", Peer: spec.ID},
		{Do: Probe, Name: "a", Peer: spec.ID, Count: maxProbes + 1},
	} {
		if err := h.Do(soon(t), ask, nil); err == nil {
			t.Errorf("%+v is possible", ask)
		}
	}
}

func TestAProgramThatDoesNotServe(t *testing.T) {
	self, err := os.Executable()
	check.NoError(t, err)
	p, err := StartProcess(exec.Command(self, "-test.run=^$"), newTape())
	check.NoError(t, err)
	if err := p.Do(soon(t), Ask{Do: View}, nil); !errors.Is(err, ErrProcess) {
		t.Errorf("%v", err)
	}
	check.NoError(t, p.Kill())
}
