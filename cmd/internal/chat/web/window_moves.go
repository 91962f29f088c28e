package web

import (
	"context"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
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
	// hintPause is how long a dismissal lasts, and the minimum interval between announcements.
	hintPause = 7 * 24 * time.Hour
)

// A hintState is what a chat remembers about MoveHint until its passphrase changes.
type hintState struct {
	IsShown   bool  `json:"showsHint,omitempty"`
	Dismissed pause `json:"dismissed,omitzero"`
	Announced pause `json:"announced,omitzero"` // in the terminal or on the desktop
	Printed   pause `json:"printed,omitzero"`   // by a script, whose output may never be read
}

// A pause lasts for hintPause.
type pause struct {
	Start time.Time `json:"left"` // release 0.9.0 stores when the contact left, which is close enough
}

// isOver is also true if the clock has jumped back by that much.
func (p pause) isOver() bool { return time.Since(p.Start).Abs() >= hintPause }

// firstExit returns when the first of the offline contacts left, and whether there is one.
func firstExit(people []talk.Person) (time.Time, bool) {
	away := slices.DeleteFunc(people, func(p talk.Person) bool { return p.Here || p.Guest != "" })
	if len(away) == 0 {
		return time.Time{}, false
	}
	return slices.MinFunc(away, func(a, b talk.Person) int { return a.Seen.Compare(b.Seen) }).Seen, true
}

// hasNewNeighbor reports whether an encrypted node with other security has appeared since an exit, and is still there.
func hasNewNeighbor(report zyre.Report, exit time.Time) bool {
	return slices.ContainsFunc(report.Troubles, func(t zyre.Trouble) bool {
		kind := diagnosis.Mismatch(t.Text)
		isEncrypted := slices.Contains(diagnosis.Mismatches, kind) && kind != diagnosis.OnlyPeerPlain
		stay := max(lastBeacon(&report, t.Peer).Sub(t.First), t.Last.Sub(t.First))
		mayBeScript := kind != diagnosis.OnlyPeerSecure && stay < minStay
		return isEncrypted && t.First.After(exit.Add(-maxExitDelay)) && !mayBeScript && !hasGoneSilent(&report, t.Peer)
	})
}

// WatchMoves calls tell when MoveHint applies, at most once in hintPause. Unless w is nil, it stores that time, and
// shows the hint in w until it is dismissed or every contact is back. isScript means that tell reaches no person.
// WatchMoves returns when ctx ends.
func WatchMoves(ctx context.Context, chat *talk.Chat, w *Window, isScript bool, tell func()) {
	var unsaved hintState
	for clock.Sleep(ctx, moveInterval) == nil {
		exit, isAnyoneAway := firstExit(chat.Host().People())
		applies := isAnyoneAway && hasNewNeighbor(chat.Diagnose(), exit)
		var isDue bool
		check := func(h *hintState) {
			told := &h.Announced
			if isScript {
				told = &h.Printed
			}
			h.IsShown = (applies || h.IsShown) && isAnyoneAway && h.Dismissed.isOver()
			isDue = applies && h.IsShown && told.isOver()
			if isDue {
				told.Start = time.Now()
			}
		}
		if w != nil {
			w.changeHint(check)
		} else {
			check(&unsaved)
		}
		if isDue {
			tell()
		}
	}
}

func (w *Window) changeHint(change func(*hintState)) {
	var hasChanged bool
	w.store(func(st *windowState) {
		change(&st.hintState)
		hasChanged = w.showsHint.Swap(st.IsShown) != st.IsShown
	})
	if hasChanged {
		w.Refresh()
	}
}

func (w *Window) dismissMove(request, *frame) error {
	w.changeHint(func(h *hintState) {
		h.IsShown = false
		h.Dismissed.Start = time.Now()
	})
	return nil
}
