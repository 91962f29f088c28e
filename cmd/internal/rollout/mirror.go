package rollout

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	fmq "github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// The receivers that let "publish --mirror" delete and compare its copies join both groups at startup.
const (
	MirrorGroup  = partPrefix + "mirror" // only for publishers of 0.10.0
	CompareGroup = partPrefix + "compare"
)

// TakesMirrors reports whether a peer is in CompareGroup.
func TakesMirrors(p *zyre.Peer) bool { return slices.Contains(p.Groups, CompareGroup) }

// IsForbidden reports whether a receiver has answered that it accepts nothing from this publisher.
func IsForbidden(failure *service.Failure) bool { return failure.Code == codeForbidden }

// The limits of a mirror's messages, in bytes.
const (
	maxSource     = 2*mirror.TagSize + 1
	maxDisks      = 16 << 10 // a receiver keeps them while the publisher is connected
	copiesPerPart = 64 << 10
	maxCopies     = 128 << 20 // the list of one tree
	copyCost      = 256       // what a line counts toward that, because it takes memory in the plan
)

// MirrorRequest is about the copy of one directory. With Disks, it asks for the list of copies, with Originals for
// their matches or, if it IsTrial, their findings, with Total for the sums, with only IsTrial for a sourceAnswer, and
// otherwise for the Change.
type MirrorRequest struct {
	Group string          `json:"group,omitempty"`
	Top   string          `json:"top"`
	Disks json.RawMessage `json:"disks,omitempty"` // a mirror.Disks
	mirror.Change

	// Source contains up to two mirror.Tags of the directory and its machine, separated by a space. A request for the
	// list makes it the source of the copy, unless it IsTrial.
	Source  string `json:"source,omitempty"`
	IsTrial bool   `json:"trial,omitempty"`
	// Identity is the disk.Identity of the directory, for the caller's key. If the receiver's tree has it too, the response is only
	// mirror.IsSource.
	Identity string `json:"identity,omitempty"`

	// CanMatch lets the list begin with a part that contains only a mirror.Invitation.
	CanMatch  bool   `json:"can_match,omitempty"`
	Originals []byte `json:"originals,omitempty"` // see packOriginals; sent only after an invitation
	IsLast    bool   `json:"last,omitempty"`      // no more of them follow

	Total   *uint64 `json:"total,omitempty,string"` // the expected mirror.Sums.Total
	Buckets []byte  `json:"buckets,omitempty"`      // restricts the list
}

// A sourceAnswer says whether a copy comes from another source than that of the request.
type sourceAnswer struct {
	IsOther bool `json:"other_source,omitempty"`
}

// serveMirror answers a MirrorRequest.
func (r *Receiver) serveMirror(ctx context.Context, call *service.Request, req *MirrorRequest) ([]byte, error) {
	tree, err := r.inbox.Mirror(call.Caller, call.CallerKey, hooks.File{Group: req.Group, Name: req.Top})
	if errors.Is(err, dirstore.ErrMoved) {
		return nil, service.ErrBusy // The inbox is about to be reopened.
	}
	if err != nil {
		return nil, service.Fail(codeForbidden, console.WithoutPackages(err.Error()))
	}
	caller, _ := r.node.Peer(call.Caller) // If it has left, the call is canceled.
	owner := fairshare.OwnerAt(call.CallerKey, caller.Endpoint)
	if !r.begin(&r.listings, owner, maxListings) {
		return nil, service.ErrBusy
	}
	defer r.apply(func() { r.listings.Add(owner, -1) })
	top, sender := engine.File{Group: req.Group, Name: req.Top}, call.CallerKey.String()
	if call.CallerKey.IsZero() {
		sender = caller.Headers[naming.MirrorHeader]
	}
	isSource := false
	if req.Identity != "" {
		isSource, err = tree.IsSource(req.Identity, req.IsTrial)
	}
	switch {
	case err != nil:
		return nil, mirrorFailure(ctx, err)
	case len(req.Source) > maxSource:
		return nil, service.Fail(codeMalformed, "malformed tag of the source")
	case isSource:
		return []byte(mirror.IsSource), nil
	case len(req.Buckets) > mirror.Buckets:
		return nil, service.Fail(codeMalformed, "too many buckets")
	case req.Total != nil:
		return serveSums(ctx, tree, *req.Total)
	case req.Originals != nil && req.IsTrial:
		return serveFindings(ctx, tree, req.Originals)
	case req.Disks != nil:
		if !req.IsTrial {
			r.apply(func() { r.engine.NoteMirror(top, sender, req.Source) })
			r.persistOrWarn()
		}
		return serveCopies(ctx, call, tree, req)
	case req.Originals != nil:
		return r.serveMatches(ctx, tree, req)
	case req.IsTrial:
		var answer sourceAnswer
		r.apply(func() { answer.IsOther = r.engine.HasOtherMirror(top, sender, req.Source) })
		return Encode(answer), nil
	}
	return Encode(tree.Apply(ctx, req.Change)), ctx.Err()
}

