package engine

import (
	"maps"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// stateWorld surrounds a series of bridges of one name with a mesh, and with a broker that saves its retained
// topics only from time to time.
type stateWorld struct {
	*harness
	truth           map[string]string   // by topic: the nodes that are online, and the keys
	retained, saved map[string]Incoming // by topic
}

// Whichever of the broker and the bridge lose power, and whatever changes meanwhile, the broker ends with the
// nodes and keys of the mesh. It also keeps the topics of another mesh.
func TestStateConvergesAfterPowerCuts(t *testing.T) {
	for seed := range uint64(300) {
		w := &stateWorld{harness: newHarness(t), truth: map[string]string{}, retained: map[string]Incoming{}}
		foreign := map[string]string{"zyre/bridges/far": online, "zyre/nodes/theirs": online}
		for topic, payload := range foreign {
			w.retained[topic] = Incoming{Message: parse("!" + topic + "=" + payload), Bridge: "FAR", State: "zyre"}
		}
		w.saved = maps.Clone(w.retained)
		w.boot("0")
		random := rand.New(rand.NewPCG(seed, 0))
		for i := 1; i < 100; i++ {
			w.step(random, strconv.Itoa(i))
		}
		w.pass(settleTime)
		for w.export() {
		}
		want := map[string]string{w.statusTopic(): online}
		maps.Copy(want, foreign)
		maps.Copy(want, w.truth)
		if got := w.shown(); !maps.Equal(got, want) {
			t.Fatalf("seed %d: the broker has %v, want %v", seed, got, want)
		}
	}
}

func (w *stateWorld) step(random *rand.Rand, number string) {
	switch random.IntN(14) {
	case 0, 1, 2:
		w.toggle(random, number)
	case 3:
		w.saved = maps.Clone(w.retained)
	case 4: // Both lose power, and so may a device.
		w.retained = maps.Clone(w.saved)
		w.toggle(random, number)
		w.boot(number)
	case 5: // Only the bridge does, and it is back before the broker notices.
		w.toggle(random, number)
		w.boot(number)
	case 6: // Only the broker does.
		w.retained = maps.Clone(w.saved)
		w.Disconnected()
		w.SessionLost()
		w.subscribe()
	case 7, 8:
		w.pass(settleTime)
	default:
		w.export()
	}
}

// toggle adds or removes a node or a key.
func (w *stateWorld) toggle(random *rand.Rand, value string) {
	name := strconv.Itoa(random.IntN(3))
	topic := "m/" + name
	if random.IntN(2) == 0 {
		topic = "zyre/nodes/" + name
		value = online
	}
	switch {
	case w.truth[topic] == "":
		w.truth[topic] = value
		w.announce(topic)
		return
	case value == online:
		w.Exited(name, name)
	default:
		w.DeleteKey("m", name)
	}
	delete(w.truth, topic)
}

func (w *stateWorld) announce(topic string) {
	if name, isNode := strings.CutPrefix(topic, "zyre/nodes/"); isNode {
		w.Entered(name, "key", name, "")
	} else {
		w.SetKey("m", strings.TrimPrefix(topic, "m/"), []byte(w.truth[topic]), Version{})
	}
}

// boot replaces the bridge with one that has another ID.
func (w *stateWorld) boot(id string) {
	cfg := w.cfg
	cfg.ID = "BRIDGE" + id
	w.Engine = New(cfg)
	for _, topic := range sortedKeys(w.truth) {
		w.announce(topic)
	}
	w.MapOpened("m", allRemoved)
	w.subscribe()
}

func (w *stateWorld) subscribe() {
	w.connect()
	for _, topic := range sortedKeys(w.retained) {
		w.FromBroker(w.retained[topic])
	}
}

// export moves one message to the broker, and reports whether there was one.
func (w *stateWorld) export() bool {
	m, ok := w.NextExport()
	if ok {
		w.Acknowledged("")
		w.retained[m.Topic] = Incoming{Message: m, Bridge: w.cfg.ID, State: "zyre"}
		maps.DeleteFunc(w.retained, func(_ string, in Incoming) bool { return in.isClear() })
	}
	return ok
}

// shown returns the broker's payloads, except for those of offline nodes.
func (w *stateWorld) shown() map[string]string {
	shown := map[string]string{}
	for topic, in := range w.retained {
		if string(in.Payload) != offline {
			shown[topic] = string(in.Payload)
		}
	}
	return shown
}

func TestTopicsOfAStoppedBridgeWithAnotherNameAreCorrected(t *testing.T) {
	for _, c := range []struct {
		name, writer, payload string // the bridge's status topic, and a later message there
		want                  []string
	}{
		{"gw2", "NEXT", online, []string{"!zyre/nodes/door=offline"}},
		{"12AB34", "DEAD", "", []string{"!zyre/nodes/door=offline"}},
		{"gw2", "DEAD", online, nil},  // It has only reconnected.
		{"gw2", "DEAD", offline, nil}, // It will correct its own topics.
	} {
		h := newHarness(t)
		h.connect()
		h.state("DEAD", "!zyre/bridges/"+c.name+"=online", "!zyre/nodes/door=online")
		h.pass(settleTime)
		h.wantExports(status)
		h.state(c.writer, "!zyre/bridges/"+c.name+"="+c.payload)
		h.pass(0)
		h.wantExports(c.want...)
	}
}

func TestTopicsOfALaterBridgeWithTheSameNameAreKept(t *testing.T) {
	h := started(t)
	h.state("FOREIGN", status, "!zyre/nodes/theirs=online")
	h.pass(settleTime)
	h.wantExports(status) // the answer
	h.state("FOREIGN", status)
	h.pass(settleTime)
	h.wantExports()
}

func TestTopicsOfAnEarlierBridgeWithTheSameNameAreKeptIfItAnswers(t *testing.T) {
	for _, isCopy := range []bool{false, true} {
		h := newHarness(t)
		h.connect()
		h.state("FOREIGN", status, "!zyre/nodes/theirs=online")
		h.wantExports(status)
		h.FromBroker(Incoming{Message: parse(status), Bridge: "FOREIGN", State: "zyre", IsImport: isCopy})
		h.pass(settleTime)
		if isCopy {
			h.wantExports("!zyre/nodes/theirs=offline")
		}
		h.wantExports()
	}
}

func TestStatusTopicsAreLimited(t *testing.T) {
	h := started(t)
	for i := range maxOnline + 1 {
		h.state("FOREIGN", "!zyre/bridges/"+strconv.Itoa(i)+"=online")
	}
	equal(t, []int{len(h.bridges.holders)}, maxOnline)
	h.Disconnected()
	equal(t, []int{len(h.bridges.holders)}, 0)
}
