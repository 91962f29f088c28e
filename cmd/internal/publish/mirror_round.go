package publish

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/service"
)

// A peerRound is the round of one tree and group at one receiver.
type peerRound struct {
	*mirrorRun
	peer     *mirrorPeer
	result   *peerResult
	tree     *mirrorTree
	snapshot *mirror.Snapshot
	group    string

	lacks map[string]bool // the files that have not been stored
	isRun bool            // the receiver has performed the round
}

func (r *peerRound) run(ctx context.Context, isAudit bool) error {
	t, req := r.tree, r.request
	req.Group = r.group
	req.Top = t.name
	req.Source = transfer.PathTag(t.Dir)
	req.Identity = disk.Identity(t.Dir, r.links.guard.Key(r.node.ID()).String())
	req.Excludes = t.Exclude
	req.IsAudit = isAudit
	if !r.Check {
		req.Publication = r.publisher.IssueRound(ctx, t.name)
	}
	summary, err := r.sender.Sync(ctx, r.peer.ID, r.peer.id.Key, req, r.snapshot, r.note)
	if failure, isFinal := errors.AsType[*service.Failure](err); isFinal && failure.Code < 500 && !errors.Is(err, service.ErrNoInstance) {
		r.result.fail("", console.WithoutPackages(failure.Text))
		r.result.isDeclined = mirror.IsDeclined(failure)
		return nil
	}
	if err == nil {
		r.isRun = true
		r.add(summary)
	}
	return err
}

// add adds the summary of the round to the result, and prints it.
func (r *peerRound) add(s *mirror.Summary) {
	res := r.result
	res.Had += s.Had + s.Sent
	if s.Failed+s.Declined > 0 {
		res.fail("", "some files were not stored")
		res.isDeclined = s.Failed+res.Failed == 0
		res.Failed += s.Failed
		res.Declined += s.Declined
		res.report.More = max(0, res.Failed+res.Declined-1)
	}
	if s.Waiting > 0 {
		res.wait(r.tree.name)
	}
	if s.Unnamed > 0 {
		res.differences = append(res.differences, jsonDifference{Group: r.group, File: r.tree.name + "/", Kind: tree.Extra, Count: s.Unnamed})
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.peer.deleted += max(0, s.Deleted)
	r.out.Clear()
	if s.Deleted > 0 {
		r.out.Linef("%s %-9s %s at %s", r.out.Clock(), "DELETED", console.Count(s.Deleted, "file"), r.peer.label)
	}
	if s.Adopted > 0 {
		r.out.Linef("%s %-9s %s at %s", r.out.Clock(), "ADOPTED", console.Count(s.Adopted, "file"), r.peer.label)
	}
	const maxWarnings = 20
	for _, text := range s.Warnings[:min(len(s.Warnings), maxWarnings)] {
		if r.peer.isNews(text) {
			lookup.Warn(r.Stderr, r.peer.label+": "+console.Escape(usertext.Truncate(text, engine.MaxReason)))
		}
	}
	_ = r.out.Flush() // The printer retains the error.
}

// isNews reports whether a text is to be printed, and remembers it.
func (peer *mirrorPeer) isNews(text string) bool {
	const maxKnown = 10_000
	if len(peer.isKnown) >= maxKnown {
		clear(peer.isKnown)
	}
	defer func() { peer.isKnown[text] = true }()
	return !peer.isKnown[text]
}

// note handles the news of the round.
func (r *peerRound) note(news mirror.Report) {
	for _, d := range news.Differences {
		file := tree.Join(r.tree.name, d.Name)
		if d.IsDir {
			file += "/"
		}
		r.result.differences = append(r.result.differences, jsonDifference{Group: r.group, File: file, Kind: d.Kind})
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.peer.needs += max(0, news.Needs); news.Needs > 0 {
		r.peer.isBusy = true
		clock.Wake(r.woken)
	}
	queued := make(chan content.Event, 1) // It lets the lines share one write.
	queued <- content.Event{}
	defer r.out.Batch(queued)(new(error)) // The printer retains the error.
	for _, result := range news.Results {
		r.noteResult(result)
	}
}

// noteResult handles the outcome of one entry. The caller must hold mu.
func (r *peerRound) noteResult(result mirror.Result) {
	peer, name := r.peer, tree.Join(r.tree.name, result.Name)
	ev := content.Event{Kind: content.Failed, Peer: peer.ID, Name: peer.Name, Member: peer.member, Group: r.group, File: filemq.Entry{Path: name, Deleted: true}}
	ev.Remote, _ = netip.ParseAddrPort(strings.TrimPrefix(peer.Endpoint, "tcp://")) // It only describes the event.
	if e := r.snapshot.Listing.Get(result.Name); e != nil {
		ev.File = filemq.Entry{Path: name, Size: e.Size, SHA256: e.Digest}
		r.lacks[e.Name] = result.Outcome != mirror.Stored
		if result.Outcome == mirror.Changed {
			r.tree.Doubt(e.Name)
		}
	}
	switch result.Outcome {
	case mirror.Stored:
		peer.sent++
		ev.Kind = content.Sent
		ev.Offset = max(0, min(result.Had, ev.File.Size))
		_ = r.out.PrintEvent(&ev) // The printer retains the error.
	case mirror.Changed:
		r.result.wait(name)
	case mirror.Waiting:
		if r.result.wait(name); r.isLasting(name) && peer.isNews(name) {
			r.out.Clear()
			fmt.Fprintf(r.Stderr, "zyre: waiting to publish %s, because it keeps changing: stop the program that writes it, or publish a copy\n", console.Escape(name))
		}
	default:
		ev.Reason = usertext.Truncate(console.WithoutPackages(result.Reason), engine.MaxReason)
		ev.Reason += rollout.Advice(errtext.Received(ev.Reason, fileguard.ErrChanged))
		if r.result.fail(name, ev.Reason); peer.isNews(name + "\n" + ev.Reason) {
			_ = r.out.PrintEvent(&ev) // as above
		}
	}
}

// isLasting reports whether a file has kept changing for longer than any write takes.
func (r *peerRound) isLasting(name string) bool {
	e := r.snapshot.Listing.Get(strings.TrimPrefix(name, r.tree.name+"/"))
	return e != nil && e.Kind == tree.Growing
}

// storedFiles returns the files that the receiver has after the round.
func (r *peerRound) storedFiles() (files []engine.File) {
	for i := 0; i < len(r.snapshot.Listing) && r.isRun; i++ {
		if e := &r.snapshot.Listing[i]; e.Kind == tree.File && !r.lacks[e.Name] {
			files = append(files, engine.File{Group: r.group, Name: tree.Join(r.tree.name, e.Name), SHA256: filemq.SHA256(e.Digest).String()})
		}
	}
	return files
}
