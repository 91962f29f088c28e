// Package engine contains the rules of the MQTT bridge as a pure state machine: which messages cross,
// how they are buffered, and which retained topics the broker should have.
//
// Three rules prevent loops and duplicates:
//
//   - A message that any MQTT bridge has published on the mesh is never exported.
//   - A message that a bridge of this mesh has published to the broker is never imported. A retained
//     one outlasts that bridge, so it also carries the prefix of the mesh.
//   - If several bridges connect this mesh to this broker, a message is forwarded only by the oldest
//     one whose filters match it.
//
// There are two kinds of retained messages. State is what the bridge itself maintains at the broker: map
// entries, presence and its status. A value is the retained message of a node or an MQTT client.
package engine

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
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
	ID          string // the bridge's node ID
	Name        string // the bridge's node name
	Prefix      string // the start of every presence and status topic
	MaxMessages int    // buffered in each direction
	MaxBytes    int    // limit on the size of the buffered topics and payloads, in each direction
}

// Message is a message for the broker or for the mesh.
type Message struct {
	Topic   string
	Payload []byte
	Retain  bool
	IsValue bool // it is retained, and not state
	// IsWithdrawal marks an import that makes the node stop retaining the topic. Unlike a clear, it is
	// not sent to subscribers, because another node has the current value.
	IsWithdrawal bool
	Version      Version // set for the value of a key
}

func (m Message) isState() bool { return m.Retain && !m.IsValue }

// PrefixProperty returns the user property in which an export carries the bridge's prefix, or "".
func (m Message) PrefixProperty() string {
	switch {
	case m.IsValue:
		return ValueProperty
	case m.Retain:
		return StateProperty
	}
	return ""
}

func (m Message) isClear() bool { return m.Retain && len(m.Payload) == 0 }

// Incoming is a message from the broker.
type Incoming struct {
	Message
	Bridge   string // the value of BridgeProperty, or ""
	State    string // the value of StateProperty, or ""
	Prefix   string // the value of ValueProperty, or ""
	IsImport bool   // this copy was sent for one of Subscriptions
	// Subscription identifies that subscription. It is 0 if the broker has no identifiers.
	Subscription int
	// ExpiresAt is when its Message Expiry Interval ends, or 0 if it has none.
	ExpiresAt mono.Time
}

// The MQTT user properties that mark what a bridge publishes.
const (
	BridgeProperty  = "zyre-bridge"  // on every message: the bridge's node ID
	StateProperty   = "zyre-state"   // on state: the bridge's prefix
	ValueProperty   = "zyre-value"   // on values: the bridge's prefix
	VersionProperty = "zyre-version" // on the value of a key: its Version
)

// Engine is the state of one bridge. After any input, the driver calls NextExport and NextImport. It
// also calls Tick and TakeDrops a few times per second.
//
// It is not safe for concurrent use, except for the methods that depend only on its Config:
// Subscriptions, StateFilters, IsStateTopic, Status and LastWill.
type Engine struct {
	cfg      Config
	bridges  bridges
	exports  queue
	imports  queue
	outbox   outbox
	retained retained
	freeze   freeze
	drops    []*dropCounter

	members     map[string]bool // by ID: the nodes that are on the mesh
	needsReview bool            // it may have changed which values are to be forwarded or remembered
	withdrawn   []string        // topics of imported values that the node must stop retaining
	resync      resync
	nextExpiry  mono.Time // no imported value expires before this time
	expiryPause mono.Time // expired values are not searched for before this time

	stateFilters []string
	copies       map[string]*copies // by topic

	isConnected bool
	connectedAt mono.Time
	isSettled   bool // the current connection is older than settleTime
	isStarted   bool // it is known which bridge forwards what; until then, everything is buffered
}

// New returns an engine that is not connected to the broker.
func New(cfg Config) *Engine {
	cfg.Import = cfg.allImports()
	e := &Engine{cfg: cfg, copies: map[string]*copies{}, members: map[string]bool{}, nextExpiry: mono.Never}
	e.exports.values = newValues()
	e.imports.values = newValues()
	e.stateFilters = e.StateFilters()
	e.bridges.known = map[string]*bridge{}
	e.bridges.online = map[string]bool{}
	e.bridges.holders = map[string]string{}
	e.retained = retained{
		wanted:    map[string]*entry{},
		stored:    map[string]storedTopic{},
		isDirty:   map[string]bool{},
		nodes:     map[string]int{},
		isRemoved: map[string]func(string, Version) bool{},
	}
	e.want(e.statusTopic(), []byte(online), Version{})
	e.beginResync()
	return e
}

// FromMesh handles a message that a node has published. The engine keeps the payload.
func (e *Engine) FromMesh(publisher string, m Message) {
	if e.isOfThisMesh(publisher) || !matchesAny(e.cfg.Export, m.Topic) {
		return
	}
	m.IsValue = m.Retain
	obstacle := e.exportObstacle(m)
	switch {
	case obstacle == "" && m.IsValue:
		e.exportValue(queued{Message: m, publisher: publisher})
	case !e.isExported(m.Topic):
	case obstacle != "":
		e.Drop(Export, m.Topic, obstacle, 1)
	default:
		e.enqueue(&e.exports, Export, queued{Message: m})
	}
}

