package machine

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// slowSave is how long a save may take before it counts as failed. No candidate waits
	// longer for a new promise.
	slowSave = 2 * time.Second
	// fileCheckInterval is how often a voter that gets requests makes sure that its file is in place.
	fileCheckInterval = time.Second
)

// The codes of failed answers.
const (
	CodeBadEpoch = 400
	CodeDenied   = 403
	CodeNotSaved = 500
)

// A Request is a call of a voter's endpoint.
type Request struct {
	Ticket Ticket
	Caller zre.ID
	Verb   engine.Verb
	Body   string
	Key    Key // key of the caller
	// Refusal, if not empty, explains why the roster rules deny the request.
	Refusal string
}

// An Answer is the response to a Request.
type Answer struct {
	Ticket Ticket
	Code   int // zero, or the code of a failure
	Text   string
}

// VoterEffects lists the actions that the driver must perform after an input.
type VoterEffects struct {
	Answers []Answer
	// Save, if not nil, is the state that the file must contain. The driver writes it unless the
	// file is up to date, and then calls Saved. One save runs at a time.
	Save      *engine.Kept
	Trouble   string // if not empty, why the voter cannot save, to be logged
	Recovered bool   // the voter can save again
}

// held is a response that is delayed until its promise is on disk.
type held struct {
	ticket Ticket
	state  engine.State
}

// A Voter answers the requests for one lease. A promise starts when its request is handled, and is
// sent once it is on disk. Other answers do not wait for the disk.
type Voter struct {
	rules     *engine.Voter
	onDisk    *engine.Kept // nil if that is unknown
	saving    *engine.Kept // nil unless a save runs
	began     mono.Time    // when the last save began
	overdue   bool         // the running save has taken longer than slowSave
	saveError string       // why the last save has failed
	held      []held
	holder    Key // the key that received the last promise; zero after a restart
}

// NewVoter returns a Voter that has just read kept from its file.
func NewVoter(now mono.Time, kept engine.Kept) *Voter {
	return &Voter{rules: engine.NewVoter(now, kept), onDisk: &kept, began: now}
}

// Request handles a request. Its Answer is among these effects or later ones.
func (v *Voter) Request(now mono.Time, r Request) VoterEffects {
	fx := v.Tick(now)
	if refusal := v.refusal(now, r); refusal != "" {
		fx.Answers = append(fx.Answers, Answer{r.Ticket, CodeDenied, refusal})
		return fx
	}
	state, promised, err := v.decide(now, r)
	if promised {
		v.holder = r.Key
	}
	switch {
	case err != nil:
		fx.Answers = append(fx.Answers, Answer{r.Ticket, CodeBadEpoch, err.Error()})
	case !promised || v.isSaved():
		fx.Answers = append(fx.Answers, Answer{Ticket: r.Ticket, Text: state.String()})
	default:
		v.held = append(v.held, held{r.Ticket, state})
	}
	if v.overdue {
		v.failHeld(&fx)
	}
	if len(v.held) > 0 || now.Sub(v.began) >= fileCheckInterval {
		v.save(now, &fx)
	}
	return fx
}

// Learn validates the epoch of a request for the record. The next term must have a higher one, even if this voter has
// made no promise for it. The record's file stores it.
func (v *Voter) Learn(epoch uint64) error {
	epoch, err := v.rules.CheckEpoch(strconv.FormatUint(epoch, 10))
	v.rules.Learn(epoch)
	return err
}

// refusal returns why a request must not touch the promises, or "". A running promise belongs to
// the key that got it, which may always release it.
func (v *Voter) refusal(now mono.Time, r Request) string {
	state := v.rules.Show(now)
	hasHoldersID := state.Left > 0 && state.Holder == r.Caller && v.holder != Key{}
	switch {
	case !hasHoldersID || r.Verb == engine.Show:
	case r.Key != v.holder:
		return cmp.Or(r.Refusal, "the lease is promised to a node with the same ID but a different key")
	case r.Verb == engine.Free:
		return ""
	}
	return r.Refusal
}

// decide applies a request to the promises. It reports whether the caller then has one.
func (v *Voter) decide(now mono.Time, r Request) (state engine.State, promised bool, err error) {
	if r.Verb == engine.Show {
		return v.rules.Show(now), false, nil
	}
	word, _, _ := strings.Cut(r.Body, " ")
	epoch, err := v.rules.CheckEpoch(word)
	if err != nil {
		return state, false, err
	}
	switch r.Verb {
	case engine.Take:
		state = v.rules.Take(now, r.Caller, epoch)
	case engine.Keep:
		state = v.rules.Keep(now, r.Caller, epoch)
	case engine.Free:
		state = v.rules.Free(now, r.Caller, epoch)
	}
	promised = state.Holder == r.Caller && state.Epoch == epoch && state.Left > 0
	return state, promised, nil
}

// isSaved reports whether the last promise is on disk, and no running save replaces it.
func (v *Voter) isSaved() bool {
	kept := v.rules.Kept()
	replaced := v.saving != nil && *v.saving != kept
	return v.onDisk != nil && *v.onDisk == kept && !replaced
}

// save starts a save, unless one runs.
func (v *Voter) save(now mono.Time, fx *VoterEffects) {
	if v.saving != nil {
		return
	}
	kept := v.rules.Kept()
	v.saving = &kept
	v.began = now
	fx.Save = &kept
}

// Saved handles the end of a save.
func (v *Voter) Saved(now mono.Time, err error) VoterEffects {
	fx := v.Tick(now)
	inTime := !v.overdue
	v.onDisk = v.saving
	v.saving = nil
	v.overdue = false
	if err != nil {
		v.onDisk = nil
		v.fail(err.Error(), &fx)
		return fx
	}
	if inTime && v.saveError != "" {
		v.saveError = ""
		fx.Recovered = true
	}
	if !v.isSaved() {
		v.save(now, &fx)
		return fx
	}
	for _, h := range v.held {
		if h.state.Kept != *v.onDisk {
			h.state = v.rules.Show(now) // its promise has ended, and another has replaced it
		}
		fx.Answers = append(fx.Answers, Answer{Ticket: h.ticket, Text: h.state.String()})
	}
	v.held = nil
	return fx
}

// Cancel forgets a request whose caller has given up. Its promise stays.
func (v *Voter) Cancel(now mono.Time, ticket Ticket) VoterEffects {
	v.held = slices.DeleteFunc(v.held, func(h held) bool { return h.ticket == ticket })
	return v.Tick(now)
}

// Tick handles expired timers. It may be called at any time.
func (v *Voter) Tick(now mono.Time) VoterEffects {
	var fx VoterEffects
	if now >= v.Next() {
		v.overdue = true
		v.fail("writing to the disk takes longer than "+slowSave.String(), &fx)
	}
	return fx
}

// Next returns when Tick has to be called.
func (v *Voter) Next() mono.Time {
	if v.saving == nil || v.overdue {
		return mono.Never
	}
	return v.began.Add(slowSave)
}

// fail reports a new problem, and fails the answers that wait for the disk.
func (v *Voter) fail(trouble string, fx *VoterEffects) {
	if trouble != v.saveError {
		v.saveError = trouble
		fx.Trouble = trouble
	}
	v.failHeld(fx)
}

// failHeld fails the answers that wait. Their promises still exclude other candidates until they
// expire.
func (v *Voter) failHeld(fx *VoterEffects) {
	for _, h := range v.held {
		fx.Answers = append(fx.Answers, Answer{h.ticket, CodeNotSaved, "the promise cannot be saved: " + v.saveError})
	}
	v.held = nil
}
