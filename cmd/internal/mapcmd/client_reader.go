package mapcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	memberWait    = 3 * time.Second        // timeout for the first member to connect
	othersWait    = 300 * time.Millisecond // wait for a better member, if the first one is a leaf
	retryInterval = 100 * time.Millisecond // pause between two rounds of queries
	explainTime   = 3 * time.Second        // delay before reporting that members are not ready
	maxTries      = 8                      // members to try for one write
	// The first round uses shortTimeout, so that a stuck member causes little delay. If no member
	// responds, later rounds use longTimeout, which exceeds the outages that a session survives.
	shortTimeout = 2 * time.Second
	longTimeout  = 45 * time.Second
)

var (
	errNoMember = errors.New("no node has this map: start \"zyre map keep\" first")
	errNotReady = errors.New("the members of the map are still synchronizing")
	errNoRead   = errors.New("a member of the map does not support read requests")
)

// A Client reads and writes a map without being a member. It does not need the other entries,
// and peers do not mistake it for a replica. Set its exported fields before use.
type Client struct {
	Mesh   *service.Mesh
	Name   string
	Prefix string
	Exact  bool // Prefix is the whole key
	Notes  io.Writer

	findOnly  bool   // read only finds a member that offers the read endpoint, without fetching entries
	writes    string // the key that Write is changing; read then reserves a stamp for it
	reserved  []byte // the header lines that fix the place of that write in the order
	hasWaited bool   // the wait for a member with the keep permission is over
	follows   bool   // read waits for another member if one lacks the read endpoint
}

// A snapshot is the content of a map at one time.
type snapshot struct {
	entries map[string]Record
	from    source // a member that responded
	// writers are the members that responded because none had the keep permission. Each provides only
	// the keys that it may write.
	writers []source
	asked   map[zyre.ID]bool // the writers, and the peers among them that only listen
}

func (r *Client) endpoint(name string) string { return naming.MapService + r.Name + "." + name }

// first waits for a member, and reads the map.
func (r *Client) first(ctx context.Context) (snapshot, error) {
	if err := r.awaitSource(ctx); err != nil {
		return snapshot{}, err
	}
	lookup.AwaitRoster(ctx, r.guard())
	return r.read(ctx)
}

// read returns the entries of a fully synchronized member. It never returns a partial result.
func (r *Client) read(ctx context.Context) (snapshot, error) {
	began := time.Now()
	timeout := shortTimeout
	explained := false
	var cut error
	for {
		s, err := r.round(ctx, timeout)
		isStalled := errors.Is(err, context.DeadlineExceeded)
		switch {
		case err == nil || ctx.Err() != nil:
			return s, cmp.Or(ctx.Err(), err)
		case errors.Is(err, errNoMember) && cut != nil:
			return s, fmt.Errorf("the last member left before its response was complete: %w", cut)
		case errors.Is(err, errNoMember):
			return s, r.noSourceError()
		case errors.Is(err, zyre.ErrClosed), errors.Is(err, errNoRead) && !r.follows:
			return s, err
		case errors.Is(err, errNotReady):
		case isStalled && timeout == shortTimeout:
			timeout = longTimeout
		case isStalled || time.Since(began) > longTimeout:
			return s, fmt.Errorf("no member of the map is responding: %w", err)
		default:
			cut = err
		}
		if !explained && time.Since(began) > explainTime {
			explained = true
			fmt.Fprintf(r.Notes, "waiting for map %s: %s\n", r.Name, console.Escape(err.Error()))
		}
		if err := clock.Sleep(ctx, retryInterval); err != nil {
			return s, err
		}
	}
}

// Write asks a member to perform a SET or DEL request. Another member gets the request if the first one
// leaves. All attempts carry the stamp that the first member has reserved, so that one that is executed late
// does not replace a newer value.
func (r Client) Write(ctx context.Context, request []byte) error { return r.write(ctx, request) }

