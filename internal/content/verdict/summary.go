package verdict

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// A Shortfall is a receiver that lacks files which it has not declined.
type Shortfall struct {
	Identity
	Name   string // or the address of a client that is not a node
	Cause  Cause
	File   Name   // one of the files
	More   int    // the number of others
	Reason string // for CouldNotStore; it comes from the receiver, and is not escaped
}

// Explain returns a sentence without its subject, the receiver. escape makes a text safe to print.
func (s *Shortfall) Explain(escape func(string) string) string {
	files := AndMore(escape(s.File.Name), s.More)
	switch {
	case s.Cause == NeverConnected:
		return "did not connect to fetch the files"
	case s.Cause == Stalled:
		return "has not confirmed " + files
	case s.Cause == Left:
		return "left without confirming " + files
	case s.Reason == "":
		return "did not store " + files + ": see its output for the reason"
	}
	return "could not store " + files + ": " + escape(s.Reason)
}

// AndMore returns the first item of a list, followed by the number of others.
func AndMore(first string, more int) string {
	if more == 0 {
		return first
	}
	return fmt.Sprintf("%s and %d more", first, more)
}

// Cause says why a receiver lacks a file.
type Cause int

// The causes, from the least to the most informative.
const (
	NeverConnected Cause = iota + 1
	Stalled
	Left
	CouldNotStore
)

// Verdict is the state of a Wait.
type Verdict struct {
	IsSettled bool // no receiver is expected to report anything more
	IsFinal   bool // moreover, every file has reached a receiver, or Wait.Patience has run out

	Unreached  []Name // the files that no receiver has, sorted
	IsRejected bool   // for each of them, a receiver has declined it or failed to store it
	HasBegun   bool   // some receiver has a file, or was offered one
	Shortfalls []Shortfall
	Forgotten  int // the number of further receivers that have left without a file
}

// Summarize is like Judge, but does not wait for connections. It visits every cell of the table.
func (t *Table) Summarize(now time.Time, w *Wait) Verdict {
	now = now.Add(-t.mesh.ConnectTime)
	v := Verdict{IsSettled: true, HasBegun: t.sent+t.had > 0, Forgotten: t.forgotten}
	isRejected := map[string]bool{}
	newest := t.newestNamesakes()
	for _, r := range t.rows { // in any order
		for f, a := range r.attempts { // in any order
			v.HasBegun = true
			isRejected[f.name.Name] = isRejected[f.name.Name] || a.state == Failed || a.state == Declined
		}
		hasSuccessor := func(n namesake) bool { return newest[n] > max(r.heard, r.joined) }
		hasRestarted := len(r.conns) == 0 && slices.ContainsFunc(r.namesakes(), hasSuccessor)
		wasReported := r.reported != 0 && r.reported < w.serial
		if !hasRestarted && !wasReported {
			t.addShortfall(now, w, r, &v)
		}
	}
	v.Unreached = t.unreached(w)
	v.IsRejected = !slices.ContainsFunc(v.Unreached, func(n Name) bool { return !isRejected[n.Name] })
	t.addAbsent(now, w, &v)
	order.Sort(v.Shortfalls, func(a, b Shortfall) int { return cmp.Or(cmp.Compare(a.Name, b.Name), a.ID.Compare(b.ID)) })
	idle := min(now.Sub(w.Began), now.Sub(t.lastProgress), now.Sub(t.mesh.lastInvitation(w)))
	v.IsFinal = v.IsSettled && (len(v.Unreached) == 0 || idle >= w.Patience)
	return v
}

// unreached returns the files that no receiver has.
func (t *Table) unreached(w *Wait) (names []Name) {
	isReached := map[string]bool{}
	for _, f := range t.columns {
		switch version, isWanted := w.wants(f); {
		case !isWanted:
		case !f.hasReached(version.revision):
			names = append(names, f.name)
		case w.AnyGroup:
			isReached[f.name.Name] = true
		}
	}
	order.Sort(names, Name.compare)
	return slices.DeleteFunc(names, func(n Name) bool { return isReached[n.Name] })
}

func (n Name) compare(other Name) int {
	return cmp.Or(cmp.Compare(n.Name, other.Name), cmp.Compare(n.Group, other.Group))
}

