package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// This file runs --mirror --check, which starts no file server. check_source.go reads the source, and check_copy.go
// compares it with one copy.

// jsonDifference is an entry in which a copy differs from the source.
type jsonDifference struct {
	Type  string `json:"type"`
	Peer  string `json:"peer"`
	Name  string `json:"name"`
	Group string `json:"group,omitempty"`
	File  string `json:"file"` // that of a directory ends with a slash
	Kind  string `json:"kind"`
}

// jsonChecked is the result of one receiver. It follows its differences.
type jsonChecked struct {
	Type        string `json:"type"`
	Peer        string `json:"peer,omitempty"`
	Name        string `json:"name"`
	OK          bool   `json:"ok"`
	Differences int    `json:"differences"`
	Reason      string `json:"reason,omitempty"` // why it has not answered
}

// RunCheck compares the source with the copy of each receiver, and prints the differences. It returns an error unless all
// copies are known to be equal.
func (p *Job) RunCheck(ctx context.Context, m *service.Mesh, out *console.Printer) (err error) {
	p.node = m.Node()
	p.tracker, err = rollout.NewTracker(ctx, m, rollout.Plan{Expect: p.Expect, Role: p.Role, Logger: p.Logger})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	source := p.readSource(ctx)
	defer func() {
		cancel()
		p.finishReading(source)
	}()
	peers, err := p.awaitReceivers(ctx)
	if err != nil {
		return err
	}
	all := p.checkCopies(ctx, m, peers, source, out)
	if ctx.Err() != nil {
		return errors.New("stopped before all copies were checked")
	}
	return errors.Join(p.judgeChecks(all, out), out.Flush())
}

// minGraceTime is how long the other receivers may take after the selected ones. They also get as long again as those took.
const minGraceTime = 10 * time.Second

var errTooSlow = errors.New("it has taken much longer than the selected receivers")

// checkCopies checks the receivers concurrently, and prints each result as soon as it is known.
func (p *Job) checkCopies(ctx context.Context, m *service.Mesh, peers []zyre.Peer, source *sourceReading, out *console.Printer) (all []*copyCheck) {
	checking, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	results, began := make(chan *copyCheck), time.Now()
	for _, peer := range peers {
		go func() { results <- p.checkCopy(checking, m, &peer, source) }()
	}
	var ended []zyre.Peer
	var grace <-chan time.Time
	for len(all) < len(peers) {
		select {
		case <-grace:
			cancel(errTooSlow)
		case c := <-results:
			if ctx.Err() == nil {
				p.printCheck(out, c)
			}
			all = append(all, c)
			ended = append(ended, *c.peer)
			if grace == nil && p.expectsDevices() && len(p.tracker.DevicesWithout(ended)) == 0 {
				grace = time.After(max(minGraceTime, time.Since(began)))
			}
		}
	}
	return all
}

// awaitReceivers returns the peers that an ordinary run would send files to.
func (p *Job) awaitReceivers(ctx context.Context) ([]zyre.Peer, error) {
	lookup.AwaitRoster(ctx, hooks.Guard(p.node))
	if p.To != "" {
		d := &direct{Job: p, node: p.node, log: cmp.Or(p.Logger, slog.New(slog.DiscardHandler))}
		notice := time.AfterFunc(p.Wait, func() { fmt.Fprintln(p.Stderr, "zyre: waiting for", console.Escape(p.To)) })
		defer notice.Stop()
		peer, err := d.awaitReceiver(ctx)
		return []zyre.Peer{peer}, err
	}
	receivers := func() []zyre.Peer {
		return slices.DeleteFunc(p.node.PeersByGroup(rollout.OffersGroup), func(peer zyre.Peer) bool {
			return !rollout.HasInbox(&peer) || !p.isAudience(peer.Groups) || !p.tracker.IsFor(&peer)
		})
	}
	w := lookup.Wait{Node: p.node, Time: p.Wait, Scope: waitrule.All, Audience: p.receivers(p.node), Notice: lookup.NoticeOn(p.Stderr)}
	w.IsHere = func() bool { return len(receivers()) > 0 }
	if p.expectsDevices() {
		w.Scope = waitrule.AllNamed
		w.IsHere = func() bool { return len(p.tracker.DevicesWithout(receivers())) == 0 }
	}
	err := w.Run(ctx)
	return receivers(), err
}

