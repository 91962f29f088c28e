package mapclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	memberWait  = 3 * time.Second        // for the first member of the map
	othersWait  = 300 * time.Millisecond // for further members, if each has to be asked
	againTime   = 100 * time.Millisecond // between two rounds of asking
	explainTime = 3 * time.Second        // after which a command says that members are not ready
	maxTries    = 8                      // members that get one write
	// A member gets shortPatience at first, so that a stuck one delays little. If none answers,
	// each gets longPatience, which outlasts the outages that a session survives.
	shortPatience = 2 * time.Second
	longPatience  = 45 * time.Second
	// wholePatience is the time for a value of 1 MiB that does not travel in pieces, at 64 kbit/s.
	wholePatience = 3 * time.Minute
)

var (
	errNoMember = errors.New("no node has this map: start \"zyre map keep\" first")
	errNotReady = errors.New("the members of the map are still getting its content")
	errNoRead   = errors.New("the member has no endpoint read")
)

// A Client reads and writes a map without being a member. It needs neither a correct clock nor the
// other entries, and peers do not mistake it for a replica. Set its exported fields before use.
type Client struct {
	Mesh   *service.Mesh
	Name   string
	Prefix string
	Exact  bool // prefix is the whole key
	// onlyFinds makes read return a member that has the endpoint read without its entries.
	onlyFinds bool
	// writes makes read return a member of an older release without entries, too.
	writes bool
	Notes  io.Writer

	hasWaited bool // for a member that may keep the map
}

// A snapshot is what a map had at one time.
type snapshot struct {
	entries map[string]Record
	from    source // a member that has answered
	merged  bool   // a member lacks the endpoint read, so the entries came from all of them
	// writers have answered in place of a member that may keep the map. They give only their own keys.
	writers []source
	asked   map[zyre.ID]bool // the writers, and the peers among them that only listen
}

func (r *Client) endpoint(name string) string { return naming.MapService + r.Name + "." + name }

// first waits for a member, and reads the map.
func (r *Client) first(ctx context.Context) (snapshot, error) {
	if err := lookup.AwaitFirst(ctx, r.Mesh.Node(), memberWait, r.hasMember); err != nil {
		return snapshot{}, err
	}
	r.awaitRoster(ctx)
	return r.read(ctx)
}

// read returns the entries as a complete member has them. It never returns a part of them.
func (r *Client) read(ctx context.Context) (snapshot, error) {
	began := time.Now()
	patience := shortPatience
	explained := false
	var cut error
	for {
		s, err := r.round(ctx, patience)
		isStalled := errors.Is(err, context.DeadlineExceeded)
		switch {
		case err == nil || ctx.Err() != nil:
			return s, cmp.Or(ctx.Err(), err)
		case errors.Is(err, errNoMember) && cut != nil:
			return s, fmt.Errorf("the last member has left before its answer was complete: %w", cut)
		case errors.Is(err, errNoMember):
			return s, r.whyNobody()
		case errors.Is(err, zyre.ErrClosed):
			return s, err
		case errors.Is(err, errNotReady):
		case isStalled && patience == shortPatience:
			patience = longPatience
		case isStalled || time.Since(began) > longPatience:
			return s, fmt.Errorf("no member of the map answers: %w", err)
		default:
			cut = err
		}
		if !explained && time.Since(began) > explainTime {
			explained = true
			fmt.Fprintf(r.Notes, "waiting for map %s: %s\n", r.Name, console.Escape(err.Error()))
		}
		if err := lifecycle.Pause(ctx, againTime); err != nil {
			return s, err
		}
	}
}

// Write asks a member to perform a SET or DEL request. Writes are idempotent, so another member
// gets the request if the first one leaves.
func (r Client) Write(ctx context.Context, request []byte) error {
	r.onlyFinds = true
	r.writes = true
	if err := r.CheckWrite(ctx); err != nil {
		return err
	}
	s, err := r.first(ctx)
	for tries := 1; err == nil; tries++ {
		_, err = r.Mesh.Call(ctx, r.endpoint("write"), request, service.To(s.from.ID), service.NoWait(), service.Patience(longPatience))
		if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code != 404 {
			return errors.New(console.Escape(failure.Text))
		}
		if err == nil || tries == maxTries || errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		var lost error
		s, lost = r.read(ctx)
		if lost != nil {
			return errors.Join(err, lost)
		}
		err = nil
	}
	return err
}

// round asks one member after the other, until one has answered.
func (r *Client) round(ctx context.Context, patience time.Duration) (snapshot, error) {
	failed := errNoMember
	var old *source
	for _, p := range r.members() {
		if !r.Exact && !p.rights.Keeps() {
			continue
		}
		entries, err := r.readFrom(ctx, p, service.Patience(patience))
		switch {
		case err == nil:
			return snapshot{entries: entries, from: p}, nil
		case errors.Is(err, errNoRead):
			old = &p
		case !errors.Is(failed, errNotReady) && !errors.Is(err, errNoMember):
			failed = err
		}
	}
	switch {
	case old == nil && errors.Is(failed, errNoMember):
		return r.gather(ctx, patience)
	case old == nil:
		return snapshot{}, failed
	case r.writes:
		return snapshot{from: *old}, nil
	}
	return r.merge(ctx, patience)
}

