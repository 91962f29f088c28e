package zrelog

import (
	"errors"
	"log/slog"
	"maps"
	"reflect"
	"strings"
	"testing"
	"testing/slogtest"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// tapped returns a Reporter without a mesh, and its records as they would arrive.
func tapped(t *testing.T, o Options) (r *Reporter, records *[]Record) {
	t.Helper()
	cfg := mesh(t)
	cfg.BeaconPort = -1
	records = new([]Record)
	var e Encoder
	o.Tap = func(rec *Record) { *records = append(*records, parse(t, e.Append(nil, rec))) }
	return attach(t, start(t, cfg, "node"), o), records
}

// asLine converts a record to a line for slogtest.
func asLine(r *Record) map[string]any {
	m := map[string]any{slog.LevelKey: r.Level.String(), slog.MessageKey: r.Text}
	if r.Time != 0 {
		m[slog.TimeKey] = r.When()
	}
	maps.Copy(m, r.Attrs)
	return m
}

func TestHandlerConformsToSlog(t *testing.T) {
	var records *[]Record
	slogtest.Run(t, func(t *testing.T) slog.Handler {
		var r *Reporter
		r, records = tapped(t, Options{})
		return r.Handler(nil)
	}, func(*testing.T) map[string]any { return asLine(&(*records)[0]) })
}

func TestAllOfSlogtestAtOnce(t *testing.T) {
	r, records := tapped(t, Options{})
	err := slogtest.TestHandler(r.Handler(nil), func() (lines []map[string]any) {
		for i := range *records {
			lines = append(lines, asLine(&(*records)[i]))
		}
		return lines
	})
	if err != nil {
		t.Error(err)
	}
}

type loud struct{}

func (loud) String() string { panic("no name") }

type quiet struct{ A, b int }

func TestLogLineAttributeTypes(t *testing.T) {
	r, records := tapped(t, Options{Level: Debug})
	log := slog.New(r.Handler(&slog.HandlerOptions{Level: slog.LevelDebug, AddSource: true, ReplaceAttr: func(groups []string, a slog.Attr) slog.Attr {
		if a.Key == "secret" {
			return slog.String("secret", strings.Join(groups, "/")+"***")
		}
		return a
	}}))
	at := time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC)
	log.WithGroup("g").With("secret", "word").Debug("text",
		"bool", true, "int", -1, "uint", uint64(1<<63), "small", uint8(7), "float", 1.5, "duration", time.Minute, "time", at,
		"error", errors.New("no"), "nil", nil, "bytes", []byte("raw"), "struct", quiet{1, 2}, "panic", loud{}, "id", zyre.ID{1},
		slog.Group("in", "secret", "word"))
	got := (*records)[0]
	source := got.Attrs[slog.SourceKey].(map[string]any)
	if !strings.HasSuffix(source["file"].(string), "handler_test.go") || !strings.HasSuffix(source["function"].(string), "TestLogLineAttributeTypes") ||
		source["line"].(int64) < 60 {
		t.Errorf("the line is said to be at %v", source)
	}
	want := map[string]any{
		"secret": "g***", "bool": true, "int": int64(-1), "uint": uint64(1 << 63), "small": int64(7), "float": 1.5, "duration": "1m0s",
		"time": "2026-01-02T03:04:05.000000006Z", "error": "no", "nil": nil, "bytes": "raw", "struct": "{A:1 b:2}", "panic": "%!v(PANIC=String method: no name)",
		"id": "01000000000000000000000000000000", "in": map[string]any{"secret": "g/in***"},
	}
	if inner := got.Attrs["g"]; !reflect.DeepEqual(inner, want) {
		t.Errorf("attributes are\n%v, want\n%v", inner, want)
	}
	if got.Level != Debug || got.Event != Text || got.Text != "text" {
		t.Errorf("the record is %+v", got)
	}
}

func TestLevelsOfSlog(t *testing.T) {
	r, records := tapped(t, Options{})
	log := slog.New(r.Handler(nil))
	log.Debug("no")
	log.Info("i")
	log.Warn("w")
	log.Error("e")
	r.SetLevel(Warning)
	log.Info("no")
	log.Warn("w2")
	r.SetLevel(Debug)
	log.Debug("no: the handler's own level")
	r.Switch(false)
	if log.Enabled(t.Context(), slog.LevelError) {
		t.Error("enabled while off")
	}
	log.Error("no")
	var got []string
	for _, rec := range *records {
		got = append(got, rec.Level.String()+" "+rec.Text)
	}
	if want := []string{"INFO i", "WARNING w", "ERROR e", "WARNING w2"}; !reflect.DeepEqual(got, want) {
		t.Errorf("reported %q, want %q", got, want)
	}
}

// Handlers that come from the same one do not share attributes.
func TestHandlersDoNotMix(t *testing.T) {
	r, records := tapped(t, Options{})
	base := slog.New(r.Handler(nil)).With("a", 1).WithGroup("g").With("b", 2)
	one, two := base.With("c", 3), base.With("c", 4)
	one.Info("one")
	two.Info("two")
	base.Info("base")
	for i, want := range []map[string]any{{"b": int64(2), "c": int64(3)}, {"b": int64(2), "c": int64(4)}, {"b": int64(2)}} {
		if got := (*records)[i].Attrs; got["a"] != int64(1) || !reflect.DeepEqual(got["g"], want) {
			t.Errorf("line %d has %v", i, got)
		}
	}
}