// mirrorFailure returns the response for an error of a tree.
func mirrorFailure(ctx context.Context, err error) error {
	return cmp.Or(ctx.Err(), service.Fail(codeConflict, console.WithoutPackages(err.Error())))
}

func serveCopies(ctx context.Context, call *service.Request, tree hooks.MirroredTree, req *MirrorRequest) ([]byte, error) {
	disks, err := parseDisks(req.Disks)
	if err != nil {
		return nil, service.Fail(codeMalformed, err.Error())
	}
	var invitation mirror.Invitation
	if !req.IsTrial {
		tree.SetDisks(disks)
		if invitation, err = tree.Begin(ctx, req.CanMatch); err != nil {
			return nil, mirrorFailure(ctx, err)
		}
	}
	if req.CanMatch && invitation != "" {
		if err := call.Send(ctx, []byte(invitation)); err != nil {
			return nil, err
		}
	}
	var part []byte
	copies := tree.Copies(ctx)
	if len(req.Buckets) > 0 {
		copies = tree.Buckets(ctx, req.Buckets)
	}
	for c, err := range copies {
		if err != nil {
			return nil, mirrorFailure(ctx, err)
		}
		if part = c.Append(part); len(part) >= copiesPerPart {
			if err := call.Send(ctx, part); err != nil {
				return nil, err
			}
			part = nil
		}
	}
	return part, nil
}

func parseDisks(text []byte) (disks mirror.Disks, err error) {
	if len(text) > maxDisks {
		return nil, errors.New("the source has too many mount points: leave some out with --exclude")
	}
	err = json.Unmarshal(text, &disks)
	for _, tag := range disks {
		if _, notHex := hex.DecodeString(tag); notHex != nil || len(tag) != mirror.TagSize {
			return nil, errors.New("malformed tag of a disk")
		}
	}
	return disks, err
}

// Copies is a receiver's list of the copies in a tree, in the parts in which it has arrived.
type Copies []string

// All yields the copies. It skips malformed lines, so their files are sent again, and are not deleted.
func (list Copies) All() iter.Seq[mirror.Copy] {
	return func(yield func(mirror.Copy) bool) {
		for _, part := range list {
			for line := range strings.Lines(part) {
				c, err := mirror.ParseCopy(line)
				isValid := err == nil && (c.Name == "." || fmq.CheckName(c.Name) == nil)
				if isValid && !yield(c) {
					return
				}
			}
		}
	}
}

// ListCopies asks a peer in CompareGroup for the copies below top, which then count as those of source. disks covers
// all trees of the publisher.
func (o One) ListCopies(ctx context.Context, peer engine.Identity, top engine.File, source, identity string, disks mirror.Disks) (Copies, mirror.Invitation, error) {
	return o.listCopies(ctx, peer, &MirrorRequest{Group: top.Group, Top: top.Name, Source: source, Identity: identity, Disks: Encode(disks), CanMatch: true})
}

