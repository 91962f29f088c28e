package rollout

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// freshTime is how long a new standing offer replaces versions that its publisher does not know, in
// addition to the time that connecting takes. It covers the receivers that are online.
const freshTime = 10 * time.Second

// windowLifetime is how long a result of Publisher.freshWindow is reused.
const windowLifetime = time.Second

// Publishing configures how a publisher's files are numbered, and who receives them.
type Publishing struct {
	Stay  bool // the files are a standing offer
	Force bool // a standing offer is a new publication even if its content is unchanged
	// Resumes is like Force, but only for the files at the start.
	Resumes bool
	// TakesOver lets the files replace those of other senders, at receivers that would refuse that.
	TakesOver bool
	Role      string   // if not empty, only the members with this role get the files
	Expect    []string // names and roles
	Label     string   // names the files' version for people; may be empty
	// LabelIsVersion restricts Label to the first content of each file, so that it cannot misname a later one.
	LabelIsVersion bool
	// SourceOf returns the absolute path of a file in a standing offer, and whether a rename has added its name during
	// this run. It may be nil, and must not block.
	SourceOf func(name string) (path string, isRenamed bool)
	Dir      string       // contains the ledger; the default is in the user's configuration directory
	Logger   *slog.Logger // may be nil
}

// Publisher assigns a publication number to each published file, and provides it to receivers. The
// node must be in NumbersGroup. It is safe for concurrent use.
type Publisher struct {
	Publishing
	node      *zyre.Node
	content   *content.Content
	service   *service.Service
	stop      context.CancelFunc
	ctx       context.Context // canceled by stop
	work      sync.WaitGroup
	recorders RecorderRule
	learned   chan struct{}       // signaled when there is something to store
	claim     func() engine.Claim // its first call reads the ledger

	turn   chan struct{} // holds a value while the ledger is in use
	ledger ledgerFile    // guarded by turn

	window struct { // see freshWindow
		sync.Mutex
		length   time.Duration
		measured time.Time
	}

	mu           sync.Mutex
	publications map[engine.File]*publication // guarded by mu
	round        *engine.Offer                // guarded by mu; see IssueRound
	isBehind     bool                         // guarded by mu; a receiver has seen a fresh number before
	labeled      map[string]string            // guarded by mu; with LabelIsVersion, the digest that has Label, by name; "" if none has yet
	wasOffered   map[engine.Slot]bool         // guarded by mu; the slots with a source that this process has published
	standing     []byte                       // guarded by mu; a StandingOffer as JSON, or nil until it is known
	changed      clock.Signal                 // guarded by mu; for standing
}

type publication struct {
	engine.LedgerEntry
	issued    time.Time
	unchecked map[engine.Identity]bool // the receivers whose review has failed, and is being repeated
}

// NewPublisher starts to answer receivers. Call it before c publishes a file, and call Close before
// c is closed.
func NewPublisher(m *service.Mesh, c *content.Content, how Publishing) (p *Publisher, err error) {
	p = &Publisher{Publishing: how, node: m.Node(), content: c, turn: make(chan struct{}, 1), learned: make(chan struct{}, 1)}
	p.recorders.Guard = hooks.Guard(p.node)
	p.wasOffered = map[engine.Slot]bool{}
	p.labeled = map[string]string{}
	p.ledger = ledgerFile{dir: how.Dir, log: cmp.Or(how.Logger, slog.New(slog.DiscardHandler)), level: slog.LevelInfo}
	if how.Stay {
		p.ledger.level = slog.LevelWarn // a one-off publication works without the counter
	}
	p.ctx, p.stop = context.WithCancel(context.Background())
	p.claim = sync.OnceValue(func() engine.Claim {
		return engine.Claim{Sender: cmp.Or(Origin(p.ctx, how.Dir, how.Logger), engine.UnknownSender), TakesOver: how.TakesOver}
	})
	p.service, err = m.Serve(access.ResultsService, p.serveOffer, hooks.LayerEndpoint, service.Parallel(maxQueries))
	if err != nil {
		p.stop()
		return nil, err
	}
	p.work.Go(func() { p.storeLearned(p.ctx) })
	return p, nil
}

