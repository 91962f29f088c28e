package record

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// probeInterval is how often an idle holder checks whether a voter needs to be refilled.
	probeInterval = 2 * time.Second
	// warnAfter is how long a voter's requests must fail before that is reported.
	warnAfter = 3 * time.Second
	// retryRate limits the bytes per second that are sent to a voter that keeps refusing them.
	retryRate = 256 << 10
	// maxEpochLead limits how far a later term's epoch can be ahead. Candidates ignore higher ones, so a fence
	// beyond it would end every term.
	maxEpochLead = 500_000_000
)

const lostCopyText = "its copy is missing or damaged"

// LostText explains why a record cannot be loaded: see Effects.IsLost.
const LostText = "a quorum of voters has no copy of the record, so its latest writes may be lost: " +
	"stop all voters and holders, and restore the record or reset it, as the guide to backups describes"

var retryBackoff = backoff.Policy{First: 100 * time.Millisecond, Max: time.Second}

// An Ask is a request that the driver sends to a voter. It must then call Answered or Failed. Each voter has at most
// one, so the transactions that run in the meantime share the next, and its flush.
type Ask struct {
	Voter  zre.ID
	Verb   Verb
	Change Change // must not be modified
}

// Effects lists the actions that the driver must perform after an input.
type Effects struct {
	Asks       []Ask
	IsFenced   bool      // a later term has opened the record, so this one must end
	IsLost     bool      // the record has begun to wait for an operator, which must be logged
	HasChanged bool      // the result of IsConfirmed may have changed
	Troubles   []Trouble // to be logged
}

// A Trouble explains why a voter does not store the record. Text is empty if it does so again.
type Trouble struct {
	Voter zre.ID
	Text  string
}

// A Holder has the record of one term in memory, and copies it to the voters.
type Holder struct {
	// Content includes the unconfirmed writes. It is valid once IsConfirmed(0) is true, and only Commit changes it then.
	Content

	ballot    Ballot
	self      zre.ID
	list      uint64 // see Change.Voters
	voters    []voter
	isLoaded  bool
	isFenced  bool
	isLost    bool    // when all voters last answered, confirmed writes may have been on none of them
	isNew     bool    // the record was loaded from blank copies, and a quorum of them is still blank
	inherited Version // the version that was loaded
	journal   []byte  // the last writes of this term
	offset    uint64  // how many bytes this term has written
	committed uint64  // the number of the last transaction
	confirmed uint64  // the number of the last one that a quorum has confirmed
}

// voter is what a Holder knows about one Copy.
type voter struct {
	id        zre.ID
	isOpen    bool    // its fence is this term's ballot
	version   Version // valid if isOpen
	list      uint64  // its Change.Voters
	confirmed uint64  // the number of the last transaction that it has confirmed

	asking   Verb      // the request in flight, or ""
	putting  uint64    // the last transaction that a Put in flight covers
	expected Version   // what its response must have, except for Open
	sent     int       // the size of its lines
	due      mono.Time // when to retry or probe

	trouble    string    // why its last request has failed, if it has not confirmed anything since
	since      mono.Time // when its requests began to fail
	delay      time.Duration
	isReported bool
}

// NewHolder returns the Holder of a term of the node self. voters must be sorted. It begins to load the record at the first Tick.
func NewHolder(ballot Ballot, self zre.ID, voters []zre.ID) *Holder {
	h := &Holder{ballot: ballot, self: self}
	list := fnv.New64a()
	for _, id := range voters {
		h.voters = append(h.voters, voter{id: id})
		list.Write(id[:])
	}
	h.list = list.Sum64()
	return h
}

func (h *Holder) quorum() int { return len(h.voters)/2 + 1 }

func (h *Holder) voter(id zre.ID) *voter {
	return &h.voters[slices.IndexFunc(h.voters, func(v voter) bool { return v.id == id })]
}

// IsConfirmed reports whether the record is loaded, and a quorum has confirmed the transactions up to number n.
func (h *Holder) IsConfirmed(n uint64) bool { return h.isLoaded && !h.isNew && h.confirmed >= n }

// Commit adds a transaction with its writes, and returns its number. One without writes needs confirmation too,
// because a later term may have changed what it has read.
func (h *Holder) Commit(now mono.Time, lines []byte) (uint64, Effects) {
	h.Apply(lines)
	h.offset += uint64(len(lines))
	h.journal = append(h.journal, lines...)
	if len(h.journal) > 2*h.size { // A voter that has missed more gets the content instead.
		h.journal = slices.Clone(h.journal[len(h.journal)-h.size:])
	}
	h.committed++
	return h.committed, h.Tick(now)
}

