package zrelog

import (
	"encoding/hex"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

var (
	nodeA = mustID("000102030405060708090A0B0C0D0E0F")
	nodeB = mustID("F0F1F2F3F4F5F6F7F8F9FAFBFCFDFEFF")
)

func mustID(s string) zre.ID {
	id, err := zre.ParseID(s)
	if err != nil {
		panic(err)
	}
	return id
}

func TestHash(t *testing.T) {
	for text, want := range map[string]uint16{
		"": 0, "A": 0x41, "AB": 0x0823, "192.168.1.122:9992": 0x5f1a, "tcp://192.168.1.122:9992": 0x9fa7,
		nodeA.String(): 0x1306, nodeB.String(): 0x4046,
	} {
		if got := hashText(text); got != want {
			t.Errorf("hash of %q is %04x, want %04x", text, got, want)
		}
	}
}

const (
	enterVector = "aaa2010303130640460000018bcfe56800066e6f64652d62"
	leaveVector = "aaa201010213060000000000006553f10000" // its time is in seconds
)

func TestLogVectors(t *testing.T) {
	r := Record{Level: Info, Event: Enter, Node: nodeA, Peer: nodeB, Time: 1700000000_000_999_999, Text: "node-b"}
	if got := AppendLog(nil, &r); hex.EncodeToString(got) != enterVector {
		t.Errorf("appended %x, want %s", got, enterVector)
	}
	var d Decoder
	for _, c := range []struct {
		hex  string
		want Record
	}{
		{enterVector, Record{Level: Info, Event: Enter, Time: 1700000000e9, Text: "node-b", Attrs: map[string]any{
			AttrHash: int64(0x1306), AttrPeerHash: int64(0x4046)}}},
		{leaveVector, Record{Level: Error, Event: Leave, Time: 1700000000e9, Attrs: map[string]any{AttrHash: int64(0x1306)}}},
		{"aaa201096300000000" + "ffffffffffffffff" + "01ff", Record{Level: 9, Event: 99, Text: "\uFFFD", Attrs: map[string]any{AttrHash: int64(0)}}},
	} {
		var r Record
		if err := d.Parse(unhex(t, c.hex), &r); err != nil || !reflect.DeepEqual(r, c.want) {
			t.Errorf("%s is %+v, %v; want %+v", c.hex, r, err, c.want)
		}
	}
}

func TestForeignAndMalformedFramesAreDistinguished(t *testing.T) {
	log := enterVector
	for text, want := range map[string]error{
		"": ErrForeign, "aa": ErrForeign, "aaa2": ErrForeign,
		"aaa10103" + log[8:]:                   ErrForeign, // ZRE
		"aaa20303" + log[8:]:                   ErrForeign, // the id of a later version
		"aaa201":                               ErrMalformed,
		log[:len(log)-2]:                       ErrMalformed, // its length exceeds the rest
		log[:34]:                               ErrMalformed, // no length
		"aaa202":                               ErrMalformed,
		"aaa2020303000000000000000001":         ErrMalformed, // no map
		"aaa202030300000000000000000180":       ErrMalformed, // a map without level and event
		"aaa202030300000000000000000182a56c65": ErrMalformed, // cut
	} {
		r := Record{Text: "left over"}
		var d Decoder
		err := d.Parse(unhex(t, text), &r)
		if !errors.Is(err, want) || !reflect.DeepEqual(r, Record{}) {
			t.Errorf("%s: %v, %+v; want %v and nothing", text, err, r, want)
		}
	}
}

func TestLogIsTruncatedToFit(t *testing.T) {
	long := strings.Repeat("ä", 200)
	for _, c := range []struct {
		r    Record
		want string
	}{
		{Record{Event: Join, Group: "CHAT", Text: "bob"}, "CHAT"},
		{Record{Event: Leader, Group: "CHAT", Text: "bob"}, "CHAT"},
		{Record{Event: Exit, Group: "CHAT", Text: "bob"}, "bob"},
		{Record{Text: "bell\a\nline\u0085end"}, "bell  line end"},
		{Record{Text: long}, long[:254]},
	} {
		b := AppendLog(nil, &c.r)
		if got := string(b[lengthAt+1:]); got != c.want || int(b[lengthAt]) != len(got) {
			t.Errorf("%+v travels as %q, want %q", c.r, got, c.want)
		}
	}
}