// Close stops the service, ends the open calls of recorders, and stores the histories that receivers have reported.
func (p *Publisher) Close() {
	p.stop()
	_ = p.service.Close(clock.Canceled(context.Background())) // a receiver without an answer does not store the file
	p.work.Wait()
}

// refresh assigns a publication to each new version of a file, and returns all files. It lists them
// while holding p.turn, because an outdated list would republish an old version. For isPartial, see
// hooks.Content.Published.
func (p *Publisher) refresh(ctx context.Context, isPartial bool) (files []engine.File, err error) {
	select {
	case p.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { <-p.turn }()
	for files = range hooks.Of(p.content).Published(ctx, isPartial) {
		p.issue(ctx, files)
		return files, nil
	}
	return nil, cmp.Or(ctx.Err(), content.ErrClosed)
}

// issue replaces the publications with those for files. The caller must hold p.turn.
func (p *Publisher) issue(ctx context.Context, files []engine.File) {
	next := map[engine.File]*publication{}
	var requests []engine.OrderRequest
	p.mu.Lock()
	for _, f := range files {
		if next[f] = p.publications[f]; next[f] == nil {
			slot := engine.Slot{Group: f.Group, Name: f.Name, Role: p.Role}
			isRenamed := false
			if p.SourceOf != nil {
				slot.Source, isRenamed = p.SourceOf(f.Name)
			}
			isExplicit := !p.Stay || p.Force || (p.Resumes && !p.wasOffered[slot])
			requests = append(requests, engine.OrderRequest{
				Slot: slot, SHA256: f.SHA256, IsExplicit: isExplicit, IsLive: p.wasOffered[slot] || isRenamed, Label: p.requestedLabel(f),
			})
			if slot.Source != "" {
				p.wasOffered[slot] = true
			}
		}
	}
	p.mu.Unlock()
	var entries []engine.LedgerEntry
	if len(requests) > 0 {
		p.ledger.update(ctx, func(l *engine.Ledger) { entries = l.Issue(requests) })
		p.claim() // now, so that it is that of this ledger, and offers need not wait for it
	}
	var unlabeled, reused []string
	p.mu.Lock()
	for _, e := range entries {
		f := engine.File{Group: e.Group, Name: e.Name, SHA256: e.SHA256}
		p.assignLabel(f, &e)
		if e.Label != p.Label {
			unlabeled = append(unlabeled, f.Name)
		} else if e.IsLabelTaken {
			reused = append(reused, f.Name)
		}
		next[f] = &publication{LedgerEntry: e, issued: time.Now()}
	}
	p.publications = next
	p.mu.Unlock()
	if len(unlabeled) > 0 {
		p.ledger.log.Warn("a changed file is sent without a label, because --label names its earlier version; restart publish with a new --label",
			"file", unlabeled[0], "label", p.Label)
	}
	if len(reused) > 0 {
		p.ledger.log.Warn("--label already names other content of this file, so the inventory may show two versions with one label",
			"file", reused[0], "label", p.Label)
	}
}

// freshWindow returns how long a new standing offer is fresh. Each receiver asks for offers, so the peers
// are not listed every time.
func (p *Publisher) freshWindow() time.Duration {
	p.window.Lock()
	defer p.window.Unlock()
	if time.Since(p.window.measured) >= windowLifetime {
		p.window.length = freshTime + lookup.ConnectTime(p.node)
		p.window.measured = time.Now()
	}
	return p.window.length
}

// offers returns the offer of each file, or nil for a version that is no longer published.
func (p *Publisher) offers(files []engine.File) []*engine.Offer {
	window := p.freshWindow()
	offers := make([]*engine.Offer, len(files))
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, f := range files {
		if pub := p.publications[f]; pub != nil {
			if p.Stay && time.Since(pub.issued) > window {
				pub.Fresh = false
			}
			offers[i] = new(pub.Offer)
			offers[i].Claim = p.claim()
		} else if p.round != nil {
			offers[i] = new(*p.round)
		}
	}
	return offers
}

// offersTo is like offers, and adds the engine.Audience for the owner of a key.
func (p *Publisher) offersTo(key curve.Key, files []engine.File) []*engine.Offer {
	offers := p.offers(files)
	policy := hooks.Guard(p.node).Policy()
	words := append([]string{p.Role}, p.Expect...)
	i := slices.IndexFunc(words, func(word string) bool { return policy.HasRole(key, word) })
	if !p.Stay || i < 0 {
		return offers
	}
	member, _ := policy.Member(key)
	var roles []string
	for _, role := range member.Roles {
		roles = append(roles, access.Fold(role))
	}
	audience := engine.Audience{For: access.Fold(words[i]), Roles: strings.Join(roles, " ")}
	for _, offer := range offers {
		if offer != nil {
			offer.Audience = audience
		}
	}
	return offers
}

// prolong restarts freshTime for the publications that are still fresh.
func (p *Publisher) prolong() {
	window := p.freshWindow()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, pub := range p.publications {
		if time.Since(pub.issued) <= window {
			pub.issued = time.Now()
		}
	}
}

// serveOffer returns the offer for a file that a receiver is about to store.
func (p *Publisher) serveOffer(ctx context.Context, call *service.Request) ([]byte, error) {
	var req struct {
		engine.File
		StandingRequest
		senderRequest
	}
	if err := json.Unmarshal(call.Body, &req); err != nil {
		return nil, service.Fail(codeMalformed, err.Error())
	}
	if req.Standing {
		return p.serveStanding(ctx, call, req.Known)
	}
	if req.Sender {
		return json.Marshal(p.claim())
	}
	files := []engine.File{req.File}
	if !hasRole(p.node, call.CallerKey, p.Role) {
		return nil, service.Fail(codeForbidden, fmt.Sprintf("the file is only for the role %q", p.Role))
	}
	// A file that has been hashed does not wait for the others.
	for _, isPartial := range []bool{true, false} {
		if p.offers(files)[0] != nil {
			break
		}
		if _, err := p.refresh(ctx, isPartial); err != nil {
			return nil, err
		}
	}
	if files[0].SHA256 == engine.NoContent { // an empty directory
		files[0] = p.newest()
	}
	offer := p.offersTo(call.CallerKey, files)[0]
	if offer == nil {
		return nil, service.Fail(codeNotFound, "this version is no longer published")
	}
	if req.SHA256 == engine.NoContent {
		offer.Label = "" // It may be the name of a private file, which the caller has not shown that it knows.
	}
	return json.Marshal(offer)
}

// newest returns a file with the latest publication.
func (p *Publisher) newest() (file engine.File) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var seen engine.History
	for f, pub := range p.publications {
		if !seen.Covers(pub.Stamp) {
			seen = seen.With(pub.Stamp)
			file = f
		}
	}
	return file
}