// readFrom returns what one member reads.
func (r *Client) readFrom(ctx context.Context, p source, patience service.CallOption) (map[string]Record, error) {
	entries := map[string]Record{}
	request := r.Prefix
	options := []service.CallOption{patience}
	if r.onlyFinds {
		request = "" // No key is empty.
	}
	if r.Exact || r.onlyFinds {
		options = append(options, service.Line("exact", "1"))
	}
	for rec, err := range r.stream(ctx, p, request, options...) {
		if err != nil {
			return nil, err
		}
		if rec.Ready {
			return entries, nil
		}
		entries[rec.Key] = rec
	}
	return nil, errNoRead // A script may answer every call with nothing.
}

// stream yields the answer of a member's endpoint read.
func (r *Client) stream(ctx context.Context, p source, request string, options ...service.CallOption) iter.Seq2[Record, error] {
	return r.records(ctx, p, "read", []byte(request), options)
}

// records yields the messages of an answer, without the keys that the member may not give.
func (r *Client) records(ctx context.Context, p source, endpoint string, request []byte, options []service.CallOption) iter.Seq2[Record, error] {
	options = append(options, service.To(p.ID), service.NoWait())
	return func(yield func(Record, error) bool) {
		for piece, err := range r.Mesh.Stream(ctx, r.endpoint(endpoint), request, options...) {
			if err != nil {
				yield(Record{}, explain(err))
				return
			}
			rec, ok := parseRecord(piece)
			isBelieved := ok && (rec.Ready || p.rights.Writes(rec.Key))
			if isBelieved && !yield(rec, nil) {
				return
			}
		}
	}
}

func explain(err error) error {
	failure, isFailure := errors.AsType[*service.Failure](err)
	switch {
	case isFailure && failure.Code == 404:
		return errNoRead
	case isFailure && failure.Code == 503:
		return errNotReady
	case errors.Is(err, service.ErrBusy) || errors.Is(err, service.ErrNoInstance):
		return errNoMember // The peer is leaving, or only listens to the group.
	}
	return err
}

// merge reads members of an older release. They do not say whether they are complete, and each
// tells only its own bound entries, so all of them are asked.
func (r *Client) merge(ctx context.Context, patience time.Duration) (snapshot, error) {
	if err := lifecycle.Pause(ctx, othersWait); err != nil {
		return snapshot{}, err
	}
	lookup.AwaitOthers(ctx, r.Mesh.Node(), memberWait)
	s := snapshot{entries: map[string]Record{}, merged: true}
	var stuck error
	for _, p := range r.members() {
		_, err := r.Mesh.Call(ctx, r.endpoint("$ping"), nil, service.To(p.ID), service.NoWait(), service.Patience(patience))
		if errors.Is(err, context.DeadlineExceeded) {
			stuck = err
		}
		if err != nil {
			continue // The peer is stuck, or only listens to the group.
		}
		if err := r.mergeFrom(ctx, p, s.entries); err != nil {
			return snapshot{}, err
		}
		s.from = p
		s.writers = append(s.writers, p)
	}
	if r.Exact || slices.ContainsFunc(s.writers, source.keeps) {
		s.writers = nil
	}
	if s.from.ID.IsZero() || s.writers != nil && stuck != nil {
		return snapshot{}, cmp.Or(stuck, errNoMember)
	}
	maps.DeleteFunc(s.entries, func(_ string, rec Record) bool { return rec.Deleted })
	return s, nil
}

func (r *Client) mergeFrom(ctx context.Context, p source, entries map[string]Record) error {
	for rec, err := range r.records(ctx, p, "sync", nil, []service.CallOption{service.Patience(wholePatience)}) {
		if errors.Is(err, errNoMember) {
			return fmt.Errorf("member %s takes no more calls", p.ID)
		}
		if err != nil {
			return err
		}
		isWanted := rec.Key == r.Prefix || !r.Exact && strings.HasPrefix(rec.Key, r.Prefix)
		if isWanted && rec.Stamp > entries[rec.Key].Stamp {
			entries[rec.Key] = rec
		}
	}
	return nil
}

// Get returns the entry whose key is Prefix, or an error if there is none.
func (r *Client) Get(ctx context.Context) (Record, error) {
	s, err := r.first(ctx)
	rec, ok := s.entries[r.Prefix]
	if err == nil && !ok {
		err = fmt.Errorf("the map has no key %q", r.Prefix)
	}
	return rec, err
}

// List returns the entries with the prefix, by key. It may return some together with an error.
func (r *Client) List(ctx context.Context) (map[string]Record, error) {
	s, err := r.first(ctx)
	if s.writers != nil {
		r.noteWriters()
	}
	return s.entries, err
}
