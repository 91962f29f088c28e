package engine

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// valueProfile exports and imports the same values.
var valueProfile = Profile{Started: 10, Export: []string{"v/#", "m/#"}, Import: []string{"cmd/#"}, ImportRetained: []string{"v/#", "far/#"}, Maps: []string{"m"}}

// withValues returns an engine that has not connected yet. The publisher of harness.mesh is on its mesh.
func withValues(t *testing.T) *harness {
	h := &harness{t: t, Engine: New(Config{Profile: valueProfile, ID: "ME", Name: "gw", Prefix: "zyre", MaxMessages: 100, MaxBytes: 1000})}
	h.Entered("NODE", "key", "node", "")
	return h
}

// settle connects, and waits until the connection has settled.
func (h *harness) settle() *harness {
	h.connect()
	h.pass(settleTime)
	return h
}

// wantValues acknowledges all exports, and compares those that are not presence.
func (h *harness) wantValues(want ...string) {
	h.t.Helper()
	var got []string
	for _, m := range takeAll(h.NextExport, func() { h.Acknowledged("") }) {
		if !strings.HasPrefix(m, "!zyre/") {
			got = append(got, m)
		}
	}
	equal(h.t, got, want...)
}

// addSenior adds an older bridge to the same broker.
func (h *harness) addSenior(p Profile) {
	p.Started = 1
	h.Entered("OLD", "key", "old", p.Header())
	h.state("OLD", "!zyre/bridges/old=online")
}

func TestValuesAreExportedInOrderWithMessages(t *testing.T) {
	h := withValues(t).settle()
	h.mesh("!v/a=1", "v/a=2", "!v/a=3", "!v/a=", "!other=1", "!m/absent=forged")
	h.wantValues("!v/a=1", "v/a=2", "!v/a=3", "!v/a=")
	h.wantDrops("export 1 m/absent: the topic mirrors a key of a map, so write the key instead")
	equal(t, []int{len(h.exports.values.byTopic), h.exports.values.bytes}, 0, 0)
}

func TestAFullBufferKeepsTheLatestValues(t *testing.T) {
	h := withValues(t)
	h.cfg.MaxMessages = 1
	h.mesh("!v/a=1", "!v/a=2", "!v/b=", "v/c=1", "v/c=2")
	h.broker("!far/a=1", "!far/b=1", "cmd=1")
	h.settle()
	h.wantValues("!v/a=2", "!v/b=", "v/c=2")
	h.wantImports("!far/a=1", "!far/b=1", "cmd=1")
	h.wantDrops("export 2 v/c: the buffer is full")
}

func TestAValueThatCannotCrossClearsItsTopic(t *testing.T) {
	large := strings.Repeat("x", 1000)
	for name, refuse := range map[string]func(h *harness){
		"buffer": func(h *harness) { h.mesh("!v/a=" + large) },
		"packet size": func(h *harness) {
			h.outbox.maxPacket = 100
			h.mesh("!v/a=" + large[:100])
		},
		"reason code": func(h *harness) {
			h.mesh("!v/a=2")
			h.send()
			h.Acknowledged("quota exceeded")
		},
		"disconnect": func(h *harness) {
			h.mesh("!v/a=2")
			for range maxFailures {
				h.send()
				h.Disconnected()
				h.SessionLost()
				h.connect()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := withValues(t).settle()
			h.mesh("!v/a=1")
			h.wantValues("!v/a=1")
			refuse(h)
			h.wantValues("!v/a=")
			equal(t, []int{len(h.TakeDrops(h.now))}, 1)
			h.Disconnected()
			h.SessionLost()
			h.settle().wantValues()
		})
	}
	h := withValues(t).settle()
	h.broker("!far/a=1", "!far/a="+large)
	h.wantImports("!far/a=1", "!far/a=")
}

func TestValuesAreRestoredOnlyToABrokerThatMayHaveLostThem(t *testing.T) {
	h := withValues(t).settle()
	h.Entered("LEAVER", "key", "leaver", "")
	h.FromMesh("LEAVER", parse("!v/gone=1"))
	h.Exited("LEAVER", "leaver")
	h.pass(0)
	h.mesh("!v/a=1", "!v/replaced=1")
	h.wantValues("!v/gone=1", "!v/a=1", "!v/replaced=1")
	h.broker("!v/replaced=2")
	h.Disconnected()
	h.settle().wantValues()
	h.Disconnected()
	h.SessionLost()
	h.settle().wantValues("!v/a=1")
}

func TestAStandbyBridgeTakesOverTheValues(t *testing.T) {
	h := withValues(t)
	h.mesh("!v/early=1")
	h.broker("!far/early=1")
	h.addSenior(valueProfile)
	h.settle()
	h.mesh("!v/a=1", "!v/a=2", "!v/cleared=")
	h.broker("!far/a=1", "!far/a=2", "!far/b=1", "!far/b=")
	h.exportedBy("OLD", "zyre", "!v/a=2")
	h.pass(0)
	h.wantValues()
	h.wantImports()

	h.Exited("OLD", "old")
	h.pass(0)
	h.wantValues("!v/a=2", "!v/cleared=", "!v/early=1")
	h.wantImports("!far/a=2", "!far/early=1")

	h.broker("!far/buffered=1")
	h.addSenior(valueProfile)
	h.pass(0)
	h.wantImports("withdraw far/a", "withdraw far/early")
}

