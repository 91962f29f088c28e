package rollout

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/servicerules"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxRefusals is how many failed transfers a receiver remembers for later questions.
	maxRefusals = 4096
	// maxQuestions is how many questions may be open. A publisher has one at a time.
	maxQuestions = 256
	// lingerTime is how long an ending receiver waits for the questions of publishers, in addition
	// to some round trips.
	lingerTime = time.Second
	// lingerPoll is the time between two looks at those publishers.
	lingerPoll = 20 * time.Millisecond
)

// Receiver answers the questions of publishers about one inbox, and runs its command.
type Receiver struct {
	node    *zyre.Node
	inbox   hooks.Inbox
	log     *slog.Logger
	service *service.Service
	runner  *runner       // nil without a command
	closed  chan struct{} // closed when open questions have to end

	mu       sync.Mutex
	open     map[*openQuestion]bool // guarded by mu
	refusals map[string]refusal     // guarded by mu; by path in the inbox
	served   map[zyre.ID]bool       // guarded by mu; present publishers, and whether all their answers were final
}

// refusal is the last failure of a transfer.
type refusal struct {
	sender zyre.ID
	reason string
}

// NewReceiver offers the results of the inbox of c. command may be nil. The caller passes all
// events of c to Note, and calls Close before that of c.
func NewReceiver(m *service.Mesh, c *content.Content, command *Command, log *slog.Logger) (*Receiver, error) {
	r := &Receiver{
		node: m.Node(), inbox: hooks.Of(c).Inbox, log: log, closed: make(chan struct{}),
		open: map[*openQuestion]bool{}, refusals: map[string]refusal{}, served: map[zyre.ID]bool{},
	}
	var err error
	if command != nil {
		r.runner, err = newRunner(r, command)
		if err != nil {
			return nil, err
		}
	}
	r.service, err = m.Serve(servicerules.Results, r.answer, service.Parallel(maxQuestions), service.Waiting(0))
	if err != nil && command != nil {
		err = errors.Join(err, r.runner.journal.Close())
	}
	return r, err
}

// Note records an event of the inbox.
func (r *Receiver) Note(ev *content.Event) {
	f := hooks.File{Group: ev.Group, Name: ev.File.Path, SHA256: ev.File.SHA256.String()}
	path := r.inbox.Path(f)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.refusals, path)
	switch {
	case ev.Kind == content.Failed && !ev.File.Deleted:
		r.noteRefusal(path, refusal{ev.Peer, console.WithoutPackages(ev.Reason)})
	case ev.Kind == content.Delivered && r.runner == nil:
		r.tell(f, result{State: done})
	case ev.Kind == content.Delivered:
		r.runner.delivered(f, r.senderOf(ev.Peer, ev.Name))
	case ev.Kind == content.Retracted && r.runner != nil:
		r.runner.forget(path)
	}
}

// WithAdvice adds to the reason of a failure how a device can take files that were changed there.
func WithAdvice(reason string) string {
	if !strings.Contains(reason, fileguard.ErrChanged.Error()) {
		return reason
	}
	return reason + ", or use zyre receive --overwrite"
}

// noteRefusal tells the sender of a file why it was not stored. The caller must hold mu.
func (r *Receiver) noteRefusal(path string, why refusal) {
	if len(r.refusals) >= maxRefusals {
		clear(r.refusals) // a transfer that is tried again brings its reason back
	}
	r.refusals[path] = why
	for q := range r.open {
		i, isAsked := q.index[path]
		if isAsked && q.sender.id == why.sender && q.results[i].State == absent {
			q.set(i, result{State: refused, Reason: why.reason})
		}
	}
}

// Close waits for the running command, gives publishers the time to fetch their results, and ends
// the service. Run must have been started, and its context must have ended.
func (r *Receiver) Close(ctx context.Context) error {
	var err error
	if r.runner != nil {
		<-r.runner.ended
	}
	lingering, cancel := context.WithTimeout(ctx, lingerTime+peerwait.ConnectTime(r.node))
	defer cancel()
	for r.expectsQuestion() && lifecycle.Pause(lingering, lingerPoll) == nil {
		continue
	}
	close(r.closed)
	last, cancel := context.WithTimeout(ctx, lingerTime+peerwait.ConnectTime(r.node))
	defer cancel()
	_ = r.service.Close(last) // a publisher without an answer reports that
	if r.runner != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		err = r.runner.journal.Close()
	}
	return err
}

// expectsQuestion reports whether a publisher is here that has not yet heard its results.
func (r *Receiver) expectsQuestion() bool {
	peers := r.node.Peers()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range peers {
		part := p.Headers[Header]
		asks := part == AsksAll || part == AsksCommands && r.runner != nil
		if asks && !r.served[p.ID] {
			return true
		}
	}
	return false
}
