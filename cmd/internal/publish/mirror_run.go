package publish

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// reserveTime is how long files are kept in reserve. A server forgets after a minute which unpublished files
// a client has, and would send it those that a later receiver needs.
const reserveTime = 45 * time.Second

// A mirrorRun has each receiver's copy compared with the source before that receiver gets any file, and again
// when the source loses entries. It is safe for concurrent use.
type mirrorRun struct {
	job  *Job // only for what does not change once the files are published
	mesh *service.Mesh
	node *zyre.Node
	ctx  context.Context
	stop context.CancelFunc
	work sync.WaitGroup

	started      chan struct{} // closed when the files are published, and client is set
	client       rollout.One
	releasing    sync.Mutex                  // held by releaseExcept
	dirs         atomic.Pointer[[]hooks.Dir] // as they were last listed
	hasRetracted atomic.Bool                 // a file that the source has lost may still be published for a moment
	unowned      sync.Map                    // the names of the receivers that warnOfUnowned has reported
	auditDue     chan struct{}               // see noteChange

	mu        sync.Mutex
	receivers map[engine.Identity]*mirrorReceiver // guarded by mu, like all below
	changed   clock.Signal
	news      []comparison
	warnings  []string
}

// A mirrorReceiver is the state of one peer. All clients that are not nodes share one.
type mirrorReceiver struct {
	isDue      bool // another comparison is needed
	isRunning  bool // its goroutine is
	isOpen     bool // it may get files
	last       comparison
	sources    map[engine.File]bool          // see noteOwnSource
	adopted    map[engine.File]string        // see isCurrent; the digests, by group and name
	restsUntil time.Time                     // see auditRest
	surveyed   []*surveyedTree               // not nil if an audit is needed
	audits     map[engine.File]*auditHistory // by top; used only by its goroutine
}

// watch extends the hooks of Tracker.Watch, so that each subscription waits for a comparison.
func (m *mirrorRun) watch(opt *content.Options) {
	h := hooks.Of(opt)
	maySend, onSubscription := h.MaySend, h.OnSubscription
	isOpen := func(id zyre.ID, key curve.Key, _ hooks.File) bool {
		return m.stateOf(engine.Identity{ID: id, Key: key}).isOpen
	}
	h.MaySend = func(id zyre.ID, key curve.Key, f hooks.File) bool { return isOpen(id, key, f) && maySend(id, key, f) }
	h.MaySendModes = isOpen // They could open a private directory that has yet to lose files.
	h.IsCurrent = func(id zyre.ID, key curve.Key, f hooks.File) bool {
		return m.isCurrent(id, key, f) || transfer.IsLost(m.ctx)
	}
	h.OnSubscription = func(s hooks.Subscription) {
		peer := engine.Identity{ID: s.Peer, Key: s.Key}
		m.mu.Lock()
		if !s.Ended {
			m.request(peer)
		} else if r := m.receivers[peer]; r != nil {
			clear(r.adopted) // Its next subscription lists those that it still has.
		}
		m.mu.Unlock()
		onSubscription(s)
	}
}

// start lets the comparisons begin.
func (m *mirrorRun) start(client rollout.One) {
	m.client = client
	close(m.started)
	m.work.Go(func() {
		if clock.Sleep(m.ctx, reserveTime) == nil {
			m.releaseAll(m.ctx)
		}
	})
	if m.job.Stay {
		m.work.Go(func() { transfer.RunAudits(m.ctx, m.auditDue, m.auditAll) })
	}
}

func (m *mirrorRun) close() {
	m.mu.Lock()
	m.stop()
	m.mu.Unlock()
	m.work.Wait()
}

func (m *mirrorRun) stateOf(peer engine.Identity) mirrorReceiver {
	m.mu.Lock()
	defer m.mu.Unlock()
	if r := m.receivers[peer]; r != nil {
		return *r
	}
	return mirrorReceiver{}
}

// request schedules a comparison. The caller must hold mu.
func (m *mirrorRun) request(peer engine.Identity) {
	r := m.receivers[peer]
	if r == nil {
		r = &mirrorReceiver{last: comparison{failure: notMirrored}, adopted: map[engine.File]string{}, audits: map[engine.File]*auditHistory{}}
		m.receivers[peer] = r
	}
	// The tracker and the first subscription both ask, and a single run needs no more than one result.
	isAnswered := !m.job.Stay && (r.isRunning || r.last.isAnswered)
	if isAnswered || m.ctx.Err() != nil {
		return
	}
	r.isDue = true
	m.resume(peer, r)
}

// requestComparison is like request, but locks mu.
func (m *mirrorRun) requestComparison(peer engine.Identity) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.request(peer)
}

// resume starts the goroutine of a receiver, unless that is running. The caller must hold mu.
func (m *mirrorRun) resume(peer engine.Identity, r *mirrorReceiver) {
	if !r.isRunning {
		r.isRunning = true
		m.work.Go(func() { m.follow(peer, r) })
	}
}

// requestAll schedules a comparison for each connected receiver.
func (m *mirrorRun) requestAll() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for peer, r := range m.receivers {
		if _, isConnected := m.node.Peer(peer.ID); isConnected {
			m.request(peer)
		} else if hasFailed := r.last.isAnswered && r.last.failure != ""; !r.isRunning && !hasFailed {
			delete(m.receivers, peer)
		}
	}
}

