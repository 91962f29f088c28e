package zrelog

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestALongTextIsTruncatedBetweenCharacters(t *testing.T) {
	for _, c := range []struct {
		in    string
		limit int
		want  string
		cut   bool
	}{
		{"abc", 3, "abc", false},
		{"abcd", 3, "abc", true},
		{"aää", 4, "aä", true},
		{"€€", 5, "€", true},
		{"a\xffb", 9, "a\uFFFDb", false},
		{"\xff\xff", 4, "\uFFFD", false}, // one replacement for consecutive invalid bytes
		{"a\xff", 3, "a", true},          // the replacement is longer than the room left
		{"a\x00", 9, "a\uFFFD", false},
		{"\x80\x80\x80\x80\x80\x80", 5, "\uFFFD", true},
		{"ä", 0, "", true},
	} {
		if got, cut := trim(c.in, c.limit); got != c.want || cut != c.cut {
			t.Errorf("%q at %d is %q, %v; want %q, %v", c.in, c.limit, got, cut, c.want, c.cut)
		}
	}
}

func TestTenMegabytesOfTextAreTruncated(t *testing.T) {
	huge := strings.Repeat("0123456789", 1<<20)
	for name, r := range map[string]Record{
		"text":  {Text: huge},
		"name":  {Name: huge, Text: huge},
		"value": {Attrs: map[string]any{"k": huge}},
		"key":   {Attrs: map[string]any{huge: "v"}},
		"many":  {Text: huge, Attrs: map[string]any{"a": huge, "b": []any{huge, huge}, "c": map[string]any{"d": huge}}},
		"error": {Attrs: map[string]any{"e": errors.New(huge)}},
	} {
		var e Encoder
		var b []byte
		if n := testing.AllocsPerRun(3, func() { b = e.Append(b[:0], &r) }); n > 60 {
			t.Errorf("%s: %v allocations", name, n)
		}
		if len(b) > MaxFrame {
			t.Errorf("%s: %d bytes travel, want at most %d", name, len(b), MaxFrame)
		}
		if got := parse(t, b); !got.Cut {
			t.Errorf("%s: the record is not marked as cut", name)
		}
	}
}

func TestAttributesOverALimitAreLeftOut(t *testing.T) {
	deep := any("bottom")
	for range 2 * MaxDepth {
		deep = map[string]any{"d": deep}
	}
	many := map[string]any{}
	for i := range 2 * MaxValues {
		many[fmt.Sprintf("%04d", i)] = int64(i)
	}
	list := make([]any, 2*MaxValues)
	var e Encoder
	for name, attrs := range map[string]map[string]any{"deep": {"d": deep}, "many": many, "list": {"l": list}} {
		got := parse(t, e.Append(nil, &Record{Attrs: attrs}))
		if !got.Cut || len(got.Attrs) == 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
	got := parse(t, e.Append(nil, &Record{Attrs: many}))
	if keys := slices.Sorted(maps.Keys(got.Attrs)); len(keys) != MaxValues || keys[len(keys)-1] != "0255" {
		t.Errorf("kept %d attributes, the last is %s; want the first %d", len(keys), keys[len(keys)-1], MaxValues)
	}
}

func TestValuesOfOtherTypesBecomeText(t *testing.T) {
	r := Record{Attrs: map[string]any{
		"int": 5, "uint": uint64(6), "nan": math.NaN(), "inf": math.Inf(-1), "duration": time.Second, "bad": "a\xff\x00", "k\xff": true,
		"bytes": []byte("raw"),
	}}
	want := map[string]any{
		"int": int64(5), "uint": int64(6), "nan": "NaN", "inf": "-Inf", "duration": "1s", "bad": "a\uFFFD\uFFFD", "k\uFFFD": true,
		"bytes": "[114 97 119]",
	}
	var e Encoder
	if got := parse(t, e.Append(nil, &r)); !maps.Equal(got.Attrs, want) || got.Cut {
		t.Errorf("%v\nwant %v", got.Attrs, want)
	}
	if _, ok := r.Attrs["int"].(int); !ok {
		t.Error("the record itself was changed")
	}
}
