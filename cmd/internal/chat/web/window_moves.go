package web

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/clock"
	"github.com/zyremesh/go-zyre/internal/diagnosis"
	"github.com/zyremesh/go-zyre/internal/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

// A chat does not announce a change of passphrase, and nobody could verify that if it did. Those who stay behind
// infer it: a contact has gone offline, and a node with other security has appeared since.

// MoveHint is constant and names nobody, because anybody on the network can cause it.
const MoveHint = "Someone is away, and an encrypted chat that you are not in is nearby. " +
	"Your colleagues may have a new passphrase: ask them in person, not in this chat."

const (
	// moveInterval is how often the chat looks for a move while a contact is offline.
	moveInterval = 3 * time.Second
	// maxExitDelay is how much later than the new node the exit of the old one may be noticed.
	maxExitDelay = 30 * time.Second
	// minStay outlasts a script that still has an earlier passphrase, and gives up after the default --wait.
	minStay = 6 * time.Second
	// maxDismissed limits the nodes of dismissed hints that are stored.
	maxDismissed = 256
)

// A move is the evidence for MoveHint.
type move struct {
	Nodes []zyre.ID `json:"nodes,omitempty"` // those with other security
	Left  time.Time `json:"left,omitzero"`   // when the last contact went offline
}

// findMove returns the evidence that is not part of the dismissed one. There is none if it has no Nodes.
func findMove(people []talk.Person, diagnose func() zyre.Report, dismissed move) (found move) {
	var exits []time.Time
	for _, p := range people {
		if !p.Here && p.Guest == "" && p.Seen.After(dismissed.Left) {
			exits = append(exits, p.Seen)
		}
	}
	if len(exits) == 0 {
		return move{}
	}
	found.Left = slices.MaxFunc(exits, time.Time.Compare)
	since := slices.MinFunc(exits, time.Time.Compare).Add(-maxExitDelay)
	report := diagnose()
	for _, t := range report.Troubles {
		kind := diagnosis.Mismatch(t.Text)
		isEncrypted := slices.Contains(diagnosis.Mismatches, kind) && kind != diagnosis.OnlyPeerPlain
		isNew := t.First.After(since) && !slices.Contains(dismissed.Nodes, t.Peer)
		stay := max(lastBeacon(&report, t.Peer).Sub(t.First), t.Last.Sub(t.First))
		mayBeScript := kind != diagnosis.OnlyPeerSecure && stay < minStay
		if isEncrypted && isNew && !mayBeScript && !hasGoneSilent(&report, t.Peer) {
			found.Nodes = append(found.Nodes, t.Peer)
		}
	}
	return found
}

// WatchMoves calls tell when MoveHint begins to apply. It also keeps the hint in w up to date, unless w is nil.
// It returns when ctx ends.
func WatchMoves(ctx context.Context, chat *talk.Chat, w *Window, tell func()) {
	origin, _ := chat.Origin()
	began := time.Now()
	var hints hintLimit
	for clock.Sleep(ctx, moveInterval) == nil {
		if w != nil && origin != "" && time.Since(began) < maxExitDelay {
			w.dismissNeighbors(chat.Diagnose().Troubles)
		}
		var applies bool
		if w == nil {
			applies = len(findMove(chat.Host().People(), chat.Diagnose, move{}).Nodes) > 0
		} else {
			applies = w.updateMove()
		}
		if hints.isDue(applies, time.Now()) {
			tell()
		}
	}
}

// A hintLimit repeats the hint only after it has stopped applying, and at most once an hour.
type hintLimit struct {
	isTold bool
	last   time.Time
}

func (l *hintLimit) isDue(applies bool, now time.Time) bool {
	l.isTold = l.isTold && applies
	if !applies || l.isTold || now.Sub(l.last) < time.Hour {
		return false
	}
	*l = hintLimit{isTold: true, last: now}
	return true
}

// dismissNeighbors discounts the nodes that a chat finds after its own move, until a contact goes offline.
func (w *Window) dismissNeighbors(troubles []zyre.Trouble) {
	if len(troubles) == 0 || slices.ContainsFunc(w.owner.seat.People(), func(p talk.Person) bool { return !p.Here }) {
		return
	}
	w.store(func(st *windowState) {
		st.Dismissed.Nodes = nil
		for _, t := range troubles[:min(len(troubles), maxDismissed)] {
			st.Dismissed.Nodes = append(st.Dismissed.Nodes, t.Peer)
		}
	})
}

// updateMove reports whether the hint is shown now.
func (w *Window) updateMove() bool {
	w.saving.Lock()
	defer w.saving.Unlock()
	found := new(findMove(w.owner.seat.People(), w.server.chat.Diagnose, w.stored.Dismissed))
	isShown := len(found.Nodes) > 0
	if !isShown {
		found = nil
	}
	if wasShown := w.move.Swap(found) != nil; wasShown != isShown {
		w.Refresh()
	}
	return isShown
}

func (w *Window) dismissMove(request, *frame) error {
	w.store(func(st *windowState) {
		if shown := w.move.Swap(nil); shown != nil {
			nodes := slices.Concat(st.Dismissed.Nodes, shown.Nodes)
			st.Dismissed = move{Nodes: nodes[max(0, len(nodes)-maxDismissed):], Left: shown.Left}
		}
	})
	w.Refresh()
	return nil
}