// learn records a receiver's answer about a file.
func (p *Publisher) learn(file engine.File, u *engine.Update, isExpected bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pub := p.publications[file]
	if pub == nil {
		return
	}
	if isExpected && pub.LearnSource(u) {
		clock.Wake(p.learned)
	}
	isNumberTaken := pub.Fresh && u.State == engine.Conflict && u.Reason != engine.ErrUnordered.Error()
	switch {
	case pub.Learn(engine.History(u.Seen)):
		clock.Wake(p.learned)
	case isNumberTaken && !p.reviews(pub):
		// The ledger may have been restored from a backup. A new origin lets the next attempt succeed.
		p.isBehind = true
		clock.Wake(p.learned)
	}
}

// storeLearned updates the ledger after each call of learn, until ctx is done.
func (p *Publisher) storeLearned(ctx context.Context) {
	for ctx.Err() == nil || len(p.learned) > 0 {
		select {
		case <-p.learned:
		case <-ctx.Done():
			continue
		}
		p.turn <- struct{}{}
		var entries []engine.LedgerEntry
		p.mu.Lock()
		for _, pub := range p.publications {
			entries = append(entries, pub.LedgerEntry)
		}
		isBehind := p.isBehind
		p.isBehind = false
		p.mu.Unlock()
		p.ledger.update(context.WithoutCancel(ctx), func(l *engine.Ledger) {
			l.Learn(entries)
			if isBehind {
				l.Retire(newOrigin())
			}
		})
		<-p.turn
	}
}
