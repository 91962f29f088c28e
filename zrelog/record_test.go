package zrelog

import (
	"bytes"
	"encoding/hex"
	"errors"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/go-msgpack/v2/codec"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func parse(t testing.TB, frame []byte) Record {
	t.Helper()
	var d Decoder
	var r Record
	if err := d.Parse(frame, &r); err != nil {
		t.Fatalf("%.100x: %v", frame, err)
	}
	return r
}

// recordVector is the example in docs/protocols/log.md.
const recordVector = "aaa202" + "03" + "03" + "01" + "0000000000000007" + "89" +
	"a56174747273" + "81" + "a8656e64706f696e74" + "b47463703a2f2f31302e302e302e323a3431303030" +
	"a56576656e74" + "03" + "a56c6576656c" + "03" + "a46e616d65" + "a66e6f64652d61" +
	"a46e6f6465" + "c410000102030405060708090a0b0c0d0e0f" + "a470656572" + "c410f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff" +
	"a372756e" + "cf17979cfdfa8f3600" + "a474657874" + "a66e6f64652d62" + "a474696d65" + "cf17979cfe3639423f"

var vectorRecord = Record{
	Time: 1700000000_000_999_999, Node: nodeA, Name: "node-a", Run: 1699999999e9, Seq: 7, Replayed: true,
	Peer: nodeB, Level: Info, Event: Enter, Text: "node-b", Attrs: map[string]any{AttrEndpoint: "tcp://10.0.0.2:41000"},
}

func TestRecordsRoundTrip(t *testing.T) {
	for name, r := range map[string]Record{
		"everything": vectorRecord,
		"nothing":    {},
		"attributes": {Attrs: map[string]any{
			"nil": nil, "yes": true, "no": false, "zero": int64(0), "minus": int64(-5), "small": int64(200), "least": int64(math.MinInt64),
			"most": int64(math.MaxInt64), "more": uint64(math.MaxUint64), "real": 1.5, "whole": 2.0, "text": "ä<b>\"\n", "empty": "",
			"list": []any{int64(1), "two", []any{}}, "group": map[string]any{"in": map[string]any{}, "n": int64(300)},
		}},
		"limits": {Name: strings.Repeat("n", MaxName), Group: strings.Repeat("g", MaxGroup), Text: strings.Repeat("t", MaxText)},
		"flags":  {Cut: true, Level: 200, Event: 200, Seq: math.MaxUint64, Time: math.MinInt64, Run: -1},
	} {
		var e Encoder
		b := e.Append([]byte("before"), &r)
		if got := parse(t, b[len("before"):]); !reflect.DeepEqual(got, r) {
			t.Errorf("%s:\n     %+v\nwas  %+v", name, got, r)
		}
		if again := e.Append([]byte("before"), &r); string(again) != string(b) {
			t.Errorf("%s: %x and then %x", name, b, again)
		}
	}
}

func TestRecordVector(t *testing.T) {
	var e Encoder
	if got := hex.EncodeToString(e.Append(nil, &vectorRecord)); got != recordVector {
		t.Errorf("appended %s\nwant     %s", got, recordVector)
	}
	if got := parse(t, unhex(t, recordVector)); !reflect.DeepEqual(got, vectorRecord) {
		t.Errorf("it is read as %+v", got)
	}
}

// Append writes the same bytes as go-msgpack.
func TestRecordsAreWrittenAsGoMsgpackDoes(t *testing.T) {
	t.Parallel()
	rnd := rand.New(rand.NewPCG(3, 4))
	for range long.Pick(500, 3000) {
		r := randomRecord(rnd)
		r.limit()
		p := packedOf(&r)
		var want []byte
		if err := codec.NewEncoderBytes(&want, handle).Encode(&p); err != nil {
			t.Fatal(err)
		}
		if got := appendRecord(nil, &r)[recordBytes:]; !bytes.Equal(got, want) {
			t.Fatalf("%.300v\nwritten %.300x\nwant    %.300x", r, got, want)
		}
		if got := parse(t, appendRecord(nil, &r)); !reflect.DeepEqual(got, r) {
			t.Fatalf("%.300v\nread as %.300v", r, got)
		}
	}
}

// randomRecord has fields of all kinds and sizes, or none.
func randomRecord(rnd *rand.Rand) (r Record) {
	number := func() int64 {
		n := rnd.Int64() >> rnd.IntN(64)
		if rnd.IntN(2) == 0 {
			return -n
		}
		return n
	}
	text := func(most int) string { return strings.Repeat("x", rnd.IntN(rnd.IntN(most+1)+1)) }
	var value func(depth int) any
	group := func(depth int) map[string]any {
		m := map[string]any{}
		for range rnd.IntN(20) {
			m[text(300)+string(rune('a'+rnd.IntN(26)))] = value(depth)
		}
		return m
	}
	value = func(depth int) any {
		switch kind := rnd.IntN(9); {
		case kind == 0:
			return nil
		case kind == 1:
			return rnd.IntN(2) == 0
		case kind == 2:
			return uint64(1<<63) + uint64(rnd.Int64())
		case kind == 3:
			return rnd.NormFloat64()
		case kind == 4 && depth > 0:
			return group(depth - 1)
		case kind == 5 && depth > 0:
			return slices.Repeat([]any{value(depth - 1)}, rnd.IntN(20))
		case kind == 6:
			return text(70_000)
		}
		return number()
	}
	if r.Attrs = group(2); len(r.Attrs) == 0 || rnd.IntN(2) == 0 {
		r.Attrs = nil
	}
	if rnd.IntN(2) == 0 {
		r.Node, r.Peer, r.Cut = nodeA, nodeB, true
	}
	r.Event, r.Level, r.Time, r.Run = Event(rnd.IntN(256)), Level(rnd.IntN(256)), number(), number()
	r.Name, r.Group, r.Text = text(300), text(300), text(70_000)
	return r
}

