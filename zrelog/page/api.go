package page

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// The JSON API under /api/v1/. Times are in Unix milliseconds.
//
//	about                 summary of the stored log
//	mesh?at=              the nodes and their states at that time (default: now)
//	happenings?from=&to=&only=&text=
//	                      merged events, newest first; only is "problems" or "log"
//	health?from=&to=      the overall state of the mesh over time
//	views?at=             the connectivity matrix
//	shared                current services and shared maps
//	figures?from=&to=     latency, message rate and losses over time
//	entries?since=&until=&before=&limit=&text=&level=&event=&status=&node=&peer=&group=
//	                      raw records, newest first; before is a pagination cursor;
//	                      without event, STATUS records are omitted unless status=1
//	series?from=&to=&steps=
//	                      record counts and latency over time
//	live?entries=0        server-sent events: mesh, and entries unless entries=0

// queryTimeout limits the duration of one query to the store.
const queryTimeout = 20 * time.Second

// badRequest marks an error that is caused by the request.
type badRequest struct{ error }

// answer runs ask and writes the result as JSON, or the error as a line of text.
func (p *Page) answer(w http.ResponseWriter, r *http.Request, ask func(context.Context, *http.Request) (any, error)) {
	ctx, cancel := context.WithTimeout(r.Context(), queryTimeout)
	defer cancel()
	v, err := ask(ctx, r)
	var bad badRequest
	switch {
	case err == nil:
		w.Header().Set("Content-Type", "application/json")
		b, err := json.Marshal(v)
		if err == nil {
			_, err = w.Write(append(usertext.JSON(b), '\n')) // It may be printed in a terminal.
		}
		if err != nil {
			p.opt.Log.Debug("page: cannot send response", "path", r.URL.Path, "error", err)
		}
	case r.Context().Err() != nil: // the client has disconnected
	case errors.As(err, &bad), errors.Is(err, store.ErrFilter):
		http.Error(w, err.Error(), http.StatusBadRequest)
	case errors.Is(err, context.DeadlineExceeded):
		http.Error(w, fmt.Sprintf("the query timed out after %v: narrow the time range or filters", queryTimeout), http.StatusGatewayTimeout)
	default:
		p.opt.Log.Warn("page: store query failed", "path", r.URL.Path, "error", err)
		http.Error(w, "store query failed: "+err.Error(), http.StatusInternalServerError)
	}
}

// timeOf parses a time in the query. It returns the zero time if there is none.
func timeOf(r *http.Request, name string) (time.Time, error) {
	s := r.FormValue(name)
	if s == "" {
		return time.Time{}, nil
	}
	ms, err := strconv.ParseInt(s, 10, 64)
	if err != nil || ms < 0 || ms > 1<<43 {
		return time.Time{}, badRequest{fmt.Errorf("%s=%.40q: expected Unix milliseconds", name, s)}
	}
	return time.UnixMilli(ms), nil
}

// milli returns the time that an entry is filed under.
func milli(e *store.Entry) int64 { return store.Filed(&e.Record) / int64(time.Millisecond) }

func (p *Page) about(ctx context.Context, _ *http.Request) (any, error) {
	s, err := p.opt.Store.Stats(ctx)
	if err != nil {
		return nil, err
	}
	a := struct {
		Collector string `json:"collector"`
		Version   string `json:"version"`
		First     int64  `json:"first"`
		Last      int64  `json:"last"`
		Entries   int64  `json:"entries"`
		Bytes     int64  `json:"bytes"`
		Dropped   int64  `json:"dropped"`
	}{Collector: p.opt.Name, Version: p.opt.Version, Entries: s.Records, Bytes: s.Bytes}
	if s.Records > 0 {
		a.First = s.Oldest.UnixMilli()
		a.Last = s.Newest.UnixMilli()
	}
	if p.opt.Dropped != nil {
		a.Dropped = p.opt.Dropped()
	}
	return a, nil
}

func (p *Page) mesh(ctx context.Context, r *http.Request) (any, error) {
	at, err := timeOf(r, "at")
	if err != nil {
		return nil, err
	}
	return p.history.view(ctx, at)
}

