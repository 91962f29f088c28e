package engine

import (
	"bytes"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// The payloads of the presence and status topics.
const (
	online  = "online"
	offline = "offline"
)

// reasonReadOnly explains why a client's message to a topic that the bridge maintains has no effect.
const reasonReadOnly = "the topic mirrors the mesh and is read-only"

// maxTopics limits the retained topics that are tracked at the broker, and the removals that wait for it.
const maxTopics = 1 << 20

// entry is the value that a retained topic should have.
type entry struct {
	value       []byte
	version     Version // zero unless it is a key
	isAbandoned bool    // the broker disconnects on this value, so it is not sent again
	isAltered   bool    // another client has overwritten it
}

// storedTopic is a retained topic at the broker that a bridge with the same prefix has written.
type storedTopic struct {
	writer  string
	version Version
	// isSwept limits corrections to one per connection, so that two bridges that disagree cannot
	// keep overwriting each other.
	isSwept bool
}

// retained is the state of the retained topics. Changes are not buffered: only the latest value of
// each topic is published, so an outage of any length loses no key.
type retained struct {
	wanted     map[string]*entry      // the status, the nodes that are online, and the keys of the maps
	stored     map[string]storedTopic // as seen on this connection
	dirty      []string               // topics to publish, oldest first
	isDirty    map[string]bool
	altered    []string       // topics to restore at the next tick
	needsSweep bool           // stored may contain stale topics
	nodes      map[string]int // by name: how many nodes have it
	recheckAt  mono.Time      // when to sweep again for keys that were unknown

	isRemoved map[string]func(key string, v Version) bool // by name: see MapOpened
}

func (e *Engine) nodesRoot() string   { return e.cfg.Prefix + "/nodes/" }
func (e *Engine) bridgesRoot() string { return e.cfg.Prefix + "/bridges/" }

// statusTopic returns the retained topic that is online while the bridge is connected.
func (e *Engine) statusTopic() string { return e.bridgesRoot() + escapeLevel(e.cfg.Name) }

// Status returns the message that the bridge publishes when it has connected.
func (e *Engine) Status() Message {
	return Message{Topic: e.statusTopic(), Payload: []byte(online), Retain: true}
}

// LastWill returns the message that the broker is to publish when the connection ends.
func (e *Engine) LastWill() Message {
	will := Message{Topic: e.statusTopic(), Retain: true}
	if !isGenerated(e.cfg.Name) {
		will.Payload = []byte(offline)
	}
	return will
}

// isGenerated reports whether name is a default name, which a node derives from its ID. Such a name
// is unlikely to be used again, so its topic must not stay at the broker forever.
func isGenerated(name string) bool {
	return len(name) == 6 && strings.Trim(name, "0123456789ABCDEF") == ""
}

// countNode updates the presence of a name, which several nodes can have.
func (e *Engine) countNode(name string, change int) {
	r := &e.retained
	topic := e.nodesRoot() + escapeLevel(name)
	r.nodes[name] += change
	if r.nodes[name] > 0 {
		e.want(topic, []byte(online), Version{})
		return
	}
	delete(r.nodes, name)
	e.remove(topic)
}

// want sets the value of a topic. A write that only renews a key is not published, because subscribers need no repeats.
func (e *Engine) want(topic string, value []byte, version Version) {
	if old := e.retained.wanted[topic]; old != nil && bytes.Equal(old.value, value) && old.version.hasLifetimeOf(version) {
		old.version = version
		return
	}
	e.retained.wanted[topic] = &entry{value: value, version: version}
	e.markDirty(topic)
}

func (e *Engine) remove(topic string) {
	if e.retained.wanted[topic] != nil {
		delete(e.retained.wanted, topic)
		e.markDirty(topic)
	}
}

func (e *Engine) markDirty(topic string) {
	r := &e.retained
	isFull := len(r.dirty) >= maxTopics && r.wanted[topic] == nil
	switch {
	case r.isDirty[topic]:
	case isFull:
		e.Drop(Export, topic, "too many retained topics are queued for the broker", 1)
	default:
		r.isDirty[topic] = true
		r.dirty = append(r.dirty, topic)
	}
}

// republish publishes all retained topics again, and looks for stale ones.
func (e *Engine) republish() {
	for _, topic := range sortedKeys(e.retained.wanted) {
		e.markDirty(topic)
	}
	e.retained.needsSweep = true
}

// maintains reports whether it is this bridge's job to publish a retained topic.
func (e *Engine) maintains(topic string) bool {
	if topic == e.statusTopic() {
		return true
	}
	if strings.HasPrefix(topic, e.nodesRoot()) {
		return e.isStarted && e.Senior() == ""
	}
	name, _, _ := strings.Cut(topic, "/")
	return e.isStarted && !e.hasSenior(func(p *Profile) bool { return slices.Contains(p.Maps, name) })
}

// stateOf returns what a retained topic should contain. An empty payload clears the topic.
func (e *Engine) stateOf(topic string) Message {
	m := Message{Topic: topic, Retain: true}
	if wanted := e.retained.wanted[topic]; wanted != nil {
		m.Payload = wanted.value
		m.Version = wanted.version
	} else if name, isNode := strings.CutPrefix(topic, e.nodesRoot()); isNode && !isGenerated(name) {
		m.Payload = []byte(offline)
	}
	return m
}

// nextRetained removes and returns the next retained message to publish.
func (e *Engine) nextRetained() (Message, bool) {
	r := &e.retained
	for len(r.dirty) > 0 {
		topic := r.dirty[0]
		if !e.isStarted && topic != e.statusTopic() {
			break
		}
		r.dirty = r.dirty[1:]
		isAbandoned := r.wanted[topic] != nil && r.wanted[topic].isAbandoned
		isDue := r.isDirty[topic] && !isAbandoned && e.maintains(topic)
		delete(r.isDirty, topic)
		if isDue {
			if !r.stored[topic].isSwept {
				delete(r.stored, topic)
			}
			return e.stateOf(topic), true
		}
	}
	return Message{}, false
}

// observe handles a retained message, whether the broker has stored it or a client has just sent it.
func (e *Engine) observe(in Incoming) {
	r := &e.retained
	isOurs := in.State == e.cfg.Prefix
	isStatus := strings.HasPrefix(in.Topic, e.bridgesRoot())
	if isOurs && isStatus {
		e.observeStatus(in)
	}
	// A key that another bridge has written is left alone, because that bridge would restore it too.
	// Presence is safe to restore, because no bridge insists on offline.
	wanted := r.wanted[in.Topic]
	mayRestore := in.Bridge == "" || e.isReserved(in.Topic)
	if wanted != nil && mayRestore && !wanted.isAltered && !bytes.Equal(wanted.value, in.Payload) {
		wanted.isAltered = true
		r.altered = append(r.altered, in.Topic)
		isReportedAsImport := matchesAny(e.cfg.Import, in.Topic)
		if in.Bridge == "" && e.maintains(in.Topic) && !isReportedAsImport {
			e.Drop(Import, in.Topic, reasonReadOnly+", so its value is restored", 1)
		}
	}
	isOffline := string(in.Payload) == offline && e.isReserved(in.Topic)
	switch {
	case r.stored[in.Topic].isSwept:
	case !isOurs || isStatus || isOffline || len(in.Payload) == 0:
		delete(r.stored, in.Topic)
	case len(r.stored) < maxTopics:
		r.stored[in.Topic] = storedTopic{writer: in.Bridge, version: in.Version}
		r.needsSweep = r.needsSweep || wanted == nil
	}
}

// correct restores the topics that others have overwritten, and removes stale ones.
func (e *Engine) correct(now mono.Time) {
	r := &e.retained
	for _, topic := range r.altered {
		if wanted := r.wanted[topic]; wanted != nil {
			wanted.isAltered = false
			e.markDirty(topic)
		}
	}
	r.altered = nil
	if r.needsSweep || now >= r.recheckAt {
		e.sweep(now)
	}
}

func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for key := range m { // in any order
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}
