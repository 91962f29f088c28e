package zrelog

import (
	"errors"
	"reflect"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A value of one byte can become an entry of a map, which needs more memory, so their
// number is limited.
func allocationBound(n int) uint64 { return 8*uint64(n) + 64<<10 }

func FuzzParse(f *testing.F) {
	var e Encoder
	for _, r := range []Record{vectorRecord, {}, {Attrs: map[string]any{"a": []any{nil, true, -1.5, map[string]any{"b": uint64(1 << 63)}}}}} {
		f.Add(e.Append(nil, &r))
	}
	for _, s := range []string{
		enterVector, leaveVector, "aaa201", "aaa20203030000000000000000" + "01" + "df00ffffff",
		"aaa202030300000000000000000183a56576656e7403a56c6576656c03a56174747273dc00ff9191919191919191919191",
		"aaa202030300000000000000000183a56576656e7403a56c6576656c03a56174747273ddffffffff",
		"aaa202030300000000000000000183a56576656e7403a56c6576656c03a474657874dbffffffff",
	} {
		f.Add(unhex(f, s))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		var d Decoder
		var r Record
		var err error
		bound := allocationBound(len(frame))
		if n := hosttest.Allocated(bound, func() { d = Decoder{}; err = d.Parse(frame, &r) }); n > bound {
			t.Fatalf("%d bytes cost %d bytes of memory, want at most %d", len(frame), n, bound)
		}
		if err != nil {
			if errors.Is(err, ErrForeign) == errors.Is(err, ErrMalformed) || !reflect.DeepEqual(r, Record{}) {
				t.Fatalf("%v, %+v", err, r)
			}
			return
		}
		again := e.Append(nil, &r)
		if len(again) > MaxFrame {
			t.Fatalf("%d bytes became %d", len(frame), len(again))
		}
		var r2 Record
		if err := d.Parse(again, &r2); err != nil || !reflect.DeepEqual(r, r2) {
			t.Fatalf("%+v\nbecame %+v, %v", r, r2, err)
		}
	})
}

// FuzzAppend checks that texts of any kind and size make a valid message.
func FuzzAppend(f *testing.F) {
	f.Add("name", "text", "key", "value", 3)
	f.Add("a\xff", "\x00", "", "\xe2\x82", 300)
	f.Fuzz(func(t *testing.T, name, text, key, value string, copies int) {
		list := make([]any, min(max(copies, 0), 1000))
		for i := range list {
			list[i] = value
		}
		r := Record{Name: name, Group: name, Text: text, Attrs: map[string]any{key: value, key + "l": list, "m": map[string]any{key: list}}}
		var e Encoder
		b := e.Append(nil, &r)
		if len(b) > MaxFrame {
			t.Fatalf("%d bytes", len(b))
		}
		parse(t, b)
		log := AppendLog(nil, &r)
		if len(log) > lengthAt+1+MaxLogText {
			t.Fatalf("%d bytes", len(log))
		}
		parse(t, log)
	})
}