// follow compares and audits a receiver's copy for as long as that is due.
func (m *mirrorRun) follow(peer engine.Identity, r *mirrorReceiver) {
	select {
	case <-m.started:
	case <-m.ctx.Done():
	}
	for {
		switch isDue, surveyed := m.takeTurn(r); {
		case isDue:
			m.compareAndOpen(peer, r)
		case surveyed != nil:
			m.audit(peer, r, surveyed)
		default:
			return
		}
	}
}

// takeTurn returns whether a comparison is due, and otherwise the survey for an audit, if any. The comparison makes
// another audit due.
func (m *mirrorRun) takeTurn(r *mirrorReceiver) (isDue bool, surveyed []*surveyedTree) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ctx.Err() == nil {
		isDue = r.isDue
		surveyed = r.surveyed
	}
	r.isRunning = isDue || surveyed != nil
	r.isDue = false
	r.surveyed = nil
	m.changed.Broadcast()
	return isDue, surveyed
}

// compareAndOpen makes one comparison, and then lets the receiver have files, unless it has refused them.
func (m *mirrorRun) compareAndOpen(peer engine.Identity, r *mirrorReceiver) {
	began := time.Now()
	wasReceiving := m.stateOf(peer).isOpen && m.statusOf(peer).IsReceiving
	result := m.compare(peer)
	if m.ctx.Err() != nil {
		return
	}
	if result.failure != "" && !result.isDeclined {
		result.warnings = append(result.warnings, console.Escape(result.failure))
	}
	m.mu.Lock()
	result.before = r.last.warnings
	r.last = result
	r.last.unlisted = nil // It has the names of all copies.
	for _, f := range result.adopted {
		r.adopted[engine.File{Group: f.Group, Name: f.Name}] = f.SHA256
	}
	r.isOpen = !result.isRefused
	r.isDue = r.isDue || (wasReceiving && m.job.Stay) // A file that was on its way may be gone from the source.
	isDue := r.isDue
	m.news = append(m.news, result)
	m.changed.Broadcast()
	m.mu.Unlock()
	hooks.Of(m.job.content).Resume()
	m.requestAudit(peer)
	m.warnOfUnowned(&result)
	if isDue { // Transfers wait during a comparison, so they get at least as much time.
		_ = clock.Sleep(m.ctx, max(idleCheckInterval, time.Since(began)))
	}
}

// warn queues a warning for takeNews.
func (m *mirrorRun) warn(text string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.warnings = append(m.warnings, text)
}

func (m *mirrorRun) statusOf(peer engine.Identity) (status verdict.Status) {
	m.job.table(func(t *verdict.Table) { status = t.StatusOf(verdict.Identity(peer)) })
	return status
}

// hold keeps files from a peer until the end of its comparison.
func (m *mirrorRun) hold(peer engine.Identity) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.receivers[peer].isOpen = false
}

// holdAll is like hold, for all nodes. A call of requestAll must follow.
func (m *mirrorRun) holdAll() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for peer, r := range m.receivers {
		r.isOpen = r.isOpen && peer.ID.IsZero()
	}
}

// failureOf returns why the copy of the node with this ID is not a mirror, or "".
func (m *mirrorRun) failureOf(id string) (failure string) {
	wanted, _ := zyre.ParseID(id) // It comes from the tracker.
	m.mu.Lock()
	defer m.mu.Unlock()
	for peer, r := range m.receivers {
		if peer.ID != wanted {
			continue
		}
		if failure = r.last.failure; failure == "" {
			break // Another key may merely have claimed the ID.
		}
	}
	return failure
}

// Await implements rollout.Mirror.
func (m *mirrorRun) Await(ctx context.Context, peer engine.Identity) (current []engine.File, refusal string) {
	for {
		m.mu.Lock()
		if r := m.receivers[peer]; r == nil || (!r.isRunning && !r.last.isAnswered) {
			m.request(peer)
		}
		r, changed := *m.receivers[peer], m.changed.Next()
		m.mu.Unlock()
		if r.last.isRefused {
			return nil, r.last.failure
		}
		if r.last.isAnswered {
			return r.last.confirmed, ""
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ""
		}
	}
}

// hasResult reports whether the last comparison of any receiver that has answered matches.
func (m *mirrorRun) hasResult(matches func(*comparison) bool) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range m.receivers {
		if r.last.isAnswered && matches(&r.last) {
			return true
		}
	}
	return false
}

// awaitIdle waits until nothing more is being asked of a peer, or ctx is done.
func (m *mirrorRun) awaitIdle(ctx context.Context, peer engine.Identity) {
	for ctx.Err() == nil {
		m.mu.Lock()
		changed := m.changed.Next()
		m.mu.Unlock()
		if !m.stateOf(peer).isRunning {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// takeNews returns the comparisons and warnings since the last call, and reports whether others are in progress.
func (m *mirrorRun) takeNews() (news []comparison, warnings []string, isBusy bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range m.receivers {
		isBusy = isBusy || r.isRunning
	}
	news = m.news
	warnings = m.warnings
	m.news = nil
	m.warnings = nil
	return news, warnings, isBusy
}
