package rollout

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// sender is the publisher of a file. After a restart, only its name or its key is known.
type sender struct {
	id   zyre.ID
	name string
	key  curve.Key
}

func (r *Receiver) senderOf(id zyre.ID, name string) sender {
	return sender{id, name, hooks.Guard(r.node).Key(id)}
}

// openQuestion is a question that is being answered. Receiver.mu guards it.
type openQuestion struct {
	run     string
	sender  sender
	files   []hooks.File
	index   map[string]int // of the files that the sender may ask about, by path in the inbox
	results []result
	unsent  map[int]bool
	changed chan struct{} // has a value while unsent is not empty
}

func (q *openQuestion) set(i int, r result) {
	r.Index = i
	q.results[i] = r.checked()
	q.unsent[i] = true
	select {
	case q.changed <- struct{}{}:
	default:
	}
}

// tell gives a result to the questions about a file. The caller must hold mu.
func (r *Receiver) tell(f hooks.File, is result) {
	path := r.inbox.Path(f)
	for q := range r.open {
		if i, isAsked := q.index[path]; isAsked && q.files[i] == f {
			q.set(i, r.unlessOutdated(f, is))
			r.runner.claim(path, q)
		}
	}
}

// unlessOutdated returns a result, but no success for a version that another one is replacing.
func (r *Receiver) unlessOutdated(f hooks.File, is result) result {
	if is.State != done {
		return is
	}
	if err := r.inbox.CheckLatest(f); err != nil {
		return result{State: refused, Reason: err.Error()}
	}
	return is
}

// answer is the handler of the service. It sends the state of all files, and then each change.
func (r *Receiver) answer(ctx context.Context, req *service.Request) ([]byte, error) {
	q, err := r.read(req)
	if err != nil {
		return nil, service.Fail(400, err.Error())
	}
	r.mu.Lock()
	r.open[q] = true
	r.served[q.sender.id] = false
	r.mu.Unlock()
	defer r.finish(q)
	for _, i := range slices.Sorted(maps.Values(q.index)) {
		r.examine(ctx, q, i)
	}
	for isClosed := false; ; {
		piece, isLast, err := r.nextPiece(q)
		if err != nil || isLast || isClosed {
			return piece, err
		}
		if err := req.Send(ctx, piece); err != nil {
			return nil, err
		}
		select {
		case <-q.changed:
		case <-r.closed:
			isClosed = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// read parses a question. It declines the files that the caller may not publish here, so that the
// caller neither learns of them nor starts their command.
func (r *Receiver) read(req *service.Request) (*openQuestion, error) {
	var asked question
	if err := json.Unmarshal(req.Body, &asked); err != nil {
		return nil, err
	}
	if len(asked.Files) > maxAsked || asked.Run == "" || len(asked.Run) > maxRun {
		return nil, fmt.Errorf("want up to %d files, and a run of 1 to %d bytes", maxAsked, maxRun)
	}
	q := &openQuestion{
		run: asked.Run, sender: sender{req.Caller, lookup.CallerName(r.node, req.Caller, req.CallerKey), req.CallerKey},
		index: map[string]int{}, results: make([]result, len(asked.Files)), unsent: map[int]bool{}, changed: make(chan struct{}, 1),
	}
	for i, file := range asked.Files {
		f := hooks.File(file)
		q.files = append(q.files, f)
		if err := r.inbox.Expects(req.Caller, req.CallerKey, f); err != nil {
			q.set(i, result{State: declined, Reason: console.WithoutPackages(err.Error())})
			continue
		}
		path := r.inbox.Path(f)
		if _, isTwice := q.index[path]; isTwice {
			return nil, fmt.Errorf("%q is named twice", f.Name)
		}
		q.index[path] = i
		q.set(i, result{State: absent})
	}
	return q, nil
}

// examine finds the state that a file has at the start of a question.
func (r *Receiver) examine(ctx context.Context, q *openQuestion, i int) {
	f := q.files[i]
	path := r.inbox.Path(f)
	r.mu.Lock()
	defer r.mu.Unlock()
	before := r.runner.job(path)
	if before.answers(f, q) {
		q.set(i, r.unlessOutdated(f, before.result))
		r.runner.claim(path, q)
		return
	}
	r.mu.Unlock()
	has, err := r.inbox.Has(ctx, q.sender.id, f)
	r.mu.Lock()
	why, wasRefused := r.refusals[path]
	switch {
	case q.results[i].State != absent || r.runner.job(path) != before: // an event was quicker
	case has && r.runner == nil:
		q.set(i, r.unlessOutdated(f, result{State: done}))
	case before.hasSucceeded(f) && (has || r.runner.journal.Missing(path)): // the command may move the file
		q.set(i, r.unlessOutdated(f, result{State: done, Earlier: true}))
	case has:
		r.runner.requested(f, q)
	case err != nil:
		q.set(i, result{State: refused, Reason: WithAdvice(console.WithoutPackages(err.Error()))})
	case wasRefused && why.sender == q.sender.id:
		q.set(i, result{State: refused, Reason: why.reason})
	}
}

// nextPiece returns the results that have not been sent, and whether they complete the answer.
func (r *Receiver) nextPiece(q *openQuestion) (piece []byte, isLast bool, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	results := []result{}
	for _, i := range slices.Sorted(maps.Keys(q.unsent)) {
		results = append(results, q.results[i])
	}
	clear(q.unsent)
	select {
	case <-q.changed:
	default:
	}
	piece, err = json.Marshal(results)
	return piece, !slices.ContainsFunc(q.results, func(is result) bool { return !is.State.isAnswer() }), err
}

// finish forgets a question, and the publishers that have left.
func (r *Receiver) finish(q *openQuestion) {
	present := map[zyre.ID]bool{}
	for _, p := range r.node.Peers() {
		present[p.ID] = true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.open, q)
	r.served[q.sender.id] = len(q.files) < maxAsked // another question may follow a full one
	maps.DeleteFunc(r.served, func(id zyre.ID, _ bool) bool { return !present[id] })
}
