package web

import (
	"context"
	"slices"
	"sync"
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
	// minHintInterval limits how often a running chat announces the hint, whatever the evidence.
	minHintInterval = time.Hour
	// maxMoveNodes limits the nodes of a stored move.
	maxMoveNodes = 256
)

// A move is the evidence for MoveHint.
type move struct {
	Nodes []zyre.ID `json:"nodes,omitempty"` // those with other security
	Left  time.Time `json:"left,omitzero"`   // when the last contact went offline
}

// with returns m and later evidence as one move. At the limit, it drops the oldest nodes.
func (m move) with(later move) move {
	isRepeated := func(id zyre.ID) bool { return slices.Contains(later.Nodes, id) }
	nodes := append(slices.DeleteFunc(slices.Clone(m.Nodes), isRepeated), later.Nodes...)
	return move{Nodes: nodes[max(0, len(nodes)-maxMoveNodes):], Left: later.Left}
}

// findMove returns the evidence that is not part of any known move. There is none if it has no Nodes.
func findMove(people []talk.Person, diagnose func() zyre.Report, known ...move) (found move) {
	var exits []time.Time
	for _, p := range people {
		isKnown := slices.ContainsFunc(known, func(m move) bool { return !p.Seen.After(m.Left) })
		if !p.Here && p.Guest == "" && !isKnown {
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
		isKnown := slices.ContainsFunc(known, func(m move) bool { return slices.Contains(m.Nodes, t.Peer) })
		isNew := t.First.After(since) && !isKnown && !slices.Contains(found.Nodes, t.Peer)
		stay := max(lastBeacon(&report, t.Peer).Sub(t.First), t.Last.Sub(t.First))
		mayBeScript := kind != diagnosis.OnlyPeerSecure && stay < minStay
		if isEncrypted && isNew && !mayBeScript && !hasGoneSilent(&report, t.Peer) {
			found.Nodes = append(found.Nodes, t.Peer)
		}
	}
	return found
}

// WatchMoves calls tell when MoveHint applies because of both an absence and a node that it has not announced yet.
// Unless w is nil, it keeps the hint in w up to date, and stores what it has announced. isScript means that tell
// reaches no person. WatchMoves returns when ctx ends.
func WatchMoves(ctx context.Context, chat *talk.Chat, w *Window, isScript bool, tell func()) {
	origin, _ := chat.Origin()
	began := time.Now()
	var st windowState
	var lastTold time.Time
	for clock.Sleep(ctx, moveInterval) == nil {
		diagnose := sync.OnceValue(chat.Diagnose)
		if w != nil {
			if origin != "" && time.Since(began) < maxExitDelay {
				w.dismissNeighbors(diagnose().Troubles)
			}
			st = w.updateMove(diagnose)
		}
		people := chat.Host().People()
		told := st.told(isScript)
		if time.Since(lastTold) < minHintInterval || len(findMove(people, diagnose, st.Dismissed, *told).Nodes) == 0 {
			continue
		}
		tell()
		lastTold = time.Now()
		*told = told.with(findMove(people, diagnose, st.Dismissed))
		if w != nil {
			w.store(func(stored *windowState) { *stored.told(isScript) = *told })
		}
	}
}

// dismissNeighbors discounts the nodes that a chat finds after its own move, until a contact goes offline.
func (w *Window) dismissNeighbors(troubles []zyre.Trouble) {
	if len(troubles) == 0 || slices.ContainsFunc(w.owner.seat.People(), func(p talk.Person) bool { return !p.Here }) {
		return
	}
	w.store(func(st *windowState) {
		st.Dismissed.Nodes = nil
		for _, t := range troubles[:min(len(troubles), maxMoveNodes)] {
			st.Dismissed.Nodes = append(st.Dismissed.Nodes, t.Peer)
		}
	})
}

// updateMove shows or hides the hint, and returns the state on which that was based.
func (w *Window) updateMove(diagnose func() zyre.Report) windowState {
	w.saving.Lock()
	defer w.saving.Unlock()
	found := new(findMove(w.owner.seat.People(), diagnose, w.stored.Dismissed))
	isShown := len(found.Nodes) > 0
	if !isShown {
		found = nil
	}
	if wasShown := w.move.Swap(found) != nil; wasShown != isShown {
		w.Refresh()
	}
	return w.stored
}

func (w *Window) dismissMove(request, *frame) error {
	w.store(func(st *windowState) {
		if shown := w.move.Swap(nil); shown != nil {
			st.Dismissed = st.Dismissed.with(*shown)
		}
	})
	w.Refresh()
	return nil
}
