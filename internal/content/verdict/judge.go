package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/order"
)

// View.ConnectTime extends each of these times.
const (
	// answerTime is how long a peer may take to subscribe, if nothing says that it will. A client that
	// cannot report gets as long to object to a file that it has acknowledged.
	answerTime = 300 * time.Millisecond
	// connectTimeout is how long a receiver that is still a peer may take to connect, or to reconnect.
	connectTimeout = 12 * time.Second
	// idleTimeout is how long a receiver may make no progress.
	idleTimeout = time.Minute
)

// A Wait is one caller's wait for the latest versions of all files. It lasts until every connection has
// finished its work, or has closed. Table.Pin narrows it.
type Wait struct {
	Began     time.Time
	Patience  time.Duration // how long after the last progress a file that has reached nobody is given up
	Discovery time.Duration // how long after Began any new peer gets time to subscribe
	AnyGroup  bool          // files with the same name in several groups are one file, which needs one receiver

	pinned       map[*file]version   // nil unless Pin was called
	serial       uint64              // Table.serial at that call
	acknowledged map[*conn]time.Time // see awaits
}

// version is a file.revision with its file.serial.
type version struct{ revision, serial uint64 }

// Pin restricts a wait to the files that are published now, in these or later versions. Such a wait also
// expects every Peer.IsReceiver, and gives up on a connection that is busy without progress.
func (t *Table) Pin(w *Wait) {
	t.serial++
	w.serial = t.serial
	w.acknowledged = map[*conn]time.Time{}
	w.pinned = make(map[*file]version, len(t.files))
	for _, f := range t.files { // in any order
		w.pinned[f] = version{f.revision, f.serial}
	}
}

// wants returns the oldest acceptable version of a column, which may be nil.
func (w *Wait) wants(f *file) (v version, isWanted bool) {
	if f == nil || w.pinned != nil {
		v, isWanted = w.pinned[f]
		return v, isWanted
	}
	return version{f.revision, f.serial}, true
}

// allowsReturn reports whether a receiver that has lost its connection still has time to reconnect. For a
// command, that time is in addition to what every receiver gets to connect at first.
func (w *Wait) allowsReturn(now time.Time, r *row) bool {
	if w.pinned != nil {
		return now.Sub(r.lostAt) < connectTimeout
	}
	timeout := min(connectTimeout, w.Patience+w.Discovery)
	return now.Sub(r.lostAt) < timeout || now.Sub(w.Began) < 2*timeout
}

// Judge returns the verdict on a wait. While connections are at work, it returns the zero value.
func (t *Table) Judge(now time.Time, w *Wait) Verdict {
	then := now.Add(-t.mesh.ConnectTime)
	if then.Sub(t.mesh.lastInvitation(w)) < answerTime {
		return Verdict{}
	}
	for _, c := range t.conns { // in any order
		if t.awaits(then, w, c) {
			return Verdict{}
		}
	}
	return t.Summarize(now, w)
}

// awaits reports whether a connection may still change the verdict.
func (t *Table) awaits(now time.Time, w *Wait, c *conn) bool {
	isMoving := now.Sub(c.lastActive) < idleTimeout || now.Sub(t.mesh.piecesMoved) < idleTimeout
	switch {
	case c.isReplaced:
		return false
	case c.row == nil: // It is listing its files.
		return c.isBusy && now.Sub(c.lastActive) < connectTimeout
	case w.pinned == nil: // A user may be deciding whether to accept a file.
		return c.isBusy || (c.isWorking() && isMoving) || now.Sub(c.acknowledged) < answerTime
	case c.isWorking() && isMoving && t.lacksResult(w, c.row):
		delete(w.acknowledged, c)
		return true
	}
	// Later files must not prolong the wait, so only the first acknowledgment that completes it counts.
	if _, isKnown := w.acknowledged[c]; !isKnown {
		w.acknowledged[c] = c.acknowledged
	}
	return now.Sub(w.acknowledged[c]) < answerTime
}

// lacksResult reports whether a receiver has yet to say anything about a file that it should get.
func (t *Table) lacksResult(w *Wait, r *row) bool {
	for _, f := range slices.Backward(t.columns) { // The last files are the likeliest.
		if state, via := r.owed(w, f); via != nil && state != Failed {
			return true
		}
	}
	return false
}

// owed returns the connection on which a receiver should have got a file that it lacks, or nil.
func (r *row) owed(w *Wait, f *file) (state Kind, via *conn) {
	v, isWanted := w.wants(f)
	if !isWanted {
		return 0, nil
	}
	state = r.state(f, v.revision)
	if state.HasArrived() || state == Declined {
		return state, nil
	}
	sub, isSubscribed := r.groups[f.name.Group]
	if isSubscribed && f.revision > sub.after {
		if hadLeft := sub.conn.closed != 0 && sub.conn.closed < v.serial; !hadLeft {
			return state, sub.conn
		}
	}
	if state == 0 {
		return 0, nil
	}
	return state, r.attempts[f].conn
}

// Finish ends a pinned wait, and returns those of the promised files that are not published.
// Later waits report neither those, nor the receivers that have left the mesh by now.
func (t *Table) Finish(promised []Name) (lost []Name) {
	for _, name := range promised {
		if t.promised[name] && t.files[name] == nil {
			lost = append(lost, name)
			t.Release(name)
		}
	}
	for _, r := range t.departed {
		if _, isPeer := t.mesh.invited[r.id.Identity]; !isPeer {
			r.reported = cmp.Or(r.reported, t.serial)
		}
	}
	t.forgotten = 0
	order.Sort(lost, Name.compare)
	return lost
}