func (p *Job) printCheck(out *console.Printer, c *copyCheck) {
	id, label := c.peer.ID.String(), console.NameWithID(c.name, c.peer.ID)
	for _, text := range c.warnings {
		lookup.Warn(p.Stderr, label+": "+text)
	}
	if c.blocked > 0 {
		lookup.Warn(p.Stderr, label+": a run does not replace "+console.Count(c.blocked, "file")+
			" that somebody has created or modified there: remove each, or use zyre receive --overwrite")
	}
	for _, d := range c.differences {
		out.Object(jsonDifference{"DIFFERENCE", id, c.name, d.Group, d.Name, string(d.kind)})
	}
	out.Object(jsonChecked{"CHECKED", id, c.name, c.failure == "" && len(c.differences) == 0, len(c.differences), c.failure})
	switch {
	case c.failure != "":
		lookup.Warn(p.Stderr, label+" was not checked: "+console.Escape(c.failure))
	case len(c.differences) == 0:
		out.Linef("%s: identical", label)
	default:
		out.Linef("%s: %s", label, console.Count(len(c.differences), "difference"))
	}
	for _, d := range c.differences {
		if d.Group != "" {
			d.Name = "@" + d.Group + "/" + d.Name
		}
		out.Linef("  %-13s  %s", strings.ReplaceAll(string(d.kind), "-", " "), console.Escape(d.Name))
	}
	_ = out.Flush() // The printer retains the error.
}

// judgeChecks returns the result of the command. Without a selection, every receiver counts, unless it declines the files.
func (p *Job) judgeChecks(all []*copyCheck, out *console.Printer) (err error) {
	var found, answered []zyre.Peer
	var differing, unchecked []string
	advice := ": to update it, run this command without --check"
	for _, c := range all {
		found = append(found, *c.peer)
		switch {
		case c.failure == "":
			answered = append(answered, *c.peer)
		case !c.isDeclined || p.To != "":
			unchecked = append(unchecked, c.name)
		}
		if len(c.differences) > 0 {
			differing = append(differing, c.name)
		}
		isBeyondARun := func(d difference) bool {
			return d.kind == differenceKinds[mirror.Undisclosed] || d.kind == differenceKinds[mirror.Unreadable]
		}
		if c.blocked+len(c.warnings) > 0 || slices.ContainsFunc(c.differences, isBeyondARun) {
			advice = ""
		}
	}
	unreachable := lookup.Unreachable(p.node, p.receivers(p.node), "a receiver")
	if unreachable != "" {
		lookup.Warn(p.Stderr, unreachable)
	}
	if p.expectsDevices() {
		unchecked = p.tracker.DevicesWithout(answered)
		for _, name := range p.tracker.DevicesWithout(found) {
			out.Object(jsonChecked{Type: "CHECKED", Name: name, Reason: "it is not here"})
			lookup.Warn(p.Stderr, console.Escape(name)+" is not here: check that zyre receive is running there")
		}
	}
	if len(differing) > 0 {
		err = fmt.Errorf("the copy differs from the source at %s%s", listNames(differing), advice)
	}
	switch {
	case len(unchecked) > 0:
		err = errors.Join(err, fmt.Errorf("could not check %s: see the warnings for the reason", listNames(unchecked)))
	case len(answered) == 0:
		err = fmt.Errorf("waited %v: %w %s; check that zyre receive is running%s", p.Wait, errNobody, p.audience(), lookup.LeafHint(p.node))
	}
	return err
}

func listNames(names []string) string {
	slices.Sort(names)
	return console.Escape(transfer.ShortList(names))
}
