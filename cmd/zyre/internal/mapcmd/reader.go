package mapcmd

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

// A reader reads a map without being a member: it needs neither a correct clock nor the other
// entries, and no peer takes it for a holder of the map.
type reader struct {
	mesh   *service.Mesh
	name   string
	prefix string
	exact  bool // prefix is the whole key
	// onlyFinds makes read return a member that has the endpoint read without its entries.
	onlyFinds bool
	// writes makes read return a member of an older release without entries, too.
	writes bool
	notes  io.Writer

	hasWaited bool // for a member that may keep the map
}

// A snapshot is what a map had at one time.
type snapshot struct {
	entries map[string]record
	from    source // a member that has answered
	merged  bool   // a member lacks the endpoint read, so the entries came from all of them
	// writers have answered in place of a member that may keep the map. They give only their own keys.
	writers []source
	asked   map[zyre.ID]bool // the writers, and the peers among them that only listen
}

func (r *reader) endpoint(name string) string { return naming.MapService + r.name + "." + name }

// first waits for a member, and reads the map.
func (r *reader) first(ctx context.Context) (snapshot, error) {
	if err := lookup.AwaitFirst(ctx, r.mesh.Node(), memberWait, r.hasMember); err != nil {
		return snapshot{}, err
	}
	r.awaitRoster(ctx)
	return r.read(ctx)
}

// read returns the entries as a complete member has them. It never returns a part of them.
func (r *reader) read(ctx context.Context) (snapshot, error) {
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
			fmt.Fprintf(r.notes, "waiting for map %s: %s\n", r.name, console.Escape(err.Error()))
		}
		if err := lifecycle.Pause(ctx, againTime); err != nil {
			return s, err
		}
	}
}

// write has a member perform a request. A write may be repeated, so another member gets it if
// the first one leaves.
func (r reader) write(ctx context.Context, request []byte) error {
	r.onlyFinds = true
	r.writes = true
	if err := r.checkWrite(ctx); err != nil {
		return err
	}
	s, err := r.first(ctx)
	for tries := 1; err == nil; tries++ {
		_, err = r.mesh.Call(ctx, r.endpoint("write"), request, service.To(s.from.ID), service.NoWait(), service.Patience(longPatience))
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
func (r *reader) round(ctx context.Context, patience time.Duration) (snapshot, error) {
	failed := errNoMember
	var old *source
	for _, p := range r.members() {
		if !r.exact && !p.rights.Keeps() {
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
func (r *reader) readFrom(ctx context.Context, p source, patience service.CallOption) (map[string]record, error) {
	entries := map[string]record{}
	request := r.prefix
	options := []service.CallOption{patience}
	if r.onlyFinds {
		request = "" // No key is empty.
	}
	if r.exact || r.onlyFinds {
		options = append(options, service.Line("exact", "1"))
	}
	for rec, err := range r.stream(ctx, p, request, options...) {
		if err != nil {
			return nil, err
		}
		if rec.ready {
			return entries, nil
		}
		entries[rec.key] = rec
	}
	return nil, errNoRead // A script may answer every call with nothing.
}

// stream yields the answer of a member's endpoint read.
func (r *reader) stream(ctx context.Context, p source, request string, options ...service.CallOption) iter.Seq2[record, error] {
	return r.records(ctx, p, "read", []byte(request), options)
}

// records yields the messages of an answer, without the keys that the member may not give.
func (r *reader) records(ctx context.Context, p source, endpoint string, request []byte, options []service.CallOption) iter.Seq2[record, error] {
	options = append(options, service.To(p.ID), service.NoWait())
	return func(yield func(record, error) bool) {
		for piece, err := range r.mesh.Stream(ctx, r.endpoint(endpoint), request, options...) {
			if err != nil {
				yield(record{}, explain(err))
				return
			}
			rec, ok := parseRecord(piece)
			isBelieved := ok && (rec.ready || p.rights.Writes(rec.key))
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
func (r *reader) merge(ctx context.Context, patience time.Duration) (snapshot, error) {
	if err := lifecycle.Pause(ctx, othersWait); err != nil {
		return snapshot{}, err
	}
	lookup.AwaitOthers(ctx, r.mesh.Node(), memberWait)
	s := snapshot{entries: map[string]record{}, merged: true}
	var stuck error
	for _, p := range r.members() {
		_, err := r.mesh.Call(ctx, r.endpoint("$ping"), nil, service.To(p.ID), service.NoWait(), service.Patience(patience))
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
	if r.exact || slices.ContainsFunc(s.writers, source.keeps) {
		s.writers = nil
	}
	if s.from.ID.IsZero() || s.writers != nil && stuck != nil {
		return snapshot{}, cmp.Or(stuck, errNoMember)
	}
	maps.DeleteFunc(s.entries, func(_ string, rec record) bool { return rec.deleted })
	return s, nil
}

func (r *reader) mergeFrom(ctx context.Context, p source, entries map[string]record) error {
	for rec, err := range r.records(ctx, p, "sync", nil, []service.CallOption{service.Patience(wholePatience)}) {
		if errors.Is(err, errNoMember) {
			return fmt.Errorf("member %s takes no more calls", p.ID)
		}
		if err != nil {
			return err
		}
		isWanted := rec.key == r.prefix || !r.exact && strings.HasPrefix(rec.key, r.prefix)
		if isWanted && rec.stamp > entries[rec.key].stamp {
			entries[rec.key] = rec
		}
	}
	return nil
}
