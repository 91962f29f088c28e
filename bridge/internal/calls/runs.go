package calls

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	natsRequestTimeout = 30 * time.Second // timeout for a NATS client's request that specifies none
	maxCallTime        = time.Hour
	maxCredit          = 1 << 40
	callerCheckDelay   = 10 * time.Second // silence after which the bridge checks that a caller exists

	minKey, maxKey = 16, 128 // in bytes, as required by package service
	maxSiteWord    = 192     // bytes of an encoded name of a site
)

// Run is a call from another site, which the driver passes to an instance of this mesh.
type Run struct {
	Ref     any // for the driver's use
	Name    string
	Body    []byte
	Site    string // the encoded name of the caller's site; "-" for a NATS program
	Key     string
	To      zre.ID // the instance that has to get it; zero for any
	Timeout time.Duration
	Streams bool // The caller takes the answer in pieces.

	TimedOut bool // It is canceled because its caller has timed out.

	number    uint64
	id        string // "" if the caller is a NATS program
	reply     string
	direct    bool // It came on the direct subject, so its caller understands CHECK.
	service   string
	endpoint  *Endpoint
	refusedBy []zre.ID // the instances that do not know its key, and have declined it or closed

	began, progressAt, checkedAt mono.Time

	credit   int64
	sent     int64     // bytes of the answer
	pieces   [][]byte  // pieces that wait to be sent
	linger   mono.Time // until then a lone piece waits, because it may be the last one
	produced bool      // The instance has sent output, so the call has begun.
	finished bool      // The result is known.
	err      error     // the result: nil, services.ErrBusy or a *services.Failure
}

// runs tracks the calls received from other sites.
type runs struct {
	all        map[uint64]*Run
	byID       map[string]*Run
	bySite     map[string]int
	byService  map[string]int
	lingering  []*Run // sorted by Run.linger
	unanswered int
}

func newRuns() runs {
	return runs{all: map[uint64]*Run{}, byID: map[string]*Run{}, bySite: map[string]int{}, byService: map[string]int{}}
}

// inOrder returns the runs or calls of a map, sorted by their numbers.
func inOrder[T any](byNumber map[uint64]T) (all []T) {
	var numbers []uint64
	for number := range byNumber { // in any order
		numbers = append(numbers, number)
	}
	for _, number := range slices.Sorted(slices.Values(numbers)) {
		all = append(all, byNumber[number])
	}
	return all
}

func (rs *runs) hasRoom(r *Run) bool {
	return len(rs.all) < MaxCalls && rs.bySite[r.Site] < MaxCalls/2 && rs.byService[r.service] < MaxCalls/2
}

// request handles a message on a subject of calls, which ends with name.
func (e *Engine) request(now mono.Time, name string, m *Message) error {
	service, endpoint, _ := strings.Cut(name, ".")
	x := e.export(service)
	verb, id, called := m.head()
	direct := strings.HasPrefix(endpoint, "$")
	switch {
	case x == nil:
		return nil
	case direct && verb != "CALL":
		return e.control(now, m)
	case verb == "CALL" && e.runs.byID[id] != nil:
		return fmt.Errorf("header %s: the call %.80q is already running", headHeader, id)
	}
	r := &Run{Name: name, Body: m.Data, reply: m.Reply, direct: direct, service: service, began: now, progressAt: now}
	if verb == "CALL" {
		r.id = id
	}
	if direct {
		r.Name = called
	}
	if err := e.admit(x, r, m); err != nil {
		e.publishAnswer(r, e.failureMessage(r, err))
		return nil
	}
	e.count++
	r.number = e.count
	e.runs.all[r.number] = r
	if r.id != "" {
		e.runs.byID[r.id] = r
	}
	e.runs.bySite[r.Site]++
	e.runs.byService[service]++
	r.endpoint.Requests++
	e.fx.Begin = append(e.fx.Begin, r)
	return nil
}

// admit completes a run from its request, or returns why it is refused.
func (e *Engine) admit(x *export, r *Run, m *Message) error {
	if err := r.readHeaders(m); err != nil {
		return &engine.Failure{Code: engine.CodeNoName, Text: err.Error()}
	}
	if !e.wantsExport(x) || len(x.endpoints) == 0 {
		return engine.ErrBusy
	}
	service, endpoint, ok := splitName(r.Name)
	r.endpoint = x.endpoint(cmp.Or(endpoint, defaultEndpoint))
	if !ok || service != x.name || r.endpoint == nil {
		return &engine.Failure{Code: engine.CodeNoEndpoint, Text: "no such endpoint"}
	}
	if !e.runs.hasRoom(r) {
		e.notice(Warn, "refused a call from another site: too many calls are running", "service", x.name, "from", r.Site)
		return engine.ErrBusy
	}
	if r.Key != "" {
		r.To = e.instanceOfKey(r)
	}
	return nil
}

