package rollout

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

const (
	// MaxSnapshotFiles is the number of files in a Snapshot.
	MaxSnapshotFiles = 64
	// MaxSnapshot is the size limit of a Snapshot as JSON, in bytes.
	MaxSnapshot = 16 << 10
	// maxSnapshotReason is the length at which a Snapshot truncates the reason of a failure, in bytes.
	maxSnapshotReason = 300
	// saveRetry is how often a receiver that a recorder watches tries again to write to its disk.
	saveRetry = time.Minute
)

// Snapshot is the part of an inventory that a recorder stores.
type Snapshot struct {
	Inbox   string `json:"inbox"` // a hash of its path, which distinguishes the receivers of one member
	Command bool   `json:"command,omitempty"`
	// From lists the only members and roles whose files the receiver accepts. If empty, it accepts all.
	From []string `json:"from,omitempty"`
	Inventory
	Omitted  int `json:"omitted,omitempty"` // number of files that exceed the limits
	Position     // zero in a record that an early release has stored
}

// Fit omits files until s is within its limits, and returns it as JSON. It keeps the failures, and then
// the latest changes. Declined files get what is left, so that their senders cannot displace others. The
// result is too large only if s has no files left.
func (s *Snapshot) Fit() []byte {
	order.SortStable(s.Files, func(a, b engine.Item) int {
		return cmp.Or(
			order.FalseFirst(a.IsDeclined, b.IsDeclined), order.FalseFirst(b.HasFailed(), a.HasFailed()),
			cmp.Compare(b.Time, a.Time), compareItems(a, b),
		)
	})
	s.Running = engine.CleanLabel(s.Running)
	all := s.Files
	s.Files = nil
	s.Omitted += len(all)
	room := MaxSnapshot - len(Encode(s))
	for _, item := range all[:min(len(all), MaxSnapshotFiles)] {
		item.Reason = usertext.Truncate(item.Reason, maxSnapshotReason)
		if size := len(Encode(withoutOrder(item))) + len(","); size <= room {
			room -= size
			s.Files = append(s.Files, item)
			s.Omitted--
		}
	}
	for i, item := range s.Files { // The order of publications is less important than another file.
		if room -= len(Encode(item)) - len(Encode(withoutOrder(item))); room < 0 {
			s.Files[i] = withoutOrder(item)
		}
	}
	order.Sort(s.Files, compareItems)
	return Encode(s)
}

// withoutOrder returns an item without the fields that a full Snapshot omits.
func withoutOrder(item engine.Item) engine.Item {
	item.Seen = ""
	item.Role = ""
	item.Stamp = ""
	item.Next = ""
	return item
}

// IsTooOld reports whether s lacks publications although Fit had room for them. An early release has then
// stored it, and the device has not reported since.
func (s Snapshot) IsTooOld() bool {
	return engine.LacksStamps(s.Files) && s.Hidden == 0 && len(Encode(s)) < MaxSnapshot/2
}

// Encode returns v as JSON.
func Encode(v any) []byte {
	text, _ := json.Marshal(v) // it has only strings, integers and booleans
	return text
}

// Accepts reports whether From includes the owner of key.
func (s *Snapshot) Accepts(policy *access.Policy, key curve.Key) bool {
	return len(s.From) == 0 || slices.ContainsFunc(s.From, func(word string) bool { return policy.HasName(key, word) || policy.HasRole(key, word) })
}

// ShownTo returns s without the files that the owner of key may not publish there, or may not learn of.
func (s Snapshot) ShownTo(policy *access.Policy, key curve.Key) Snapshot {
	isAccepted := s.Accepts(policy, key)
	all := s.Files
	s.Files = nil
	s.From = nil
	if !isAccepted || !policy.AllowsBelow(key, access.Publish, "") {
		s.Running = ""
		s.Fallback = engine.UpToDate
	}
	for _, item := range all {
		switch {
		case item.IsPrivate && !seesPrivate(policy, key, item.Name):
			s.countPrivate(&item)
		case isAccepted && policy.Allows(key, access.Publish, item.Name):
			s.Files = append(s.Files, item)
		default:
			s.Hidden++
		}
	}
	return s
}

// serveSnapshot returns a Snapshot as soon as its engine.Tag differs from known.
func (r *Receiver) serveSnapshot(ctx context.Context, call *service.Request, known string) ([]byte, error) {
	return r.recorders.serveChange(ctx, call, known, r.closing.Done(), func() (_ []byte, changed <-chan struct{}, retry <-chan time.Time) {
		r.apply(func() { changed = r.changed.Next() })
		s := r.snapshot(call)
		if s.IsUnsaved {
			retry = time.After(saveRetry)
		}
		return s.Fit(), changed, retry
	})
}

// snapshot lists the inbox for a recorder. Without rules, any member can be one, so it gets no more
// than other callers.
func (r *Receiver) snapshot(call *service.Request) *Snapshot {
	r.reports.mu.Lock()
	defer r.reports.mu.Unlock()
	if r.reports.last.Run == "" {
		r.reports.last.Run = rand.Text()[:runLength]
		r.apply(func() { r.reports.last.After = r.engine.BeginRun(r.reports.last.Run) })
	}
	dir, _ := filepath.Abs(r.inbox.Dir()) // at worst, two inboxes replace each other in the record
	s := &Snapshot{Inbox: engine.Tag(dir), Command: r.command != nil, From: r.from}
	listing := r.list()
	recorder := viewer{key: call.CallerKey, isShown: func(engine.File) bool { return true }}
	s.Inventory = r.inventoryFor(listing, recorder)
	s.Running, s.Fallback = r.running()
	s.IsUnsaved = r.persist() != nil
	whole := *s // The number must not depend on the recorder.
	whole.Inventory = Inventory{
		Files: slices.Clone(listing.Items), Arriving: len(listing.Arriving), HasUnlisted: listing.HasUnlisted,
		Running: s.Running, Fallback: s.Fallback, IsUnsaved: s.IsUnsaved,
	}
	for i := range whole.Files { // A file that becomes public is a change too.
		whole.Files[i].IsPrivate = whole.Files[i].Privacy != engine.Public
	}
	if content := engine.Tag(string(whole.Fit())); content != r.reports.content {
		r.reports.content = content
		r.reports.last.Number++
	}
	s.Position = r.reports.last
	if !hooks.Guard(r.node).Policy().HasRules() {
		recorder.isShown = func(f engine.File) bool { return r.inbox.Shows(call.Caller, call.CallerKey, f) }
		shown := r.inventoryFor(listing, recorder)
		s.Files = shown.Files
		s.Hidden = shown.Hidden
		s.Running, s.Fallback = r.runningFor(call)
	}
	return s
}