func (o One) listCopies(ctx context.Context, peer engine.Identity, req *MirrorRequest) (list Copies, invitation mirror.Invitation, err error) {
	body := Encode(Request{Mirror: req})
	size := 0
	for part, err := range o.mesh.Stream(ctx, access.ResultsService, body, OnlyTo(peer)...) {
		if err != nil {
			return nil, "", err
		}
		if size += max(len(part), copiesPerPart, copyCost*bytes.Count(part, []byte("\n"))); size > maxCopies {
			return nil, "", service.Fail(codeConflict, "it lists too many copies: remove the leftovers, or publish under a new name")
		}
		if text := mirror.Invitation(part); text == mirror.Compares || text == mirror.Adopts || text == mirror.IsSource {
			invitation = text
		} else if text != "" {
			list = append(list, string(text))
		}
	}
	return list, invitation, nil
}

// ChangeCopies has a peer in CompareGroup make a change below top. After an error, the result is partial.
func (o One) ChangeCopies(ctx context.Context, peer engine.Identity, top engine.File, change mirror.Change) (sum mirror.Result, err error) {
	var steps []mirror.Change
	for names := range slices.Chunk(change.Mark, engine.MaxFiles) {
		steps = append(steps, mirror.Change{Mark: names})
	}
	for names := range slices.Chunk(change.Clear, engine.MaxFiles) {
		steps = append(steps, mirror.Change{Clear: names})
	}
	for names := range slices.Chunk(change.Delete, engine.MaxFiles) {
		steps = append(steps, mirror.Change{Delete: names})
	}
	for _, step := range steps {
		body := Encode(Request{Mirror: &MirrorRequest{Group: top.Group, Top: top.Name, Change: step}})
		if body, err = o.mesh.Call(ctx, access.ResultsService, body, OnlyTo(peer)...); err != nil {
			return sum, err
		}
		var result mirror.Result
		if json.Unmarshal(body, &result) != nil || min(result.Deleted, result.Kept) < 0 {
			result = mirror.Result{Failure: "malformed response"}
		}
		sum.Deleted += result.Deleted
		sum.Kept += result.Kept
		sum.Failure = cmp.Or(sum.Failure, usertext.Truncate(result.Failure, engine.MaxReason))
	}
	return sum, nil
}

// A Mirror is the part of "publish --mirror" that a Tracker needs. It must be safe for concurrent use.
type Mirror interface {
	// Reserved returns the files that are part of the publication, although the servers may not offer them yet.
	Reserved() []engine.File
	// Await waits until a peer's copy has been compared, and returns the files that were found up to date. If
	// refusal is not empty, it says why the peer gets no files.
	Await(ctx context.Context, peer engine.Identity) (current []engine.File, refusal string)
}

// Refresh brings the tracker's files up to date. It may be called from any goroutine.
func (t *Tracker) Refresh() error {
	t.refreshing.Lock()
	defer t.refreshing.Unlock()
	var reserved []engine.File
	if t.plan.Mirror != nil {
		reserved = t.plan.Mirror.Reserved() // first, because they may become published meanwhile
	}
	files, err := t.publisher.refresh(t.ctx, false)
	if err != nil {
		return err
	}
	if t.plan.Mirror != nil {
		byName := func(a, b engine.File) int {
			return cmp.Or(strings.Compare(a.Group, b.Group), strings.Compare(a.Name, b.Name))
		}
		files = append(files, reserved...)
		order.SortStable(files, byName)
		files = slices.CompactFunc(files, func(a, b engine.File) bool { return byName(a, b) == 0 })
	}
	t.setFiles(files)
	clock.Wake(t.looked)
	return nil
}

// awaitMirror takes the results of the files that a comparison has found up to date. If it has
// refused the run, all files have a conflict.
func (p *poller) awaitMirror(ctx context.Context) {
	p.apply(ctx, func(e *engine.Tally) { e.QuerySent(p.poll) })
	p.hasDirs = true // The comparison covers them.
	current, refusal := p.tracker.plan.Mirror.Await(ctx, p.poll.Peer)
	p.apply(ctx, func(e *engine.Tally) {
		now := time.Now()
		for _, file := range current {
			e.Answered(now, p.poll, file, engine.Result{State: engine.OK})
		}
		if refusal != "" {
			for _, file := range e.Unsettled(p.poll) {
				e.Answered(now, p.poll, file, engine.Result{State: engine.Conflict, Reason: refusal}.Sanitized())
			}
		}
		e.QueryEnded(now, p.poll, nil)
	})
}