// Answered handles a voter's response.
func (h *Holder) Answered(now mono.Time, id zre.ID, response Change) Effects {
	v := h.voter(id)
	switch fence := response.Ballot; {
	case fence.Epoch < h.ballot.Epoch:
		return h.Failed(now, id, "it has lost its copy")
	case fence.Epoch-h.ballot.Epoch > maxEpochLead:
		return h.Failed(now, id, fmt.Sprintf("its copy has the implausible epoch %d: stop that voter, and remove the copy", fence.Epoch))
	case fence != h.ballot:
		h.isFenced = true
		return Effects{IsFenced: true}
	case v.asking != Open && response.To != v.expected:
		return h.Failed(now, id, "its copy has an unexpected version")
	}
	var fx Effects
	v.isOpen = true
	v.version = response.To
	v.list = response.Voters
	switch v.asking {
	case Open:
		if v.version == Lost && !v.isReported {
			v.isReported = true
			fx.Troubles = append(fx.Troubles, Trouble{id, lostCopyText})
		}
	case Read:
		h.load(response, &fx)
	case Put:
		h.confirm(v, &fx)
		v.due = now.Add(probeInterval)
	}
	v.asking = ""
	h.checkLoss(now, &fx)
	return h.ask(now, fx)
}

// confirm handles a successful Put.
func (h *Holder) confirm(v *voter, fx *Effects) {
	if v.isReported {
		fx.Troubles = append(fx.Troubles, Trouble{Voter: v.id})
	}
	*v = voter{id: v.id, isOpen: true, version: v.version, confirmed: v.putting}
	if h.isNew && !h.isQuorumBlank() {
		h.isNew = false
		fx.HasChanged = true
	}
	numbers := make([]uint64, len(h.voters))
	for i := range h.voters {
		numbers[i] = h.voters[i].confirmed
	}
	slices.Sort(numbers)
	if n := numbers[len(numbers)-h.quorum()]; n > h.confirmed {
		h.confirmed = n
		fx.HasChanged = true
	}
}

// Failed handles a request that has no valid response. It may still take effect, so the voter is opened again.
func (h *Holder) Failed(now mono.Time, id zre.ID, trouble string) (fx Effects) {
	v := h.voter(id)
	if v.trouble == "" {
		v.since = now
	}
	if !v.isReported && now.Sub(v.since) >= warnAfter {
		v.isReported = true
		fx.Troubles = append(fx.Troubles, Trouble{id, trouble + h.whyNeeded()})
	}
	v.trouble = trouble
	v.isOpen = false
	v.asking = ""
	policy := retryBackoff
	policy.Max += time.Duration(v.sent) * time.Second / retryRate
	v.delay = policy.Next(v.delay)
	v.due = now.Add(v.delay)
	return h.ask(now, fx)
}

// Tick handles expired timers. It may be called at any time.
func (h *Holder) Tick(now mono.Time) Effects { return h.ask(now, Effects{}) }

// Next returns when Tick has to be called.
func (h *Holder) Next() mono.Time {
	next := mono.Never
	for i := range h.voters {
		if v := &h.voters[i]; v.asking == "" && (h.isLoaded || !v.isOpen) && !h.isFenced {
			next = next.Min(v.due)
		}
	}
	return next
}

// ask adds the requests that are due to fx.
func (h *Holder) ask(now mono.Time, fx Effects) Effects {
	source := h.source()
	for i := range h.voters {
		v, request := &h.voters[i], Change{Ballot: h.ballot}
		switch {
		case v.asking != "" || h.isFenced:
			continue
		case !v.isOpen && now >= v.due:
			v.asking = Open
		case v == source:
			v.asking = Read
			v.expected = v.version
		case v.isOpen && h.isLoaded && (v.confirmed < h.committed || now >= v.due):
			request = h.changeFrom(v.version)
			v.asking = Put
			v.putting = h.committed
			v.expected = request.To
		default:
			continue
		}
		v.sent = len(request.Lines)
		fx.Asks = append(fx.Asks, Ask{v.id, v.asking, request})
	}
	return fx
}

// changeFrom returns what a copy lacks: the end of the journal, or else the whole content. A term's first change also
// stamps the inherited content with its epoch, which settles the writes that an earlier term has left in doubt.
func (h *Holder) changeFrom(from Version) Change {
	change := Change{Ballot: h.ballot, To: Version{h.ballot.Epoch, h.offset}, Voters: h.list}
	if h.isNew {
		change.Voters = h.newList()
	}
	missed := ^uint64(0)
	if from.Epoch == h.ballot.Epoch {
		missed = h.offset - from.Offset
	} else if from == h.inherited && !from.IsBlank() {
		missed = h.offset
	}
	if missed > uint64(min(len(h.journal), h.size)) {
		change.Lines = h.Lines()
		return change
	}
	change.From = from
	change.Lines = h.journal[len(h.journal)-int(missed):]
	return change
}

// Reason explains why a quorum has not confirmed the last transaction.
func (h *Holder) Reason() string {
	if h.isLost {
		return "an operator: " + LostText
	}
	var reasons []string
	for i := range h.voters {
		v, reason := &h.voters[i], ""
		switch {
		case v.trouble != "" && (h.isLoaded || !v.isOpen):
			reason = v.trouble
		case v.asking != "":
			reason = "no response yet"
		case !h.isLoaded && v.version == Lost:
			reason = lostCopyText
		case !h.isLoaded && !h.isFilled(v):
			reason = "it has no copy yet for this list of voters, so it counts only once all voters have answered"
		default:
			continue
		}
		reasons = append(reasons, fmt.Sprintf("voter %s: %s", v.id, reason))
	}
	return strings.Join(reasons, "; ")
}
