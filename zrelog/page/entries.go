package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
	"github.com/zyremesh/go-zyre/internal/zrelog/neighbors"
	"github.com/zyremesh/go-zyre/internal/zrelog/salvage"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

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
		out.Attrs = withoutColors(e.Attrs)
	}
	if !e.Peer.IsZero() {
		out.Peer = e.Peer.String()
	}
	return out
}

// withoutColors returns a copy of attrs without the color codes in their texts.
func withoutColors(attrs map[string]any) map[string]any {
	plain := maps.Clone(attrs)
	for name, value := range attrs {
		switch value := value.(type) {
		case string:
			plain[name] = usertext.WithoutEscapes(value)
		case map[string]any:
			plain[name] = withoutColors(value)
		}
	}
	return plain
}

// maxEntries is the maximum number of entries in a response.
const maxEntries = 1000

// entries handles a search of the raw records.
func (p *Page) entries(_ context.Context, r *http.Request) (any, error) {
	f, err := filterOf(r)
	if err != nil {
		return nil, err
	}
	s := &salvage.Store{Store: p.opt.Store}
	page, err := scan(r.Context(), s, f)
	if err != nil {
		return nil, err
	}
	if f.Oldest {
		slices.Reverse(page.Entries)
	}
	out := struct {
		Entries []entry `json:"entries"`
		More    bool    `json:"more"`
		Stop    *stop   `json:"stop,omitempty"`
		Damaged *damage `json:"damaged,omitempty"`
		Hint    string  `json:"hint,omitempty"`
	}{
		Entries: make([]entry, 0, len(page.Entries)), More: page.More, Stop: stopOf(page.Stop), Damaged: damageOf(s.Damaged()),
		Hint: logsearch.Hint(f.Text, f.Not, "the Exclude field"),
	}
	for i := range page.Entries {
		out.Entries = append(out.Entries, entryOf(&page.Entries[i]))
	}
	return out, nil
}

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
	before, after := r.FormValue("before"), r.FormValue("after")
	if before != "" && after != "" {
		return bad(errors.New("before and after cannot be used together"))
	}
	f.Oldest = after != ""
	f.After, err = store.ParseCursor(cmp.Or(before, after))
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
		f.Events = neighbors.WithoutStatus
	}
	f.NodeNames = valuesOf(r, "node")
	f.PeerNames = valuesOf(r, "peer")
	if s := r.FormValue("group"); s != "" {
		f.Groups = []string{s}
	}
	f.Text = r.FormValue("text")
	f.Not = valuesOf(r, "not")
	f.Timeout, err = timeoutOf(r)
	return f, cmp.Or(err, f.Check())
}

// valuesOf returns the values of a repeated parameter that are not empty.
func valuesOf(r *http.Request, name string) []string {
	return slices.DeleteFunc(r.URL.Query()[name], func(value string) bool { return value == "" })
}