// exportObstacle returns the reason why a message of a node must not reach the broker, or "".
func (e *Engine) exportObstacle(m Message) string {
	// A value would pass for a key even if the map has no such key.
	root, _, hasKey := strings.Cut(m.Topic, "/")
	resemblesKey := m.IsValue && hasKey && slices.Contains(e.cfg.Maps, root)
	if e.isReserved(m.Topic) {
		return "the topic is reserved for presence"
	}
	if e.isMirrored(m.Topic) || resemblesKey {
		return "the topic mirrors a key of a map, so write the key instead"
	}
	if err := CheckTopic(m.Topic); err != nil {
		return err.Error()
	}
	return ""
}

// FromBroker handles a message from the broker. The engine keeps the payload.
func (e *Engine) FromBroker(in Incoming) {
	if in.Retain {
		e.observe(in)
	}
	if !in.IsImport || in.State != "" || e.isCopy(in) {
		return
	}
	m := queued{Topic: in.Topic, Payload: in.Payload, exporter: in.Bridge, prefix: in.Prefix}
	m.IsValue = in.Retain && matchesAny(e.cfg.ImportRetained, in.Topic)
	m.Retain = m.IsValue
	if in.Retain {
		e.noteReplacement(m)
	}
	switch {
	case m.IsValue && !e.isMirrored(m.Topic):
		e.importValue(m, in.ExpiresAt)
	case !e.isImported(m):
	case e.isMirrored(m.Topic):
		e.Drop(Import, m.Topic, reasonReadOnly, 1)
	case in.Retain && e.isRetainedByOther(m.Topic):
	default:
		e.enqueue(&e.imports, Import, m)
	}
}

// isOfThisMesh reports whether id is that of a bridge of this mesh.
func (e *Engine) isOfThisMesh(id string) bool { return id == e.cfg.ID || e.bridges.known[id] != nil }

func (e *Engine) isExported(topic string) bool {
	return matchesAny(e.cfg.Export, topic) && !e.hasSenior(func(p *Profile) bool { return matchesAny(p.Export, topic) })
}

func (e *Engine) isImported(m queued) bool {
	imports := func(p *Profile) bool {
		if m.IsValue {
			return matchesAny(p.ImportRetained, m.Topic)
		}
		return matchesAny(p.Import, m.Topic)
	}
	return !e.isOfThisMesh(m.exporter) && imports(&e.cfg.Profile) && !e.hasSenior(imports)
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
	if !e.isStarted || e.freeze.isHolding() {
		return Message{}, false
	}
	if len(e.withdrawn) > 0 {
		topic := e.withdrawn[0]
		e.withdrawn = e.withdrawn[1:]
		return Message{Topic: topic, IsWithdrawal: true}, true
	}
	m, ok := e.imports.take()
	if v := e.imports.values.of(m); v != nil {
		v.isOnMesh = !v.isClear()
		e.imports.values.finish(v)
	}
	return m.Message, ok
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
	clear(e.bridges.holders)
	e.bridges.namesake = namesake{}
	e.beginResync()
}

// Tick advances the time.
func (e *Engine) Tick(now mono.Time) {
	e.expireImports(now)
	if !e.isConnected {
		return
	}
	age := now.Sub(e.connectedAt)
	if !e.isSettled && age >= settleTime {
		e.isSettled = true
		e.retained.needsSweep = true
		e.needsReview = true
	}
	mayStart := age >= seniorWait || !e.hasUnconfirmedSenior()
	if !e.isStarted && e.isSettled && mayStart {
		e.start()
	}
	if !e.isStarted || !e.isSettled {
		return
	}
	e.correct(now)
	e.finishResync(now)
	if e.needsReview {
		e.needsReview = false
		e.reviewExports()
		e.reviewImports()
	}
}

// start discards the buffered messages that turn out to be another bridge's, and releases the rest.
func (e *Engine) start() {
	e.isStarted = true
	e.needsReview = true
	for _, v := range e.exports.values.byTopic { // in any order
		if !e.isExported(v.Topic) {
			v.stage = held
		}
	}
	e.exports.keep(func(m queued) bool { return e.isExported(m.Topic) })
	e.imports.keep(e.isImported)
}

// IsStarted reports whether the bridge has begun to forward messages.
func (e *Engine) IsStarted() bool { return e.isStarted }

// Backlog returns the number of messages that wait for the broker or its acknowledgment, and the
// number that wait for the mesh.
func (e *Engine) Backlog() (exports, imports int) {
	exports = e.exports.len() + len(e.outbox.retries) + len(e.outbox.inFlight) + len(e.retained.dirty)
	return exports, e.imports.len() + len(e.withdrawn)
}

// Deliverable returns the part of the backlog in one direction that can be forwarded without a new connection.
func (e *Engine) Deliverable(direction Direction) int {
	exports, imports := e.Backlog()
	switch {
	case direction == Export && e.isConnected:
		return exports
	case direction == Import && (e.isConnected || e.isStarted):
		return imports
	}
	return 0
}

// Stop counts all messages that are still buffered as dropped, and returns their number. State is not
// counted, because the next bridge publishes it again. Call Stop after Disconnected.
func (e *Engine) Stop() int {
	exports := slices.Concat(e.outbox.retries, e.exports.takeAll())
	exports = slices.DeleteFunc(exports, queued.isState)
	for _, m := range exports {
		e.Drop(Export, m.Topic, ReasonStopped, 1)
	}
	imports := e.imports.takeAll()
	for _, m := range imports {
		e.Drop(Import, m.Topic, ReasonStopped, 1)
	}
	for _, counter := range e.drops {
		counter.isQuiet = false
	}
	return len(exports) + len(imports)
}
