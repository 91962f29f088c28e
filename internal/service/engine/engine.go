package engine

import (
	"cmp"
	"container/list"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Magic begins every message of this protocol.
const Magic = "ZSV1"

// Config holds the settings that the driver passes to an engine.
type Config struct {
	ID     zre.ID // this node
	Run    uint64 // random for each run of the node, which makes call IDs unique
	Seed   uint64 // seeds the choice among instances
	Limits Limits
	Rules  Rules // nil in an open mesh

	Patient bool // Drain lets running calls finish without a timeout
}

// Limits restricts the state that an engine stores. Zero fields mean the defaults given here. If
// Credit and PeerCredit are both zero, the credit of a call grows as far as the link needs it: up
// to 8 MiB, and by 16 MiB for all calls to one peer.
type Limits struct {
	Parallel     int   // concurrent calls per endpoint; default 64
	Waiting      int   // queued calls per endpoint; default 1024
	WaitingBytes int64 // total size of queued requests; default 64 MiB
	Message      int   // bytes of a request, or of an answer that is not streamed; default 16 MiB
	Credit       int64 // response bytes in flight per call; default 256 KiB
	PeerCredit   int64 // the same for all calls to one peer; default 4 MiB, then 64 KiB for each further call
	Keys         int   // responses stored for idempotency keys; default 10 000
	KeyBytes     int64 // total size of those responses; default 64 MiB
}

const (
	maxPart        = 2 << 20 // maximum size of an incoming PART
	partSize       = 64 << 10
	maxText        = 1024 // bytes of the text of a FAIL
	maxID          = 64
	maxDescription = 1 << 20          // bytes of an answer of $ping, $info or $stats, as in NATS
	maxReplies     = 1 << 17          // refusals that wait to be sent
	keyTTL         = 10 * time.Minute // how long a response is stored for its key
	drainTimeout   = 30 * time.Second // how long running calls may continue after their service closes
	stalledTimeout = 10 * time.Minute // idle timeout of a finished response whose caller grants no credit
)

// busyBackoff is the delay before a call that all instances have refused is sent again.
var busyBackoff = backoff.Policy{First: 50 * time.Millisecond, Max: time.Second}

func (l Limits) withDefaults() Limits {
	return Limits{
		Parallel:     cmp.Or(l.Parallel, 64),
		Waiting:      cmp.Or(l.Waiting, 1024),
		WaitingBytes: cmp.Or(l.WaitingBytes, 64<<20),
		Message:      cmp.Or(l.Message, 16<<20),
		Credit:       cmp.Or(l.Credit, 256<<10),
		PeerCredit:   cmp.Or(l.PeerCredit, 4<<20),
		Keys:         cmp.Or(l.Keys, 10_000),
		KeyBytes:     cmp.Or(l.KeyBytes, 64<<20),
	}
}

// Engine is the protocol state of one node, both as a caller and as an instance. It is not safe
// for concurrent use.
type Engine struct {
	cfg        Config
	key        curve.Key // key of this node
	rng        *rand.Rand
	fx         Effects
	idPrefix   string // begins the ids of calls
	peers      map[zre.ID]*peer
	owners     map[zre.ID]fairshare.Owner // the key or address of each connected peer
	services   map[string]*service        // services with a known instance or a waiting call
	offers     map[string]*Offer          // by full name
	keys       map[string]*Run            // by service, endpoint and key
	kept       []*Run                     // finished runs in keys, oldest first
	affinities keyAffinities
	timers     timers
	calls      uint64      // number of calls so far
	scratch    []*instance // memory for usable
	choice     choice
	now        mono.Time // the time of the last Pull, Receive or Tick
	spare      spare
	lastPeer   *peer  // the result of the last lookup in peers, which the next one usually repeats
	lastName   string // the name in the last incoming CALL

	growsCredit bool // the application has set no limit on credit
	stopped     bool // calls do not wait for an instance to appear

	unsentBytes  int64            // size of the finished answers that are being sent
	waitingBytes fairshare.Ledger // size of the queued requests
	keptKeys     fairshare.Ledger // number of runs in kept
	keptBytes    fairshare.Ledger // size of their results
}

// peer is another node, or this one, as caller and as instance.
type peer struct {
	id       zre.ID
	key      curve.Key
	origin   fairshare.Owner
	answers  map[string]*Answer // answers to its calls, by their ids
	calls    map[string]*Call   // calls in flight to it, by ID
	credit   int64              // credit given for these calls
	extra    int64              // bytes by which the credit of calls has grown
	creditAt mono.Time          // when it last gave credit

	isStopping  bool // see SetStopping
	answersKeys bool // see SetAnswersKeys
}

// Effects lists the actions that the driver must perform after calling the engine.
type Effects struct {
	Begin   []*Run    // start the handler
	Cancel  []*Run    // cancel the handler's context
	Answers []*Answer // send these, each on a goroutine of its own
	Wake    []Owner   // these may have new messages to pull
	Replies []Message // short messages, sent without waiting
	Drained []*Offer  // offers that have no calls left

	// Interrupt lists the calls that no longer wait for the instance of their last CALL. If that message
	// is still being sent, stop, and report it to Unsent.
	Interrupt []*Call

	Served []Served // for statistics
}

// Served describes an incoming call that has ended.
type Served struct {
	Name    string    // the name that the caller sent, which need not be valid or offered
	Arrived mono.Time // mono.Never if the call was refused on arrival
	Err     error     // nil if the whole response was sent
}

// Owner is a *Call or an *Answer.
type Owner interface{ owner() }

// Message is a whisper to Peer, which may be this node itself.
type Message struct {
	Peer     zre.ID
	Data     []byte
	Begins   *Call // the call that a CALL begins; nil for other messages
	IsUpkeep bool  // see naming.WithUpkeep
}

// NewMessage returns a message of the call with this ID. It must not be a PART, which only its handler can classify.
func NewMessage(to zre.ID, id string, data []byte) Message {
	return Message{Peer: to, Data: data, IsUpkeep: naming.IsUpkeepID(id)}
}

// New returns an engine for one run of a node.
func New(cfg Config) *Engine {
	e := &Engine{
		cfg:        cfg,
		idPrefix:   fmt.Sprintf("%016x-", cfg.Run),
		rng:        rand.New(rand.NewPCG(cfg.Seed, cfg.Run)),
		peers:      map[zre.ID]*peer{},
		owners:     map[zre.ID]fairshare.Owner{},
		services:   map[string]*service{},
		offers:     map[string]*Offer{},
		keys:       map[string]*Run{},
		affinities: keyAffinities{byKey: map[string]*list.Element{}},
		timers:     newTimers(),
	}
	e.key = e.keyOf(cfg.ID)
	e.Configure(cfg.Limits, cfg.Patient)
	return e
}

// Configure replaces Config.Limits and Config.Patient. Existing offers keep their numbers of slots,
// and calls in progress keep their credit.
func (e *Engine) Configure(limits Limits, patient bool) {
	e.growsCredit = limits.Credit == 0 && limits.PeerCredit == 0
	e.cfg.Limits = limits.withDefaults()
	e.cfg.Patient = patient
}

// Pending returns the accumulated actions without copying them. The driver
// must perform and reset them before it calls the engine again.
func (e *Engine) Pending() *Effects { return &e.fx }

// Reset removes all actions, and keeps their memory.
func (fx *Effects) Reset() {
	empty(&fx.Begin)
	empty(&fx.Cancel)
	empty(&fx.Answers)
	empty(&fx.Wake)
	empty(&fx.Replies)
	empty(&fx.Drained)
	empty(&fx.Interrupt)
	empty(&fx.Served)
}

func empty[T any](s *[]T) {
	if len(*s) > 0 {
		clear(*s)
		*s = (*s)[:0]
	}
}

// Group returns the group whose members offer a service.
func Group(service string) string { return naming.ServiceGroup + service }

// ServiceOf returns the service that members of group offer; false for other groups.
func ServiceOf(group string) (string, bool) {
	s, ok := strings.CutPrefix(group, naming.ServiceGroup)
	return s, ok && naming.IsService(s)
}

// Split separates a full name into service and endpoint, and reports whether the name is valid.
func Split(name string) (service, endpoint string, ok bool) { return naming.Split(name) }

// knownPeer returns the state of a peer, or nil if there is none.
func (e *Engine) knownPeer(id zre.ID) *peer {
	if e.lastPeer == nil || e.lastPeer.id != id {
		e.lastPeer = e.peers[id]
	}
	return e.lastPeer
}

// peer returns the state of a peer, which it creates if necessary.
func (e *Engine) peer(id zre.ID) *peer {
	p := e.knownPeer(id)
	if p == nil {
		p = &peer{id: id, key: e.keyOf(id), origin: e.owners[id], answers: map[string]*Answer{}, calls: map[string]*Call{}}
		e.peers[id] = p
	}
	return p
}

// Exited cleans up all calls and state that involve a peer.
func (e *Engine) Exited(id zre.ID) {
	for _, s := range sorted(e.services, func(s *service) string { return s.name }) {
		e.Left(id, s.name)
	}
	delete(e.owners, id)
	p := e.peers[id]
	if p == nil {
		return
	}
	for _, a := range sorted(p.answers, func(a *Answer) uint64 { return a.number }) {
		e.callerExited(a)
	}
	for _, c := range sorted(p.calls, func(c *Call) uint64 { return c.number }) {
		e.instanceExited(c)
	}
	delete(e.peers, id)
	e.lastPeer = nil
}

// sorted returns the values of a map in the order of by.
func sorted[K comparable, T any, O cmp.Ordered](m map[K]T, by func(T) O) []T {
	all := make([]T, 0, len(m))
	for _, v := range m { // in any order
		all = append(all, v)
	}
	slices.SortFunc(all, func(a, b T) int { return cmp.Compare(by(a), by(b)) })
	return all
}

// Receive handles a whisper that begins with Magic. It ignores one that is malformed or belongs to no call.
func (e *Engine) Receive(now mono.Time, from zre.ID, data []byte) {
	e.now = now
	m, err := wire.Parse(Magic, data)
	id := m.ID()
	if err != nil || len(id) > maxID {
		return
	}
	switch verb := string(m.Verb); verb {
	case "CALL":
		e.called(now, from, &m)
	case "MORE", "STOP", "BACK":
		if p := e.peers[from]; p != nil && p.answers[string(id)] != nil {
			e.handleCallerControl(now, p.answers[string(id)], verb, m.Word(1))
		}
	case "PART", "DONE", "FAIL", "BUSY":
		if c := e.callAt(from, id); c != nil {
			e.answered(now, c, verb, &m, len(data))
		}
	}
}

// callAt returns the attempt with that ID that is in flight to an instance, or nil.
func (e *Engine) callAt(instance zre.ID, id []byte) *Call {
	if p := e.knownPeer(instance); p != nil {
		return p.calls[string(id)]
	}
	return nil
}

// reply sends a short message without waiting. Replies to a peer that is not reading do not
// accumulate: beyond a limit they are dropped, and the calls time out.
func (e *Engine) reply(to zre.ID, verb, text string, words ...string) {
	if len(e.fx.Replies) < maxReplies {
		e.fx.Replies = append(e.fx.Replies, NewMessage(to, words[0], encode(verb, []byte(text), words...)))
	}
}

func (e *Engine) fail(to zre.ID, id string, f *Failure) {
	e.reply(to, "FAIL", f.Text, failWords(id, f, f == serviceEnded)...)
}

// failWords returns the arguments of a FAIL.
func failWords(id string, f *Failure, interrupted bool) []string {
	if interrupted {
		return []string{id, strconv.Itoa(f.Code), closingWord}
	}
	return []string{id, strconv.Itoa(f.Code)}
}

func encode(verb string, body []byte, words ...string) []byte {
	size := len(Magic) + len(verb) + len(" \n\n") + len(body)
	for _, w := range words {
		size += 1 + len(w)
	}
	b := make([]byte, 0, size)
	return wire.AppendBody(wire.AppendFirst(b, Magic, verb, words...), body)
}