// namesake is what a receiver keeps when it restarts: its key, and either its name or its inbox.
type namesake struct {
	key   curve.Key
	name  string
	inbox string
	addr  netip.Addr // with inbox, because the clones of a disk image have the same one
}

func (r *row) namesakes() (all []namesake) {
	if r.name != "" {
		all = append(all, namesake{key: r.id.Key, name: r.name})
	}
	if r.inbox != "" {
		all = append(all, namesake{key: r.id.Key, inbox: r.inbox, addr: r.addr})
	}
	return all
}

// newestNamesakes returns the latest presence.joined of each namesake.
func (t *Table) newestNamesakes() map[namesake]uint64 {
	newest := map[namesake]uint64{}
	for _, r := range t.rows { // in any order
		for _, n := range r.namesakes() {
			newest[n] = max(newest[n], r.joined)
		}
	}
	return newest
}

// Totals returns how many transfers have succeeded, and how many were unnecessary. A receiver that restarts counts once.
func (t *Table) Totals() (sent, had uint64) {
	had = t.had
	var rows []*row
	for _, r := range t.rows { // in any order
		rows = append(rows, r)
	}
	order.Sort(rows, func(a, b *row) int { return cmp.Compare(a.joined, b.joined) })
	last := map[namesake]*row{}
	for _, r := range rows {
		var before *row
		for _, n := range r.namesakes() {
			if old := last[n]; old != nil && (n.inbox != "" || len(old.conns) == 0) {
				before = old
			}
			last[n] = r
		}
		if before == nil {
			continue
		}
		for _, f := range t.files { // in any order
			if c := r.cell(f); c.kind() == Listed && before.cell(f).revision() == c.revision() {
				had--
			}
		}
	}
	return t.sent, had
}

func (t *Table) addShortfall(now time.Time, w *Wait, r *row, v *Verdict) {
	s := Shortfall{Identity: r.id.Identity, Name: r.name, More: -1}
	_, isPeer := t.mesh.invited[r.id.Identity]
	for _, f := range t.columns {
		state, via := r.owed(w, f)
		cause := Stalled
		switch {
		case via == nil:
			continue
		case state == Failed:
			cause = CouldNotStore
		case via.closed != 0, via.isReplaced:
			cause = Left
			mayReturn := isPeer && w.allowsReturn(now, r)
			v.IsSettled = v.IsSettled && !mayReturn
		case state == 0 && !via.isBusy:
			continue // The publisher withholds it.
		}
		s.More++
		if addsReason := s.Reason == "" && cause == CouldNotStore; cause > s.Cause || addsReason {
			s.Cause = cause
			s.File = f.name
			s.Reason = r.reasons[f]
		}
	}
	if s.Cause != 0 {
		v.Shortfalls = append(v.Shortfalls, s)
	}
}

// addAbsent adds the known receivers that have no subscription for a pinned file.
func (t *Table) addAbsent(now time.Time, w *Wait, v *Verdict) {
	newest := map[string]*file{}
	for f, version := range w.pinned { // in any order
		if t.files[f.name] == f && version.serial > w.pinned[newest[f.name.Group]].serial {
			newest[f.name.Group] = f
		}
	}
	lastInvitation := t.mesh.lastInvitation(w)
	for _, p := range t.mesh.Peers {
		if !p.IsReceiver || t.mesh.invited[p.Identity].After(lastInvitation) {
			continue
		}
		r := cmp.Or(t.rows[rowID{Identity: p.Identity}], &row{})
		for _, group := range append([]string{""}, p.Groups...) {
			f, via := newest[group], r.groups[group].conn
			isCovered := via != nil && (via.closed == 0 || via.closed > w.pinned[f].serial)
			if f == nil || isCovered {
				continue
			}
			v.Shortfalls = append(v.Shortfalls, Shortfall{Identity: p.Identity, Name: p.Name, Cause: NeverConnected, File: f.name})
			v.IsSettled = v.IsSettled && now.Sub(w.Began) >= connectTimeout && now.Sub(t.mesh.invited[p.Identity]) >= connectTimeout
			break
		}
	}
}
