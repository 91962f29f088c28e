package publish

import (
	"context"
	"errors"
	"net/netip"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// A peerRound is the round of one tree and group at one receiver.
type peerRound struct {
	*mirrorRun
	peer     *mirrorPeer
	result   *peerResult
	tree     *mirrorTree
	snapshot *mirror.Snapshot // nil while the source is missing
	group    string
	lacks    map[string]bool // the files that have not been stored
}

// run adds the round to the result. hasFiles is false if the receiver has refused it, or needs no copy.
func (r *peerRound) run(ctx context.Context, isAudit bool) (hasFiles bool, err error) {
	t, req := r.tree, r.request
	if r.snapshot == nil {
		r.result.wait(t.name, "its source is missing")
		return false, nil
	}
	for _, name := range r.snapshot.Replaced {
		r.result.wait(tree.Join(t.name, name), keepsChanging)
	}
	req.Group = r.group
	req.Top = t.name
	req.Source = transfer.PathTag(t.Dir)
	req.Identity = disk.Identity(t.Dir, r.links.guard.Key(r.node.ID()).String())
	req.Excludes = t.Exclude
	req.IsAudit = isAudit
	req.Reinstall = r.reinstalls(r.peer)
	if !r.Check {
		req.Publication = r.publisher.IssueRound(ctx, t.name)
	}
	summary, err := r.sender.Sync(ctx, r.peer.ID, r.peer.id.Key, req, r.snapshot, func(news mirror.Report) {
		r.print(func() { r.note(&news) })
	})
	if refusal, isRefused := errors.AsType[*mirror.Refusal](err); isRefused {
		r.result.fail(t.name, console.WithoutPackages(refusal.Reason), refusal.IsDeclined)
		return false, nil
	}
	return err == nil && !summary.IsSource, err
}

// note handles a report of the round. The caller must hold mu.
func (r *peerRound) note(news *mirror.Report) {
	for _, d := range news.Differences {
		file := tree.Join(r.tree.name, d.Name)
		if d.IsDir {
			file += "/"
		}
		r.result.differences = append(r.result.differences, jsonDifference{Group: r.group, File: file, Kind: d.Kind})
	}
	r.needs += news.Needs
	r.peer.isBusy = r.peer.isBusy || news.Needs > 0 || news.Reuses > 0
	if news.Has > 0 {
		r.peer.has = r.result.has + news.Has
	}
	r.printChange("REUSING", news.Reuses, ", which has the content under another name")
	for _, result := range news.Results {
		r.noteResult(result)
	}
	if news.Summary != nil {
		r.noteSummary(news.Summary)
	}
}

// noteResult handles the outcome of one entry.
func (r *peerRound) noteResult(result mirror.Result) {
	peer, name, e := r.peer, tree.Join(r.tree.name, result.Name), r.snapshot.Listing.Get(result.Name)
	ev := content.Event{Kind: content.Failed, Peer: peer.ID, Name: peer.Name, Member: peer.member, Group: r.group, File: filemq.Entry{Path: name, Deleted: true}}
	ev.Remote, _ = netip.ParseAddrPort(strings.TrimPrefix(peer.Endpoint, "tcp://")) // It only describes the event.
	if e != nil {
		ev.File = filemq.Entry{Path: name, Size: e.Size, SHA256: e.Digest}
		r.lacks[e.Name] = result.Outcome != mirror.Stored
	}
	isGrowing := e != nil && e.Kind == tree.Growing
	switch result.Outcome {
	case mirror.Stored:
		r.sent++
		r.result.hasChanged = true
		ev.Kind = content.Sent
		ev.Offset = max(0, min(result.Had, ev.File.Size))
		r.out.AddEvent(&ev)
		if isGrowing && !r.Stay && peer.notices.IsNew("grown "+name) {
			warnOfGrown(r.Stderr, console.Escape(name))
		}
	case mirror.Changed, mirror.Waiting:
		r.result.wait(name, keepsChanging)
		if e != nil && result.Outcome == mirror.Changed {
			r.tree.Doubt(e.Name)
		}
		if isGrowing && peer.notices.IsNew(name) {
			warnOfChanging(r.Stderr, console.Escape(name))
		}
	default:
		r.publisher.NoteRefusal(result.Reason)
		ev.Reason = usertext.Truncate(console.WithoutPackages(result.Reason), engine.MaxReason)
		ev.Reason += rollout.Advice(errtext.Received(ev.Reason, fileguard.ErrChanged))
		r.result.fail(name, ev.Reason, result.Outcome == mirror.Declined)
		if peer.notices.IsNew(name + "\n" + ev.Reason) {
			r.out.AddEvent(&ev)
		}
	}
}

// maxWarnings limits the warnings of a receiver about one round.
const maxWarnings = 20

// noteSummary handles the end of the round.
func (r *peerRound) noteSummary(s *mirror.Summary) {
	res := r.result
	res.has += s.Had + s.Sent
	r.peer.has = res.has
	res.hasWarnings = res.hasWarnings || len(s.Warnings) > 0
	if s.Failed+s.Declined > 0 {
		res.fail(r.tree.name, "some files were not stored", s.Failed == 0)
		res.lacks += s.Failed + s.Declined
		res.report.More = res.lacks - 1
	}
	if s.Waiting > 0 {
		res.wait(r.tree.name, keepsChanging)
	}
	if s.Unnamed > 0 {
		res.differences = append(res.differences, jsonDifference{Group: r.group, File: r.tree.name + "/", Kind: tree.Extra, Count: s.Unnamed})
	}
	r.deleted += s.Deleted
	r.printChange("DELETED", s.Deleted, "")
	r.printChange("ADOPTED", s.Adopted, "")
	for _, text := range s.Warnings[:min(len(s.Warnings), maxWarnings)] {
		if text = usertext.Truncate(text, engine.MaxReason); r.peer.notices.IsNew(text) {
			lookup.Warn(r.Stderr, r.peer.label+": "+console.Escape(text))
		}
	}
}

// printChange prints a line about some files of the copy, unless there are none.
func (r *peerRound) printChange(kind string, files int, more string) {
	if files > 0 {
		r.result.hasChanged = true
		r.out.Linef("%s %-9s %s at %s%s", r.out.Clock(), kind, console.Count(files, "file"), r.peer.label, more)
	}
}

// storedFiles returns the files that the receiver has after the round.
func (r *peerRound) storedFiles() (files []engine.File) {
	for _, e := range r.snapshot.Listing {
		if e.Kind == tree.File && !r.lacks[e.Name] {
			files = append(files, engine.File{Group: r.group, Name: tree.Join(r.tree.name, e.Name), SHA256: filemq.SHA256(e.Digest).String()})
		}
	}
	return files
}