// entry is a record on the page.
type entry struct {
	Key      string         `json:"key"`
	Time     int64          `json:"time"`
	Node     string         `json:"node"`
	Name     string         `json:"name"`
	Peer     string         `json:"peer,omitempty"`
	Level    zrelog.Level   `json:"level"`
	Event    zrelog.Event   `json:"event"`
	Group    string         `json:"group,omitempty"`
	Text     string         `json:"text,omitempty"`
	Attrs    map[string]any `json:"attrs,omitempty"`
	Replayed bool           `json:"replayed,omitempty"`
	Cut      bool           `json:"cut,omitempty"`
}

func entryOf(e *store.Entry) entry {
	out := entry{
		Key: e.Place.String(), Time: milli(e), Node: e.Node.String(), Name: e.Name, Level: e.Level, Event: e.Event,
		Group: e.Group, Text: e.Text, Attrs: e.Attrs, Replayed: e.Replayed, Cut: e.Cut,
	}
	if e.Event == zrelog.Text {
		out.Text = usertext.WithoutEscapes(e.Text)
		out.Attrs = withPlainReason(e.Attrs)
	}
	if !e.Peer.IsZero() {
		out.Peer = e.Peer.String()
	}
	return out
}

// withPlainReason removes the color codes from the only attribute that the page shows.
func withPlainReason(attrs map[string]any) map[string]any {
	if reason, ok := attrs[zrelog.AttrReason].(string); ok {
		attrs = maps.Clone(attrs)
		attrs[zrelog.AttrReason] = usertext.WithoutEscapes(reason)
	}
	return attrs
}

// maxEntries is the maximum number of entries in a response.
const maxEntries = 1000

// entries handles a search of the raw records.
func (p *Page) entries(ctx context.Context, r *http.Request) (any, error) {
	f, err := filterOf(r)
	if err != nil {
		return nil, err
	}
	page, err := p.opt.Store.Query(ctx, f)
	if err != nil {
		return nil, err
	}
	out := struct {
		Entries []entry `json:"entries"`
		More    bool    `json:"more"`
	}{make([]entry, 0, len(page.Entries)), page.More}
	for i := range page.Entries {
		out.Entries = append(out.Entries, entryOf(&page.Entries[i]))
	}
	return out, nil
}

// nonStatusEvents lists all events except Status, which makes up most of an idle mesh's log.
var nonStatusEvents = func() (all []zrelog.Event) {
	for e := zrelog.Text; e < zrelog.Status; e++ {
		all = append(all, e)
	}
	return append(all, zrelog.Heard)
}()

func filterOf(r *http.Request) (f store.Filter, err error) {
	bad := func(err error) (store.Filter, error) { return store.Filter{}, badRequest{err} }
	f.Since, err = timeOf(r, "since")
	if err != nil {
		return f, err
	}
	f.Until, err = timeOf(r, "until")
	if err != nil {
		return f, err
	}
	if !f.Until.IsZero() {
		f.Until = f.Until.Add(time.Millisecond) // include the entries of that millisecond
	}
	f.After, err = store.ParseCursor(r.FormValue("before"))
	if err != nil {
		return bad(err)
	}
	if s := r.FormValue("limit"); s != "" {
		f.Limit, err = strconv.Atoi(s)
		if err != nil || f.Limit < 1 || f.Limit > maxEntries {
			return bad(fmt.Errorf("limit=%.40q: expected 1 to %d", s, maxEntries))
		}
	}
	if s := r.FormValue("level"); s != "" {
		f.Level, err = zrelog.ParseLevel(s)
		if err != nil {
			return bad(err)
		}
	}
	if s := r.FormValue("event"); s != "" {
		for name := range strings.SplitSeq(s, ",") {
			ev, err := zrelog.ParseEvent(name)
			if err != nil {
				return bad(err)
			}
			f.Events = append(f.Events, ev)
		}
	} else if r.FormValue("status") == "" {
		f.Events = nonStatusEvents
	}
	for name, ids := range map[string]*[]zre.ID{"node": &f.Nodes, "peer": &f.Peers} {
		if s := r.FormValue(name); s != "" {
			id, err := zre.ParseID(s)
			if err != nil {
				return bad(fmt.Errorf("%s: %w", name, err))
			}
			*ids = []zre.ID{id}
		}
	}
	if s := r.FormValue("group"); s != "" {
		f.Groups = []string{s}
	}
	f.Text = r.FormValue("text")
	return f, nil
}