func TestStopCountsValues(t *testing.T) {
	h := withValues(t).settle()
	h.cfg.MaxMessages = 1
	h.mesh("!v/a=1")
	h.send()
	h.mesh("!v/b=1", "!v/c=1")
	h.broker("!far/a=1")
	h.Disconnected()
	equal(t, []int{h.Stop()}, 4)
}

func TestRememberedValuesAreLimited(t *testing.T) {
	h := withValues(t).settle()
	h.addSenior(valueProfile)
	h.mesh("!v/cleared=")
	for i := range maxValues {
		h.mesh(fmt.Sprintf("!v/%d=1", i))
	}
	equal(t, []int{len(h.exports.values.byTopic)}, maxValues)
	h.pass(0)
	equal(t, []int{len(h.exports.values.byTopic)}, maxValues-1)
	h.Exited("NODE", "node")
	h.pass(0)
	equal(t, []int{len(h.exports.values.byTopic), h.exports.values.bytes}, 0, 0)
}

// Whatever happens to the buffer, the connection and the bridge's role, values cross in order, and
// each side ends with the latest ones.
func TestValuesConverge(t *testing.T) {
	for seed := range uint64(300) {
		w := &valueWorld{harness: withValues(t), sent: map[string]int{}, arrived: map[string]int{}}
		w.cfg.MaxMessages = 3
		random := rand.New(rand.NewPCG(seed, 0))
		for i := 1; i < 200; i++ {
			w.step(random, i)
		}
		if w.Senior() != "" {
			w.Exited("OLD", "old")
		}
		w.reconnect()
		w.pass(settleTime)
		for w.Deliverable(Export)+w.Deliverable(Import) > 0 {
			w.forward()
		}
		if fmt.Sprint(w.arrived) != fmt.Sprint(w.sent) || t.Failed() {
			t.Fatalf("seed %d: got %v, want %v", seed, w.arrived, w.sent)
		}
	}
}

// valueWorld surrounds an engine with a mesh and a broker, whose values are increasing numbers.
type valueWorld struct {
	*harness
	sent, arrived map[string]int // by topic
}

func (w *valueWorld) step(random *rand.Rand, number int) {
	name := strconv.Itoa(random.IntN(4))
	switch random.IntN(12) {
	case 0, 1, 2:
		w.sent["v/"+name] = number
		w.mesh(fmt.Sprintf("!v/%s=%d", name, number))
	case 3, 4, 5:
		w.sent["far/"+name] = number
		w.broker(fmt.Sprintf("!far/%s=%d", name, number))
	case 6:
		w.reconnect()
	case 7:
		if w.Senior() == "" {
			w.addSenior(valueProfile)
		} else {
			w.Exited("OLD", "old")
		}
	case 8, 9:
		w.pass(settleTime)
	default:
		w.forward()
	}
}

func (w *valueWorld) reconnect() {
	w.Disconnected()
	for _, topic := range sortedKeys(w.sent) {
		if strings.HasPrefix(topic, "far/") {
			w.broker(fmt.Sprintf("!%s=%d", topic, w.sent[topic]))
		}
	}
	w.SessionLost()
	w.connect()
}

// forward moves one message in each direction.
func (w *valueWorld) forward() {
	if m, ok := w.NextExport(); ok {
		w.Acknowledged("")
		w.arrive(m)
	}
	if m, ok := w.NextImport(); ok {
		w.arrive(m)
	}
}

func (w *valueWorld) arrive(m Message) {
	if m.IsWithdrawal {
		delete(w.arrived, m.Topic)
	}
	if !m.IsValue {
		return
	}
	number, _ := strconv.Atoi(string(m.Payload))
	if number < w.arrived[m.Topic] {
		w.t.Errorf("%s: %d follows %d", m.Topic, number, w.arrived[m.Topic])
	}
	w.arrived[m.Topic] = number
}

// While the broker is down, a publisher can make the bridge forget a value by replacing it with one that
// does not fit in the table.
func TestForgottenValuesDoNotStayScheduled(t *testing.T) {
	h := withValues(t)
	table := &h.exports.values
	table.schedule(h.remember(table, queued{Message: parse("!v/kept=1")}))
	for i := range 1000 {
		v := h.remember(table, queued{Message: parse("!v/" + strconv.Itoa(i) + "=1")})
		table.schedule(v)
		table.forget(v.Topic)
	}
	if len(table.overdue) > 10 || len(table.isListed) != len(table.overdue) {
		t.Errorf("%d topics are scheduled, and %d are listed", len(table.overdue), len(table.isListed))
	}
	if v := table.takeOverdue(); v == nil || v.Topic != "v/kept" {
		t.Errorf("the overdue value is %v", v)
	}
}

func TestARefusedValueDoesNotAffectItsSuccessor(t *testing.T) {
	h := withValues(t).settle()
	h.wantValues()
	h.mesh("!v/a=1", "!v/a=2")
	equal(t, h.send(), "!v/a=1", "!v/a=2")
	h.Acknowledged("quota exceeded")
	h.Acknowledged("")
	h.wantValues()
	h.Disconnected()
	h.SessionLost()
	h.settle().wantValues("!v/a=2")
}
