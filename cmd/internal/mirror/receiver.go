package mirror

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/packing"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxRounds limits the concurrent rounds of an inbox. Further ones are told that it is busy.
	maxRounds = 16
	// maxRoundsPerKey leaves some of them to the other senders.
	maxRoundsPerKey = maxRounds / 2
	// maxHead limits the JSON of a request, in bytes. It has the patterns and the mount points.
	maxHead = 256 << 10
	// maxKeptEntries limits the entries of all listings that a Receiver keeps for standing mirrors. One that is
	// forgotten starts over with a first round.
	maxKeptEntries = 1_000_000
	// maxEntriesPerFile limits a listing that is cached.
	maxEntriesPerFile = 16
)

// A Receiver performs the rounds that the peers of a node ask for. Set its exported fields, and then call Start.
type Receiver struct {
	Inbox  filestore.Inbox
	Exact  bool // see tree.Policy
	Growth tree.Growth
	// HadOtherSource is Round.HadOtherSource for a request.
	HadOtherSource func(ctx context.Context, key curve.Key, req *Request) bool
	// OnRefusal is called with the error of a round that has been refused.
	OnRefusal func(from zyre.ID, top string, err error)

	mesh  *service.Mesh
	codec packing.Codec

	mu       sync.Mutex
	running  map[string]*runningRound // guarded by mu; by directory, in lower case and with a final slash
	calls    map[curve.Key]int        // guarded by mu; the requests that are being served
	sessions []*keptSession           // guarded by mu; the least recently used comes first
}

type runningRound struct {
	call   *service.Request
	cancel context.CancelFunc
	done   chan struct{}
}

// A keptSession is the Session of a standing mirror.
type keptSession struct {
	Session
	id      string
	peer    zyre.ID
	pages   tree.Pages // those of the last request
	entries int        // in them
	cache   listingCache
	files   int // about how many the copy has
}

// Start starts to answer senders. The caller must close the service.
func (r *Receiver) Start(m *service.Mesh) (*service.Service, error) {
	r.mesh = m
	r.running = map[string]*runningRound{}
	r.calls = map[curve.Key]int{}
	return m.Serve(access.MirrorService, r.serve, hooks.LayerEndpoint, service.Parallel(maxRounds), service.Waiting(0))
}

func parseRequest(body []byte) (req *Request, ids []byte, ok bool) {
	head, ids, _ := bytes.Cut(body, []byte("\n"))
	if len(head) > maxHead || json.Unmarshal(head, &req) != nil || req == nil {
		return nil, nil, false
	}
	isTag := func(tag string) bool {
		_, err := hex.DecodeString(tag)
		return err == nil && len(tag) == tree.TagSize
	}
	tags := slices.AppendSeq([]string{req.Source, req.Host, req.Disks[""]}, maps.Values(req.Disks))
	hasTags := !slices.ContainsFunc(tags, func(tag string) bool { return !isTag(tag) })
	const maxWord = 64
	return req, ids, hasTags && req.Excludes.areValid() && max(len(req.Run), len(req.Origin)) <= maxWord && len(ids)%len(tree.PageID{}) == 0
}

// serve performs a round.
func (r *Receiver) serve(ctx context.Context, call *service.Request) ([]byte, error) {
	defer r.count(call.CallerKey, -1)
	if r.count(call.CallerKey, 1) > maxRoundsPerKey && !call.CallerKey.IsZero() {
		return nil, service.ErrBusy
	}
	req, ids, ok := parseRequest(call.Body)
	if !ok {
		return nil, service.Fail(codeMalformed, "malformed request for a mirror, or too many patterns or mount points")
	}
	summary, err := r.perform(ctx, call, req, ids)
	switch {
	case err == nil:
		part, err := json.Marshal(Report{Summary: summary})
		if err != nil {
			return nil, err
		}
		return nil, call.Send(ctx, part) // A large result would arrive in several parts.
	case errors.Is(err, filemq.ErrDeclined):
		return nil, service.Fail(codeDeclined, err.Error())
	case errors.Is(err, errUnreachable), errors.Is(err, context.Canceled), errors.Is(err, filestore.ErrMoved), errors.Is(err, fs.ErrClosed), errors.Is(err, zyre.ErrClosed):
		return nil, service.Fail(codeLost, err.Error())
	case errors.Is(err, ErrOtherSender), errors.Is(err, ErrOtherSource):
		err = fmt.Errorf("nothing was changed, because %w: choose another name with --as, or take the directory over with --force", err)
	}
	r.OnRefusal(call.Caller, req.Top, err)
	return nil, service.Fail(codeRefused, err.Error())
}

