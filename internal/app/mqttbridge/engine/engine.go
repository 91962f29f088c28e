// Package engine contains the rules of the MQTT bridge as a pure state machine: which messages cross,
// how they are buffered, and which retained topics the broker should have.
//
// Three rules prevent loops and duplicates:
//
//   - A message that any MQTT bridge has published on the mesh is never exported.
//   - A message that a bridge of this mesh has published to the broker is never imported.
//   - If several bridges connect this mesh to this broker, a message is forwarded only by the oldest
//     one whose filters match it.
package engine

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/mono"
)

const (
	// settleTime is how long a new connection waits for retained messages and for peers, before it
	// concludes that any are missing.
	settleTime = time.Second
	// seniorWait is how long the first connection waits for an older bridge of the mesh to appear at
	// the broker. It must exceed the longest pause between two attempts to connect.
	seniorWait = 8 * time.Second
)

// Config configures an Engine. Its filters, names and prefix must be valid.
type Config struct {
	Profile
	ID          string // of the bridge's node
	Name        string // of the bridge's node
	Prefix      string // of the presence and status topics
	MaxMessages int    // buffered in each direction
	MaxBytes    int    // of the topics and payloads that are buffered in each direction
}

// Message is a message for the broker or for the mesh.
type Message struct {
	Topic   string
	Payload []byte
	Retain  bool // a map entry, presence or status
}

func (m Message) isClear() bool { return m.Retain && len(m.Payload) == 0 }

// Incoming is a message from the broker.
type Incoming struct {
	Message
	Bridge   string // the value of BridgeProperty, or ""
	State    string // the value of StateProperty, or ""
	IsImport bool   // this copy was sent for one of Subscriptions
	// Subscription identifies that subscription. It is 0 if the broker has no identifiers.
	Subscription int
}

// The MQTT user properties that mark what a bridge publishes.
const (
	BridgeProperty = "zyre-bridge" // on every message: the bridge's node ID
	StateProperty  = "zyre-state"  // on retained messages: the bridge's prefix
)

// Engine is the state of one bridge. After any input, the driver calls NextExport and NextImport. It
// also calls Tick and TakeDrops a few times per second.
//
// It is not safe for concurrent use, except for the methods that depend only on its Config:
// Subscriptions, StateFilters, IsStateTopic and LastWill.
type Engine struct {
	cfg      Config
	bridges  bridges
	exports  queue
	imports  queue
	outbox   outbox
	retained retained
	drops    []*dropCounter

	stateFilters []string
	copies       map[string]*copies // by topic

	isConnected bool
	connectedAt mono.Time
	isSettled   bool // the current connection is older than settleTime
	isStarted   bool // it is known which bridge forwards what; until then, everything is buffered
}

// New returns an engine that is not connected to the broker.
func New(cfg Config) *Engine {
	e := &Engine{cfg: cfg, copies: map[string]*copies{}}
	e.stateFilters = e.StateFilters()
	e.bridges.known = map[string]*bridge{}
	e.bridges.online = map[string]bool{}
	e.retained = retained{
		wanted:   map[string]*entry{},
		stored:   map[string]storedTopic{},
		isDirty:  map[string]bool{},
		nodes:    map[string]int{},
		complete: map[string]bool{},
	}
	e.want(e.statusTopic(), []byte(online))
	return e
}

// FromMesh handles a message that a node has published. The engine keeps the payload.
func (e *Engine) FromMesh(publisher string, m Message) {
	isFromBridge := publisher == e.cfg.ID || e.bridges.known[publisher] != nil
	if isFromBridge || !e.isExported(m.Topic) {
		return
	}
	if e.isReserved(m.Topic) {
		e.Drop(Export, m.Topic, "the topic is reserved for presence", 1)
		return
	}
	if e.isMirrored(m.Topic) {
		e.Drop(Export, m.Topic, "the topic mirrors a key of a map, so write the key instead", 1)
		return
	}
	if err := CheckTopic(m.Topic); err != nil {
		e.Drop(Export, m.Topic, err.Error(), 1)
		return
	}
	e.enqueue(&e.exports, Export, queued{Message: m})
}

// FromBroker handles a message from the broker. The engine keeps the payload.
func (e *Engine) FromBroker(in Incoming) {
	if in.Retain {
		e.observe(in)
	}
	m := queued{Message: Message{Topic: in.Topic, Payload: in.Payload}, exporter: in.Bridge}
	if !in.IsImport || in.State != "" || e.isCopy(in) || !e.isImported(m) {
		return
	}
	if e.isMirrored(m.Topic) {
		e.Drop(Import, m.Topic, reasonReadOnly, 1)
		return
	}
	e.enqueue(&e.imports, Import, m)
}

