package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

func equal[T comparable](t *testing.T, got []T, want ...T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// harness drives an engine. It writes messages as "TOPIC=PAYLOAD", with a "!" in front if they are retained.
type harness struct {
	*Engine
	t   *testing.T
	now mono.Time
}

const status = "!zyre/bridges/gw=online"

func newHarness(t *testing.T) *harness {
	profile := Profile{Started: 10, Export: []string{"#"}, Import: []string{"t/+", "+/x"}, Maps: []string{"m"}}
	return &harness{t: t, Engine: New(Config{Profile: profile, ID: "ME", Name: "gw", Prefix: "zyre", MaxMessages: 100, MaxBytes: 4 << 20})}
}

// started returns an engine that has connected and published its status.
func started(t *testing.T) *harness {
	h := newHarness(t)
	h.connect()
	h.pass(settleTime)
	h.wantExports(status)
	return h
}

func (h *harness) connect() { h.Connected(h.now, 1<<28) }

func (h *harness) pass(d time.Duration) {
	h.now = h.now.Add(d)
	h.Tick(h.now)
}

func parse(text string) Message {
	text, retain := strings.CutPrefix(text, "!")
	topic, payload, _ := strings.Cut(text, "=")
	return Message{Topic: topic, Payload: []byte(payload), Retain: retain}
}

func (h *harness) mesh(messages ...string) {
	for _, m := range messages {
		h.FromMesh("NODE", parse(m))
	}
}

func (h *harness) broker(messages ...string) {
	for _, m := range messages {
		h.FromBroker(Incoming{Message: parse(m), IsImport: true})
	}
}

// state passes on retained messages that a bridge has written.
func (h *harness) state(writer string, messages ...string) {
	for _, m := range messages {
		h.FromBroker(Incoming{Message: parse(m), Bridge: writer, State: "zyre"})
	}
}

func takeAll(next func() (Message, bool), each func()) (messages []string) {
	for m, ok := next(); ok; m, ok = next() {
		text := map[bool]string{true: "!"}[m.Retain] + m.Topic + "=" + string(m.Payload)
		if m.IsWithdrawal {
			text = "withdraw " + m.Topic
		}
		messages = append(messages, text)
		each()
	}
	return messages
}

// send returns the exports without acknowledging them.
func (h *harness) send() []string { return takeAll(h.NextExport, func() {}) }

func (h *harness) wantExports(want ...string) {
	h.t.Helper()
	equal(h.t, takeAll(h.NextExport, func() { h.Acknowledged("") }), want...)
}

func (h *harness) wantImports(want ...string) {
	h.t.Helper()
	equal(h.t, takeAll(h.NextImport, func() {}), want...)
}

func (h *harness) wantDrops(want ...string) {
	h.t.Helper()
	var got []string
	for _, d := range h.TakeDrops(h.now) {
		got = append(got, fmt.Sprintf("%s %d %s: %s", d.Direction, d.Count, d.Topic, d.Reason))
	}
	equal(h.t, got, want...)
}

func TestMessagesWaitUntilTheConnectionHasSettled(t *testing.T) {
	h := newHarness(t)
	h.mesh("a=1")
	h.pass(time.Hour)
	h.wantExports()
	equal(t, []int{h.Deliverable(Export) + h.Deliverable(Import)}, 0)
	h.connect()
	h.broker("t/a=2")
	h.pass(settleTime - 1)
	h.wantExports(status)
	h.wantImports()
	equal(t, []int{h.Deliverable(Export) + h.Deliverable(Import)}, 2)
	equal(t, []bool{h.IsStarted()}, false)
	h.pass(1)
	equal(t, []bool{h.IsStarted()}, true)
	h.wantExports("a=1")
	h.mesh("a=3", "a=4")
	h.Disconnected()
	equal(t, []int{h.Deliverable(Export) + h.Deliverable(Import)}, 1)
	h.wantImports("t/a=2")
	h.wantExports()
}

func TestFiltersSelectMessages(t *testing.T) {
	h := started(t)
	h.mesh("$CONTROL/x=1", "zyre/nodes/a=online", "zyre/bridges/b=online", "zyre/other=2", "a\uffff=3")
	h.wantExports("zyre/other=2")
	h.wantDrops("export 2 zyre/bridges/b: the topic is reserved for presence",
		"export 1 a\uffff: an MQTT topic must be UTF-8 without control characters or noncharacters")
	h.broker("t/x=1", "u/y=2", "!u/x=3")
	h.FromBroker(Incoming{Message: parse("t/x=the copy for another subscription")})
	h.wantImports("t/x=1", "u/x=3")
}

func TestMessagesOfBridgesDoNotReturn(t *testing.T) {
	h := started(t)
	h.Entered("OTHER", "key", "other", Profile{Started: 11}.Header())
	h.Exited("OTHER", "other")
	h.wantExports("!zyre/nodes/other=offline")
	for _, bridge := range []string{"ME", "OTHER", "FOREIGN"} {
		h.FromMesh(bridge, parse("t/a="+bridge))
		h.FromBroker(Incoming{Message: parse("t/a=" + bridge), Bridge: bridge, IsImport: true})
		h.FromBroker(Incoming{Message: parse("t/a=key"), Bridge: bridge, State: "any", IsImport: true})
	}
	h.wantExports("t/a=FOREIGN")
	h.wantImports("t/a=FOREIGN")
}

func TestBufferLimits(t *testing.T) {
	h := started(t)
	h.cfg.MaxMessages = 3
	h.cfg.MaxBytes = 8
	h.mesh("a=1", "b=2", "c=3")
	h.wantDrops()
	h.mesh("d=4")
	h.wantExports("b=2", "c=3", "d=4")
	h.broker("t/a=1", "t/b=2")
	h.wantImports("t/a=1", "t/b=2")
	h.broker("t/a=1", "t/b=22", "t/c=123456")
	h.wantImports("t/b=22")
	h.broker("t/c=12345")
	h.wantImports("t/c=12345")
	h.wantDrops("export 1 a: the buffer is full", "import 1 t/a: the buffer is full", "import 1 t/c: the message is larger than the buffer")
}

func TestDropsAreReportedAtALimitedRate(t *testing.T) {
	h := started(t)
	h.Drop(Export, "a", "why", 1)
	h.wantDrops("export 1 a: why")
	h.Drop(Export, "b", "why", 2)
	h.Drop(Export, "c", "why", 3)
	h.pass(dropInterval - 1)
	h.wantDrops()
	h.pass(1)
	h.wantDrops("export 5 c: why")

	h.Drop(Export, "d", "why", 1)
	h.mesh("a=1")
	h.SetKey("m", "k", []byte("1"), Version{})
	h.send()
	h.mesh("b=1")
	h.broker("t/a=1")
	h.Disconnected()
	h.Stop()
	h.wantDrops("export 1 d: why", "export 2 b: the bridge has stopped", "import 1 t/a: the bridge has stopped")
}

func TestDropReasonsAreLimited(t *testing.T) {
	h := started(t)
	for i := range maxDropReasons + 2 {
		h.Drop(Export, "a", fmt.Sprint(i), 1)
	}
	equal(t, h.TakeDrops(h.now)[maxDropReasons:], Drop{Export, "other reasons", 2, "a"})
	h.pass(dropInterval)
	h.wantDrops()
	h.Drop(Export, "a", "new", 1)
	h.wantDrops("export 1 a: new")
}
