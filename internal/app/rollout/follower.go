package rollout

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// The first and the longest pause between two questions to a receiver that lacks a file.
const (
	firstPause   = 50 * time.Millisecond
	longestPause = time.Minute
)

// follower is what a publisher knows of one receiver. Tracker.mu guards it.
type follower struct {
	id     clientID
	part   string    // its Header; empty if it answers no questions
	member string    // its proved name, or ""
	peer   zyre.Peer // when it was last here
	isHere bool
	met    time.Time
	spoke  time.Time // when it last sent a result
	heard  time.Time // when a result last changed, or it came or left
	// isInvolved means that it has got a file, or has tried to.
	isInvolved bool
	isAsked    bool // a question is on its way, or the receiver reads its files for the answer

	version int          // of Tracker.files
	files   []hooks.File // those for its groups
	results map[hooks.File]result
	counts  map[state]int // of the results

	cancel context.CancelFunc // ends its questions; nil if there are none
	wake   chan struct{}      // ends the pause between questions
}

func (f *follower) name() string { return cmp.Or(f.member, f.peer.Name) }

func (f *follower) label() string { return console.NameWithID(f.name(), f.id.peer) }

// isComplete reports whether the receiver has confirmed all files.
func (f *follower) isComplete() bool { return len(f.files) > 0 && f.counts[done] == len(f.files) }

// isSettled reports whether all results are final.
func (f *follower) isSettled() bool {
	return len(f.files) > 0 && f.counts[done]+f.counts[failed] == len(f.files)
}

// isReplacedBy reports whether next is the same receiver after a restart. A final result stays, so
// that a restart does not hide a failure.
func (f *follower) isReplacedBy(next *follower) bool {
	isSame := next.member == f.member && next.peer.Name == f.peer.Name && (f.part != Runs || next.part == Runs)
	isGone := !f.isHere || f.peer.State != zyre.Ready
	return isSame && isGone && next.met.After(f.met) && next.met.After(f.spoke) && next.isHere && (!f.isSettled() || next.isComplete())
}

// update records where a receiver is, and starts or ends its questions. p is nil if it has left.
func (t *Tracker) update(f *follower, p *zyre.Peer, now time.Time) {
	isHere := p != nil && p.Headers[Header] == f.part
	if isHere {
		f.peer = *p
	}
	if isHere != f.isHere {
		f.isHere = isHere
		f.heard = now
	}
	isOutdated := f.version != t.version || isHere && len(f.files) == 0 // it may still join a group
	if f.cancel != nil && (isOutdated || !isHere) {
		f.cancel()
		f.cancel = nil
		f.isAsked = false
	}
	if isOutdated {
		f.version = t.version
		f.want(t.files)
	}
	if f.cancel != nil || !isHere || len(f.files) == 0 || f.isSettled() {
		return
	}
	if f.part == "" && !t.isQuiet(f, now) {
		return // an offer would compete with the transfer
	}
	if f.part == "" && !f.takesOffers() {
		t.judgeByTransfers(f)
		return
	}
	ctx, cancel := context.WithCancel(t.ctx)
	f.cancel = cancel
	peer := f.peer
	t.work.Go(func() { t.follow(ctx, f, &peer) })
}

// want sets the files that the receiver should get, and keeps the results of unchanged ones.
func (f *follower) want(published []hooks.File) {
	old := f.results
	f.files = nil
	f.results = map[hooks.File]result{}
	f.counts = map[state]int{}
	for _, file := range published {
		if file.Group != "" && !slices.Contains(f.peer.Groups, file.Group) {
			continue
		}
		is := cmp.Or(old[file], result{State: absent})
		f.files = append(f.files, file)
		f.results[file] = is
		f.counts[is.State]++
	}
}

// set records a result. The caller must hold mu.
func (t *Tracker) set(f *follower, file hooks.File, is result) {
	old, isWanted := f.results[file]
	is.Index = 0
	if is.State == absent {
		is.Reason = cmp.Or(is.Reason, old.Reason)
	}
	if !isWanted || old == is || old.State.isFinal() {
		return
	}
	f.results[file] = is
	f.counts[old.State]--
	f.counts[is.State]++
	f.heard = time.Now()
	f.isInvolved = f.isInvolved || is.State != absent && is.State != declined
	switch {
	case is.State == failed:
		t.news = append(t.news, f.report(Failed, file, is))
	case f.isComplete():
		t.news = append(t.news, f.confirmation())
	}
}

// follow asks a receiver until all its results are final, or ctx ends.
func (t *Tracker) follow(ctx context.Context, f *follower, p *zyre.Peer) {
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		t.mu.Lock()
		open := slices.DeleteFunc(slices.Clone(f.files), func(file hooks.File) bool { return f.results[file].State.isFinal() })
		t.mu.Unlock()
		if len(open) == 0 {
			return
		}
		for files := range slices.Chunk(open, maxAsked) {
			if t.askOnce(ctx, f, p, files) != nil {
				break
			}
		}
		select {
		case <-time.After(pause):
		case <-f.wake:
		case <-ctx.Done():
			return
		}
	}
}

// askOnce asks one question, and records its results.
func (t *Tracker) askOnce(ctx context.Context, f *follower, p *zyre.Peer, files []hooks.File) error {
	locked := func(change func()) {
		t.mu.Lock()
		defer t.mu.Unlock()
		if ctx.Err() == nil { // otherwise, another goroutine may ask by now
			change()
		}
	}
	see := func(file hooks.File, is result) {
		locked(func() {
			f.isAsked = false
			f.spoke = time.Now()
			t.set(f, file, is)
		})
	}
	if f.part == "" {
		return t.offer(ctx, p, files, see)
	}
	locked(func() { f.isAsked = true })
	err := t.ask(ctx, p, files, see)
	locked(func() {
		f.isAsked = false
		for _, file := range files {
			if f.results[file].State == waiting {
				t.set(f, file, result{State: absent, Reason: "its command had not ended"})
			}
		}
	})
	return err
}