func (e *Engine) isExported(topic string) bool {
	return matchesAny(e.cfg.Export, topic) && !e.hasSenior(func(p *Profile) bool { return matchesAny(p.Export, topic) })
}

func (e *Engine) isImported(m queued) bool {
	if m.exporter == e.cfg.ID || e.bridges.known[m.exporter] != nil {
		return false
	}
	return matchesAny(e.cfg.Import, m.Topic) && !e.hasSenior(func(p *Profile) bool { return matchesAny(p.Import, m.Topic) })
}

// isReserved reports whether topic is for presence or status, which a node must not be able to forge.
func (e *Engine) isReserved(topic string) bool {
	return strings.HasPrefix(topic, e.nodesRoot()) || strings.HasPrefix(topic, e.bridgesRoot())
}

// isMirrored reports whether the bridge publishes a value at topic. Subscribers at the broker could
// not tell an exported message from that value, so it would bypass the permissions of a map's key.
func (e *Engine) isMirrored(topic string) bool { return e.retained.wanted[topic] != nil }

// NextImport removes and returns the next message to publish on the mesh.
func (e *Engine) NextImport() (Message, bool) {
	if !e.isStarted || len(e.imports.items) == 0 {
		return Message{}, false
	}
	return e.imports.pop().Message, true
}

// Connected records that the bridge has connected and subscribed. maxPacket is the broker's maximum
// packet size in bytes.
func (e *Engine) Connected(now mono.Time, maxPacket int) {
	e.isConnected = true
	e.connectedAt = now
	e.outbox.maxPacket = maxPacket
	// The broker may have lost any retained topic. The status goes first, because other bridges
	// leave the topics of a bridge alone only if they know that it is online.
	e.retained.dirty = slices.Insert(e.retained.dirty, 0, e.statusTopic())
	e.retained.isDirty[e.statusTopic()] = true
	e.republish()
}

// Disconnected records the end of a connection, or of an attempt to connect.
func (e *Engine) Disconnected() {
	e.isConnected = false
	e.isSettled = false
	e.requeueUnacknowledged()
	clear(e.retained.stored)
	clear(e.bridges.online)
}

// Tick advances the time.
func (e *Engine) Tick(now mono.Time) {
	if !e.isConnected {
		return
	}
	age := now.Sub(e.connectedAt)
	if !e.isSettled && age >= settleTime {
		e.isSettled = true
		e.retained.needsSweep = true
	}
	mayStart := age >= seniorWait || !e.hasUnconfirmedSenior()
	if !e.isStarted && e.isSettled && mayStart {
		e.start()
	}
	if e.isStarted && e.isSettled {
		e.correct()
	}
}

// start discards the buffered messages that turn out to be another bridge's, and releases the rest.
func (e *Engine) start() {
	e.isStarted = true
	e.exports.keep(func(m queued) bool { return e.isExported(m.Topic) })
	e.imports.keep(e.isImported)
}

// IsStarted reports whether the bridge has begun to forward messages.
func (e *Engine) IsStarted() bool { return e.isStarted }

// Backlog returns the number of messages that wait for the broker or its acknowledgment, and the
// number that wait for the mesh.
func (e *Engine) Backlog() (exports, imports int) {
	exports = len(e.exports.items) + len(e.outbox.retries) + len(e.outbox.inFlight) + len(e.retained.dirty)
	return exports, len(e.imports.items)
}

// Deliverable returns the part of the backlog that can be forwarded without a new connection.
func (e *Engine) Deliverable() int {
	exports, imports := e.Backlog()
	switch {
	case e.isConnected:
		return exports + imports
	case e.isStarted:
		return imports
	}
	return 0
}

// Stop counts all messages that are still buffered as dropped. Call it after Disconnected.
func (e *Engine) Stop() {
	const reason = "the bridge has stopped"
	for _, m := range slices.Concat(e.outbox.retries, e.exports.items) {
		if !m.Retain {
			e.Drop(Export, m.Topic, reason, 1)
		}
	}
	for _, m := range e.imports.items {
		e.Drop(Import, m.Topic, reason, 1)
	}
	for _, counter := range e.drops {
		counter.isQuiet = false
	}
}
