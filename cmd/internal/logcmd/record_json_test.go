package logcmd

import (
	"math"
	"reflect"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

func FuzzJSONFormatterAgreesWithEncodingJSON(f *testing.F) {
	for c := range rune(0xa1) {
		f.Add("a"+string(c), int64(c)*1e16+int64(c), float64(c)/8)
	}
	for _, text := range []string{"", "é\u2028\u202e\ufffd😀", "\xff", "a\xc3", `\u0008`} {
		f.Add(text, int64(-1), 0.0)
	}
	for _, x := range []float64{1e-6, 9.9e-7, 1e-9, 9.9e20, 1e21, math.MaxFloat64, 0} {
		f.Add("plain", int64(math.MaxInt64), x)
		f.Add("plain", int64(0), -x)
	}
	f.Fuzz(func(t *testing.T, text string, n int64, x float64) {
		if math.IsNaN(x) || math.IsInf(x, 0) {
			t.Skip("a record has only finite numbers")
		}
		attrs := map[string]any{
			zrelog.AttrMember: text + "m", text: text, "n": n, "x": x, "yes": true, "none": nil, "u": uint64(math.MaxUint64),
			"list": []any{text, x}, "inner": map[string]any{"b": map[string]any{}, "a": map[string]any(nil)},
		}
		var formatter jsonFormatter
		for _, r := range []zrelog.Record{
			{
				Time: n, Received: n / 2, Level: zrelog.Level(n), Event: zrelog.Event(n / 3), Node: zyre.ID{0xab}, Name: text + "n",
				Peer: zyre.ID{0xcd}, Group: text + "g", Text: text, Attrs: attrs, Run: n / 4, Seq: uint64(n), Replayed: true, Cut: true,
			},
			{Text: text, Attrs: map[string]any{}, Cut: true},
			{Replayed: true},
		} {
			check.Equal(t, "line", string(formatter.format(&r)), string(console.JSONLine(jsonRecordOf(&r))))
		}
	})
}

// A field that only jsonRecord has would appear in some lines and not in others.
func TestJSONFormatterKnowsAllFields(t *testing.T) {
	check.Equal(t, "fields", reflect.TypeFor[jsonRecord]().NumField(), 16)
}
