package zrelog

import (
	"context"
	"encoding"
	"fmt"
	"log/slog"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
)

// Handler returns a slog.Handler that sends log lines to the collectors, as records with the event Text.
// If opts is nil, it reports level Info and above. A line must pass both opts.Level and the Reporter's
// level. ReplaceAttr is called for attributes, but not for the time, level or message.
//
// Groups become nested maps in Record.Attrs. If a group has two attributes with the same name, the last
// one wins. Values other than nil, booleans and numbers are converted to strings, even slices and maps.
//
// An error is written to the sockets of the connected collectors before Handle returns, together with the
// lines before it, so it arrives even if os.Exit follows. Collectors that cannot keep up delay the program
// by at most 50 ms per second, and never delay a Handle function or Observer of a node. Other lines are
// sent in the background. Call [Reporter.Close] to wait for those, or for a collector to connect.
func (r *Reporter) Handler(opts *slog.HandlerOptions) slog.Handler {
	h := &handler{reporter: r}
	if opts != nil {
		h.opts = *opts
	}
	if h.opts.Level == nil {
		h.opts.Level = slog.LevelInfo
	}
	return h
}

type handler struct {
	reporter *Reporter
	opts     slog.HandlerOptions
	scopes   []scope // open groups, the outermost first; never changed
}

// scope is what one call of WithAttrs or WithGroup added: attributes for the current group, or a
// new group.
type scope struct {
	attrs []slog.Attr
	group string // empty: none is opened
}

// Enabled implements slog.Handler.
func (h *handler) Enabled(_ context.Context, l slog.Level) bool {
	return l >= h.opts.Level.Level() && uint32(levelOf(l)) <= h.reporter.level.Load() && h.reporter.On()
}

// levelOf converts a slog level.
func levelOf(l slog.Level) Level {
	switch {
	case l >= slog.LevelError:
		return Error
	case l >= slog.LevelWarn:
		return Warning
	case l >= slog.LevelInfo:
		return Info
	}
	return Debug
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	if len(attrs) == 0 {
		return h
	}
	return h.with(scope{attrs: slices.Clone(attrs)})
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	if name == "" {
		return h
	}
	return h.with(scope{group: name})
}

func (h *handler) with(s scope) *handler {
	return &handler{reporter: h.reporter, opts: h.opts, scopes: append(slices.Clip(h.scopes), s)}
}

// Handle implements slog.Handler. It never fails.
func (h *handler) Handle(_ context.Context, line slog.Record) error {
	d := drafts.Get().(*pendingRecord)
	defer d.recycle(h.reporter.opt.Tap != nil)
	rec, root := &d.rec, d.attrs
	rec.Level = levelOf(line.Level)
	rec.Text = line.Message
	if !line.Time.IsZero() {
		rec.Time = line.Time.Add(virtual.Skew(h.reporter.network)).UnixNano()
	}
	at, path := root, []string(nil)
	for _, s := range h.scopes {
		for _, a := range s.attrs {
			h.add(at, path, a)
		}
		if s.group != "" {
			inner := map[string]any{}
			at[s.group] = inner
			at = inner
			path = append(path, s.group)
		}
	}
	line.Attrs(func(a slog.Attr) bool {
		h.add(at, path, a)
		return true
	})
	prune(root, path)
	if h.opts.AddSource && line.PC != 0 {
		frame, _ := runtime.CallersFrames([]uintptr{line.PC}).Next()
		root[slog.SourceKey] = map[string]any{"function": frame.Function, "file": frame.File, "line": int64(frame.Line)}
	}
	if len(root) > 0 {
		rec.Attrs = root
	}
	if isReported := h.reporter.report(rec) > 0; isReported && rec.Level == Error {
		h.reporter.sendNow(rec.Seq)
	}
	return nil
}

// pendingRecord is a record under construction, with the map of its attributes.
type pendingRecord struct {
	rec   Record
	attrs map[string]any
}

var drafts = sync.Pool{New: func() any { return &pendingRecord{attrs: map[string]any{}} }}

// recycle returns d to the pool. If kept is true, its attribute map is still in use.
func (d *pendingRecord) recycle(kept bool) {
	d.rec = Record{}
	if kept {
		d.attrs = map[string]any{}
	} else {
		clear(d.attrs)
	}
	drafts.Put(d)
}

// prune removes groups that are empty.
func prune(attrs map[string]any, path []string) {
	if len(path) == 0 {
		return
	}
	inner, ok := attrs[path[0]].(map[string]any)
	if !ok {
		return // a later attribute has the same name
	}
	prune(inner, path[1:])
	if len(inner) == 0 {
		delete(attrs, path[0])
	}
}

// add adds an attribute to the group at, which is open at path.
func (h *handler) add(at map[string]any, path []string, a slog.Attr) {
	a.Value = a.Value.Resolve()
	if h.opts.ReplaceAttr != nil && a.Value.Kind() != slog.KindGroup {
		a = h.opts.ReplaceAttr(path, a)
		a.Value = a.Value.Resolve()
	}
	if a.Equal(slog.Attr{}) {
		return
	}
	if a.Value.Kind() != slog.KindGroup {
		at[a.Key] = valueOf(a.Value)
		return
	}
	members := a.Value.Group()
	if len(members) == 0 {
		return
	}
	if a.Key == "" {
		for _, m := range members {
			h.add(at, path, m)
		}
		return
	}
	inner := map[string]any{}
	for _, m := range members {
		h.add(inner, append(slices.Clip(path), a.Key), m)
	}
	if len(inner) > 0 {
		at[a.Key] = inner
	}
}

// valueOf converts a value that is not a group to a type of Record.
func valueOf(v slog.Value) any {
	switch v.Kind() {
	case slog.KindBool:
		return v.Bool()
	case slog.KindInt64:
		return v.Int64()
	case slog.KindUint64:
		if u := v.Uint64(); u > math.MaxInt64 {
			return u
		}
		return int64(v.Uint64())
	case slog.KindFloat64:
		return v.Float64()
	case slog.KindTime:
		return v.Time().Format(time.RFC3339Nano)
	case slog.KindAny:
		return textOf(v.Any())
	}
	return v.String() // texts and durations
}

// textOf formats a value of any type as a string, or returns nil for nil. It recovers from panics
// in the value's methods, so that logging cannot crash the program.
func textOf(v any) (text any) {
	defer func() {
		if p := recover(); p != nil {
			text = fmt.Sprintf("!PANIC: %v", p)
		}
	}()
	switch v := v.(type) {
	case nil:
		return nil
	case error:
		return v.Error()
	case encoding.TextMarshaler:
		b, err := v.MarshalText()
		if err != nil {
			return "!ERROR: " + err.Error()
		}
		return string(b)
	case []byte:
		return string(v)
	}
	return fmt.Sprintf("%+v", v)
}
