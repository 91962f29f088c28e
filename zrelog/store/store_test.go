package store_test

import (
	"errors"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func TestWords(t *testing.T) {
	for text, want := range map[string]string{
		"":                            "",
		"...":                         "",
		"Hello, World":                " hello world",
		"a.b-c_d":                     " a b c d",
		"ÉTÉ 2026":                    " ete 2026",
		"e\u0301te\u0301":             " ete",
		"\x1b[31mFA\x1b[1mTAL\x1b[0m": " fatal",
		"İ":                           " i",
		"bad \xff\xfe bytes":          " bad bytes",
		"日本 語":                        " 日本 本 語",
		"ﾃｽﾄ２v日本語で":                   " テス スト ト 2v 日本 本語 語で で",
		strings.Repeat("é", 70) + "a": " " + strings.Repeat("e", 70) + "a",
		strings.Repeat("я", 70) + "a": " " + strings.Repeat("я", 64),
	} {
		if got := string(store.AppendWords(nil, text)); got != want {
			t.Errorf("%q has %q, want %q", text, got, want)
		}
	}
	want := []store.Term{{Word: "conn", Prefix: true}, {Word: "ref"}, {Word: "x"}}
	if got := store.Terms("Conn* ref *x ***"); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// Release 0.4.0 indexed words with their accents, and split them at invisible characters.
func TestIndexHasTheFormsOfEarlierReleases(t *testing.T) {
	for text, want := range map[string]string{
		"disk":           "((disk))",
		"Küche":          "((kuche)|(küche)|(ku\u0308che))",
		"Straße":         "((strasse)|(straße))",
		"soft\u00adware": "((software)|(soft&ware))",
	} {
		if got := store.Expression(store.Terms(text), "&", "|", func(t store.Term) string { return t.Word }); got != want {
			t.Errorf("%q is looked up as %q, want %q", text, got, want)
		}
	}
}

func TestSameWords(t *testing.T) {
	for _, same := range [][2]string{{"José", "Jose\u0301 "}, {"CAM north", "cam  North"}, {"ﾃｽﾄ", "テスト"}, {"ＡＢＣ１", "abc1"}} {
		if !store.SameWords(same[0], same[1]) {
			t.Errorf("%q and %q differ", same[0], same[1])
		}
	}
	for _, other := range [][2]string{{"José", "Jose"}, {"", ""}, {"?", "!"}, {"ab", "a b"}, {"日本", "本日"}} {
		if store.SameWords(other[0], other[1]) {
			t.Errorf("%q matches %q", other[0], other[1])
		}
	}
}

func TestAttrsRoundTrip(t *testing.T) {
	attrs := map[string]any{
		"f": 1e21, "g": 100.0, "h": -0.5, "i": int64(math.MaxInt64), "u": uint64(math.MaxInt64) + 1, "s": "\"\\\u2028<é>\x7f", "n": nil,
		"l": []any{true, map[string]any{"x": int64(1)}}, "e": []any{},
	}
	text := store.AppendAttrs(nil, attrs)
	got, err := store.ParseAttrs(text)
	if err != nil || !reflect.DeepEqual(got, attrs) {
		t.Errorf("%s\n%#v\n%#v, %v", text, got, attrs, err)
	}
	if got, err := store.ParseAttrs(nil); got != nil || err != nil {
		t.Errorf("%v, %v", got, err)
	}
	for _, bad := range []string{"{", "[1]", `"x"`} {
		if _, err := store.ParseAttrs([]byte(bad)); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: %v", bad, err)
		}
	}
}

func TestFiled(t *testing.T) {
	now := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC).UnixNano()
	day := int64(store.MaxSkew)
	for _, c := range []struct{ time, received, want int64 }{
		{now, now + 5, now}, {now, now + day, now}, {now, now + day + 1, now + day + 1}, {now + day + 1, now, now},
		{0, now, now}, {-1, now, now}, {now, 0, now}, {0, 0, 0}, {math.MaxInt64, now, now}, {math.MinInt64, now, now},
	} {
		if got := store.Filed(&zrelog.Record{Time: c.time, Received: c.received}); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
	check.Equal(t, "by time", store.Filed(&zrelog.Record{Time: now, Received: now + 2*day, Filing: zrelog.FileByTime}), now)
	check.Equal(t, "by arrival", store.Filed(&zrelog.Record{Time: now, Received: now + 5, Filing: zrelog.FileByArrival}), now+5)
}

func TestCursorAsText(t *testing.T) {
	for _, c := range []store.Cursor{{}, {At: 1, Seq: 2}, {At: math.MaxInt64, Seq: math.MaxInt64}, {At: -1, Seq: -1}} {
		if got, err := store.ParseCursor(c.String()); got != c || err != nil {
			t.Errorf("%+v became %+v, %v", c, got, err)
		}
	}
	if c, err := store.ParseCursor(""); err != nil || !c.IsZero() {
		t.Errorf("%+v, %v", c, err)
	}
	for _, bad := range []string{"x", "00", strings.Repeat("0", 31), strings.Repeat("g", 32)} {
		if _, err := store.ParseCursor(bad); !errors.Is(err, store.ErrFilter) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestParseAttrsOfDamagedRecords(t *testing.T) {
	nested := func(opening, closing string, depth int) string {
		return `{"a":` + strings.Repeat(opening, depth-1) + "1" + strings.Repeat(closing, depth-1) + "}"
	}
	for text, isCorrupt := range map[string]bool{
		"null": false, "{}": false, nested("[", "]", 10000): false, nested(`{"a":`, "}", 10000): false,
		"nul": true, `{"a":[x]}`: true, `{"a":}`: true, nested("[", "]", 10001): true, nested(`{"a":`, "}", 10001): true,
	} {
		if _, err := store.ParseAttrs([]byte(text)); errors.Is(err, store.ErrCorrupt) != isCorrupt {
			t.Errorf("%.20s (%d bytes): %v", text, len(text), err)
		}
	}
}

func BenchmarkParseAttrs(b *testing.B) {
	text := store.AppendAttrs(nil, map[string]any{"status": int64(200), "path": "/orders", "ms": 1.5, "user": "ann"})
	for b.Loop() {
		if _, err := store.ParseAttrs(text); err != nil {
			b.Fatal(err)
		}
	}
}