// count changes the number of a key's requests, and returns it.
func (r *Receiver) count(key curve.Key, change int) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls[key] += change
	if r.calls[key] == 0 {
		delete(r.calls, key)
	}
	return r.calls[key]
}

func (r *Receiver) perform(ctx context.Context, call *service.Request, req *Request, ids []byte) (*Summary, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	unlock, err := r.lock(ctx, "@"+req.Group+"/"+req.Top, &runningRound{call, cancel, make(chan struct{})})
	if err != nil {
		return nil, err
	}
	defer unlock()
	ctx, t, release, err := r.Inbox.OpenTree(ctx, call.Caller, call.CallerKey, &req.Claim)
	if err != nil {
		return nil, err
	}
	defer release()
	t.Policy.Exact = r.Exact
	t.Policy.Growth = r.Growth
	s := r.takeSession(strings.Join([]string{t.Top, t.Sender, req.Source, req.Run}, "\n"))
	if req.Stays {
		defer r.keep(s)
	}
	from := remote{r.mesh, &r.codec, call, nil}
	s.peer = call.Caller
	s.cache.root = t.Receipts.Root()
	s.cache.name = filepath.Join(listingsDir, tree.Tag(t.Top+"\n"+t.Sender))
	from.listing, err = s.update(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	round := &Round{Request: req, Tree: t, Listing: from.listing, Origin: from.read, HadOtherSource: r.HadOtherSource(ctx, call.CallerKey, req)}
	round.Report = func(news Report) {
		if part, err := json.Marshal(news); err == nil && call.Send(ctx, part) != nil {
			cancel()
		}
	}
	summary, err := round.Run(ctx, &s.Session)
	if err == nil && round.changed == nil {
		s.files = summary.Had
	}
	if err == nil {
		s.files += summary.Sent
	}
	// The cache counts toward no limit of the inbox, so it must be small beside the files.
	if err == nil && !req.IsCheck && len(from.listing) <= maxEntriesPerFile*s.files {
		s.cache.save(s.pages)
	}
	return summary, err
}

// lock waits until no other round is running in a directory, above it or below it. It cancels one that its sender has
// abandoned, or whose sender may have restarted: that has the same key, and the node finds it silent.
func (r *Receiver) lock(ctx context.Context, top string, round *runningRound) (unlock func(), err error) {
	node := r.mesh.Node()
	top = strings.ToLower(top) + "/"
	for other := r.tryLock(top, round); other != nil; other = r.tryLock(top, round) {
		changed := hooks.Of(node).Changed()
		peer, _ := node.Peer(other.call.Caller) // If it has left, its call is canceled.
		if other.call.CallerKey == round.call.CallerKey && (other.call.Caller == round.call.Caller || peer.State == zyre.Silent) {
			other.cancel()
		}
		select {
		case <-other.done:
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.running, top)
		close(round.done)
	}, nil
}

// tryLock registers a round, or returns one that is in its way.
func (r *Receiver) tryLock(top string, round *runningRound) *runningRound {
	r.mu.Lock()
	defer r.mu.Unlock()
	for dir, other := range r.running {
		if strings.HasPrefix(top, dir) || strings.HasPrefix(dir, top) {
			return other
		}
	}
	r.running[top] = round
	return nil
}

// takeSession removes the session with an ID from those that are kept, or returns a new one.
func (r *Receiver) takeSession(id string) *keptSession {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := &keptSession{id: id}
	mirror, _, _ := strings.CutLast(id, "\n")
	r.sessions = slices.DeleteFunc(r.sessions, func(other *keptSession) bool {
		if other.id == id {
			s = other
		}
		_, isConnected := r.mesh.Node().Peer(other.peer)
		return other.id == id || (strings.HasPrefix(other.id, mirror+"\n") && !isConnected) // It has restarted.
	})
	return s
}

func (r *Receiver) keep(s *keptSession) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sessions = append(r.sessions, s)
	const sessionCost = 1000 // entries; it limits their number
	entries := 0
	for i, s := range slices.Backward(r.sessions) {
		if entries += sessionCost + len(s.previous) + s.entries; entries > maxKeptEntries {
			r.sessions = slices.Delete(r.sessions, 0, i+1)
			return
		}
	}
}