// write is Write for a Client that serves only this one write, because it keeps the reserved stamp.
func (r *Client) write(ctx context.Context, request []byte) error {
	parsed, err := wire.Parse(engine.Magic, request)
	if err != nil {
		return err
	}
	r.findOnly = true
	r.writes = parsed.Word(0)
	if err := engine.CheckKey(r.writes); err != nil {
		return err
	}
	second := bytes.IndexByte(request, '\n') + 1
	if err := r.CheckWrite(ctx); err != nil {
		return err
	}
	s, err := r.first(ctx)
	for tries := 1; err == nil; tries++ {
		attempt := slices.Concat(request[:second], r.reserved, request[second:])
		_, err = r.Mesh.Call(ctx, r.endpoint("write"), attempt, service.To(s.from.ID), service.NoWait(), service.Patience(longTimeout))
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

// round queries the members in turn until one responds.
func (r *Client) round(ctx context.Context, timeout time.Duration) (snapshot, error) {
	failed := errNoMember
	for _, p := range r.members() {
		if !r.Exact && !p.rights.Keeps() {
			continue
		}
		entries, err := r.readFrom(ctx, p, service.Patience(timeout))
		switch {
		case err == nil:
			return snapshot{entries: entries, from: p}, nil
		case errors.Is(err, errNoRead):
			if errors.Is(failed, errNoMember) { // Any other failure is worth a retry.
				failed = err
			}
		case !errors.Is(failed, errNotReady) && !errors.Is(err, errNoMember):
			failed = err
		}
	}
	if errors.Is(failed, errNoMember) {
		return r.gather(ctx, timeout)
	}
	return snapshot{}, failed
}

// readFrom fetches the entries from one member.
func (r *Client) readFrom(ctx context.Context, p source, timeout service.CallOption) (map[string]Record, error) {
	entries := map[string]Record{}
	request := r.Prefix
	options := []service.CallOption{timeout}
	if r.findOnly {
		request = "" // The empty key matches no entry.
	}
	if r.writes != "" {
		clock := virtual.Now(r.Mesh.Node().Network()).UnixMilli()
		options = append(options, service.Line("write", r.writes), service.Line("clock", strconv.FormatInt(clock, 10)))
	}
	if r.Exact || r.findOnly {
		options = append(options, service.Line("exact", "1"))
	}
	for rec, err := range r.stream(ctx, p, request, options...) {
		if err != nil {
			return nil, err
		}
		if rec.Ready {
			if r.reserved == nil {
				r.reserved = rec.reserved
			}
			return entries, nil
		}
		entries[rec.Key] = rec
	}
	return nil, errNoRead // A script may respond to every call with an empty body.
}

// stream yields the response of a member's read endpoint, skipping keys that the member is not allowed to provide.
func (r *Client) stream(ctx context.Context, p source, request string, options ...service.CallOption) iter.Seq2[Record, error] {
	options = append(options, service.To(p.ID), service.NoWait())
	return func(yield func(Record, error) bool) {
		for piece, err := range r.Mesh.Stream(ctx, r.endpoint("read"), []byte(request), options...) {
			if err != nil {
				yield(Record{}, explain(err))
				return
			}
			rec, ok := parseRecord(piece)
			if !ok {
				continue
			}
			isTrusted := rec.Ready || p.rights.Writes(rec.Key)
			if isTrusted && !yield(rec, nil) {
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

// Get returns the entry whose key is Prefix, or an error if there is none.
func (r *Client) Get(ctx context.Context) (Record, error) {
	s, err := r.first(ctx)
	rec, ok := s.entries[r.Prefix]
	if err == nil && !ok {
		err = fmt.Errorf("the map has no key %q", r.Prefix)
	}
	return rec, err
}

// List returns the entries whose keys begin with Prefix, indexed by key. It may return entries along
// with an error.
func (r *Client) List(ctx context.Context) (map[string]Record, error) {
	s, err := r.first(ctx)
	if s.writers != nil {
		r.noteWriters()
	}
	return s.entries, err
}
