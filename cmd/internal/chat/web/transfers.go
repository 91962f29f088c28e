package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// abandonedAfter is how long a transfer must have been idle before a new one may take its space.
const abandonedAfter = 30 * time.Second

var errNoTransfer = refusal{http.StatusNotFound, "this upload has expired or was canceled: start it again"}

// A fileSpec announces one file of a transfer.
type fileSpec struct {
	Name string `json:"name"` // a relative path with slashes
	Size int64  `json:"size"`
	// Modified is the modification time in Unix milliseconds, or zero if it is unknown.
	Modified int64 `json:"modified,omitempty"`
}

// A transfer is the resumable upload of files that will be sent together.
type transfer struct {
	specs   []fileSpec
	uploads []*talk.Upload

	// Only the request that sends the transfer uses these, and guest.once allows one at a time.
	cleaned int      // how many of the first uploads have had their location removed
	located []string // the names of those in which it may remain

	// The mutex of transfers guards these.
	requests  int // in progress
	idleSince time.Time
	appending map[int]context.CancelFunc // interrupts the latest request for each file
}

// stage reserves the space for all files, or for none.
func stage(seat *talk.Seat, specs []fileSpec) (*transfer, error) {
	t := &transfer{specs: specs, idleSince: time.Now(), appending: map[int]context.CancelFunc{}}
	for _, spec := range specs {
		u, err := seat.Stage(spec.Name, spec.Size)
		if err != nil {
			t.discard()
			if len(t.uploads) > 0 && errors.Is(err, talk.ErrNoSpace) {
				err = fmt.Errorf("only %d of the %d files would fit: %w", len(t.uploads), len(specs), err)
			}
			return nil, err
		}
		u.SetModified(spec.Modified)
		t.uploads = append(t.uploads, u)
	}
	return t, nil
}

func (t *transfer) discard() {
	for _, u := range t.uploads {
		u.Discard()
	}
}

func (t *transfer) isStaged(seat *talk.Seat) bool {
	_, ok := seat.Upload(t.uploads[0].ID())
	return ok
}

// transfers contains the unsent transfers of one seat, by the keys that its pages have chosen. Each has a
// staged file, so talk.MaxBatch limits their number.
type transfers struct {
	mu    sync.Mutex
	byKey map[string]*transfer
}

// start stages a transfer under a key that is not in use. If there is no space, it first discards abandoned
// transfers: a page that was closed cannot cancel its own.
func (ts *transfers) start(seat *talk.Seat, key string, specs []fileSpec) error {
	ts.removeIf(func(_ string, t *transfer) bool { return !t.isStaged(seat) })
	t, err := stage(seat, specs)
	if errors.Is(err, talk.ErrNoSpace) && ts.removeIf(isAbandoned) {
		t, err = stage(seat, specs)
	}
	if err != nil {
		return err
	}
	ts.mu.Lock()
	_, isTaken := ts.byKey[key]
	if !isTaken {
		ts.byKey[key] = t
	}
	ts.mu.Unlock()
	if isTaken { // by a concurrent retry of this request
		t.discard()
	}
	return nil
}

func isAbandoned(_ string, t *transfer) bool {
	return t.requests == 0 && time.Since(t.idleSince) >= abandonedAfter
}

func (ts *transfers) remove(key string) {
	ts.removeIf(func(other string, _ *transfer) bool { return other == key })
}

// removeIf discards the transfers that match, and reports whether there were any.
func (ts *transfers) removeIf(matches func(key string, t *transfer) bool) bool {
	var removed []*transfer
	ts.mu.Lock()
	for key, t := range ts.byKey {
		if matches(key, t) {
			removed = append(removed, t)
			delete(ts.byKey, key)
		}
	}
	ts.mu.Unlock()
	for _, t := range removed {
		t.discard()
	}
	return len(removed) > 0
}

// use calls f with the transfer of a key, which does not count as abandoned meanwhile.
func (ts *transfers) use(seat *talk.Seat, key string, f func(*transfer) error) error {
	ts.mu.Lock()
	t := ts.byKey[key]
	if t == nil || !t.isStaged(seat) {
		ts.mu.Unlock()
		return errNoTransfer
	}
	t.requests++
	ts.mu.Unlock()
	defer func() {
		ts.mu.Lock()
		defer ts.mu.Unlock()
		t.requests--
		t.idleSince = time.Now()
	}()
	return f(t)
}

// takeOver interrupts the previous request for a file, whose connection may have died without notice.
// The next request will call interrupt.
func (ts *transfers) takeOver(t *transfer, index int, interrupt context.CancelFunc) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if previous := t.appending[index]; previous != nil {
		previous()
	}
	t.appending[index] = interrupt
}

// check returns an error unless the transfer has the given files.
func (t *transfer) check(specs []fileSpec) error {
	if !slices.Equal(t.specs, specs) {
		return refusal{http.StatusUnprocessableEntity, "this upload was started with other files: use a new key"}
	}
	return nil
}