// instanceOfKey returns the instance that previously received a run's idempotency key, if it still offers the service
// or answers its keys. Otherwise, it chooses one, and avoids those that are stopping. It returns zero if all have
// refused the run.
func (e *Engine) instanceOfKey(r *Run) zre.ID {
	hasRefused := func(id zre.ID) bool { return slices.Contains(r.refusedBy, id) }
	instances := slices.DeleteFunc(e.mesh.instances(r.service), hasRefused)
	id, _ := e.keyInstances.find(r.Name, r.Key)
	mayKnowKey := slices.Contains(instances, id) || e.mesh.answersKeys[id]
	if !mayKnowKey || hasRefused(id) {
		staying := slices.DeleteFunc(slices.Clone(instances), func(id zre.ID) bool { return e.mesh.stopping[id] })
		if len(staying) > 0 {
			instances = staying
		}
		id = rendezvousChoice(r.Key, instances, func(id zre.ID) []byte { return id[:] })
	}
	e.keyInstances.add(r.began, r.Name, r.Key, id)
	return id
}

func (r *Run) readHeaders(m *Message) error {
	ms, err := m.number(timeoutHeader)
	switch {
	case err != nil:
		return err
	case ms > 0:
		r.Timeout = min(milliseconds(ms), maxCallTime)
	case r.id != "":
		r.Timeout = maxCallTime
	default:
		r.Timeout = natsRequestTimeout
	}
	credit, err := m.number(creditHeader)
	if err != nil {
		return err
	}
	r.credit = min(credit, maxCredit)
	r.Streams = r.id != "" && credit > 0
	r.Site = cmp.Or(m.get(siteHeader), "-")
	if len(r.Site) > maxSiteWord || wire.CheckLine("site", r.Site) != nil {
		return fmt.Errorf("header %s: expected at most %d bytes without control characters", siteHeader, maxSiteWord)
	}
	r.Key = m.get(keyHeader)
	isKey := len(r.Key) >= minKey && len(r.Key) <= maxKey && wire.IsWord(r.Key)
	if r.Key != "" && !isKey {
		return fmt.Errorf("header %s: expected a word of %d to %d bytes", keyHeader, minKey, maxKey)
	}
	return nil
}

// control handles a caller's control message for a call. On the shared subject, other bridges get
// the message too, and only one has the call.
func (e *Engine) control(now mono.Time, m *Message) error {
	verb, id, argument := m.head()
	r := e.runs.byID[id]
	switch {
	case r == nil && verb == "CHECK":
		unknown := &Run{id: id, reply: m.Reply}
		e.publishAnswer(unknown, e.failureMessage(unknown, inDoubt("the bridge of the other site has lost the call or its answer")))
	case r == nil:
	case verb == "STOP":
		r.TimedOut = argument == timeoutWord
		e.dropRun(r)
	case verb == "MORE":
		n, err := strconv.ParseInt(argument, 10, 64)
		if err != nil || n < 0 {
			return fmt.Errorf("header %s: %.80q is not a number of bytes", headHeader, argument)
		}
		r.credit = min(r.credit+min(n, maxCredit), maxCredit)
		r.progressAt = now
		e.pump(now, r)
	}
	return nil
}

// checkRuns fails the answers whose deadline has passed, and checks that the callers of silent runs
// still exist: the server reports when a call no longer has a subscriber. A run with a key is left
// to finish, because its caller may retry the call.
func (e *Engine) checkRuns(now mono.Time) {
	var silent []*Run
	for _, r := range inOrder(e.runs.all) {
		needsCaller := r.Key == "" || r.finished
		switch {
		case r.finished && now.Sub(r.began) >= r.Timeout:
			e.abort(now, r, deadlinePassed())
			e.removeRun(r)
		case r.direct && needsCaller && now.Sub(max(r.progressAt, r.checkedAt)) >= callerCheckDelay && e.link:
			silent = append(silent, r)
		}
	}
	slices.SortStableFunc(silent, func(a, b *Run) int { return cmp.Compare(a.checkedAt, b.checkedAt) })
	for _, r := range silent[:min(len(silent), maxChecks)] {
		r.checkedAt = now
		m := newMessage(r.reply, "CHECK", r.id)
		m.Reply = e.replySubject("caller", r.service, r.number)
		e.publishAnswer(r, m)
	}
}

// dropRun cancels a run whose answer is no longer needed.
func (e *Engine) dropRun(r *Run) {
	if !r.finished {
		r.finished = true
		e.fx.Cancel = append(e.fx.Cancel, r)
	}
	e.removeRun(r)
}

func (e *Engine) removeRun(r *Run) {
	if e.runs.all[r.number] == nil {
		return
	}
	r.pieces = nil
	delete(e.runs.all, r.number)
	delete(e.runs.byID, r.id)
	e.runs.byService[r.service]--
	e.runs.bySite[r.Site]--
	if e.runs.bySite[r.Site] == 0 {
		delete(e.runs.bySite, r.Site)
	}
}