// packed is the map of a RECORD for go-msgpack.
type packed struct {
	Attrs map[string]any `codec:"attrs,omitempty"`
	Cut   bool           `codec:"cut,omitempty"`
	Event uint8          `codec:"event"`
	Group string         `codec:"group,omitempty"`
	Level uint8          `codec:"level"`
	Name  string         `codec:"name,omitempty"`
	Node  []byte         `codec:"node,omitempty"`
	Peer  []byte         `codec:"peer,omitempty"`
	Run   int64          `codec:"run,omitempty"`
	Text  string         `codec:"text,omitempty"`
	Time  int64          `codec:"time,omitempty"`
}

var handle = newHandle()

func newHandle() *codec.MsgpackHandle {
	h := &codec.MsgpackHandle{WriteExt: true, PositiveIntUnsigned: true}
	h.Canonical = true
	return h
}

// packedOf converts r for go-msgpack.
func packedOf(r *Record) (p packed) {
	p = packed{
		Attrs: r.Attrs, Cut: r.Cut, Event: uint8(r.Event), Group: r.Group, Level: uint8(r.Level), Name: r.Name, Run: r.Run, Text: r.Text, Time: r.Time,
	}
	if !r.Node.IsZero() {
		p.Node = r.Node[:]
	}
	if !r.Peer.IsZero() {
		p.Peer = r.Peer[:]
	}
	return p
}

// Parse accepts all forms of numbers and texts, and unknown fields.
func TestAlternativeEncodingsAreParsed(t *testing.T) {
	var frame []byte
	err := codec.NewEncoderBytes(&frame, &codec.MsgpackHandle{WriteExt: true}).Encode(map[string]any{
		"event": int64(3), "level": uint8(3), "time": uint64(1700000000e9), "run": int16(-300), "text": "node-b", "later": []any{map[string]any{"x": nil}},
		"attrs": map[string]any{"f": float32(1.5), "i": int8(-128), "j": int32(-70000), "u": uint64(7), "big": strings.Repeat("x", 300)}, "cut": false,
		"node": nodeA[:], "peer": []byte{},
	})
	if err != nil {
		t.Fatal(err)
	}
	got := parse(t, append(unhex(t, "aaa202030300"+"0000000000000009"), frame...))
	want := Record{Event: Enter, Level: Info, Time: 1700000000e9, Run: -300, Text: "node-b", Seq: 9, Node: nodeA, Attrs: map[string]any{
		"f": 1.5, "i": int64(-128), "j": int64(-70000), "u": int64(7), "big": strings.Repeat("x", 300),
	}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
}

func TestMalformedRecordsAreRejected(t *testing.T) {
	head := "aaa20203030000000000000000" + "00" // level and event 3
	good := "a56576656e7403" + "a56c6576656c03"
	deep := strings.Repeat("81a161", MaxDepth)
	for what, body := range map[string]string{
		"no map":                 "93",
		"cut":                    "83" + good,
		"more behind":            "82" + good + "c0",
		"another level":          "82" + "a56576656e7403" + "a56c6576656c04",
		"a large level":          "82" + "a56576656e7403" + "a56c6576656ccd0103",
		"a text for a number":    "83" + good + "a474696d65" + "a131",
		"a number over 63 bits":  "83" + good + "a474696d65" + "cfffffffffffffffff",
		"a number for a text":    "83" + good + "a474657874" + "01",
		"a short ID":             "83" + good + "a46e6f6465" + "c4020102",
		"an ID in another type":  "83" + good + "a46e6f6465" + "b030303030303030303030303030303030",
		"text that is not UTF-8": "83" + good + "a474657874" + "a1ff",
		"a NUL":                  "83" + good + "a474657874" + "a100",
		"attributes of no map":   "83" + good + "a56174747273" + "91c0",
		"a binary":               "83" + good + "a56174747273" + "81a161" + "c40100",
		"an extension":           "83" + good + "a56174747273" + "81a161" + "d40000",
		"not a number":           "83" + good + "a56174747273" + "81a161" + "cb7ff8000000000001",
		"a key that is a number": "83" + good + "a56174747273" + "8101c0",
		"too deep":               "83" + good + "a56174747273" + deep + "80",
		"too deep in a later":    "83" + good + "a16c" + deep + "80",
		"many announced":         "83" + good + "a56174747273" + "dfffffffff",
		"a list of many":         "83" + good + "a56174747273" + "81a161" + "ddffffffff",
		"a long text announced":  "83" + good + "a474657874" + "dbffffffff",
		"too many":               "83" + good + "a56174747273" + "81a161" + "dc0201" + strings.Repeat("c0", 513),
	} {
		var d Decoder
		r := Record{Text: "left over"}
		if err := d.Parse(unhex(t, head+body), &r); !errors.Is(err, ErrMalformed) || !reflect.DeepEqual(r, Record{}) {
			t.Errorf("%s: %v, %+v", what, err, r)
		}
	}
	var d Decoder
	var r Record
	if err := d.Parse(unhex(t, head+"83"+good+"a56174747273"+strings.Repeat("81a161", MaxDepth-1)+"80"), &r); err != nil {
		t.Errorf("the deepest: %v", err)
	}
}
