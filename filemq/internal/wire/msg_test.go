package wire

import (
	"encoding/hex"
	"errors"
	"reflect"
	"strings"
	"testing"
)

// pairs returns a Hash of names and values.
func pairs(list ...string) (h Hash) {
	for i := 0; i < len(list); i += 2 {
		h.Add(list[i], list[i+1])
	}
	return h
}

// vectors has frames that filemq 2.0 has sent or read.
var vectors = []struct {
	name, frame string
	m           Msg
}{
	{"OHAI", "aaa3010646494c454d510002", Hello()},
	{"OHAI-OK", "aaa304", Msg{Kind: OHAIOK}},
	{"ICANHAZ of all", "aaa305000000012f0000000000000000", Msg{Kind: ICANHAZ, Path: "/"}},
	{"ICANHAZ with a cache", "aaa305000000072f70686f746f730000000106524553594e4300000001310000000105612e6a7067" +
		"0000002837433441384430394341333736324146363145353935323039343344433236343934463839343142",
		Msg{Kind: ICANHAZ, Path: "/photos", Options: pairs("RESYNC", "1"),
			Cache: pairs("a.jpg", "7C4A8D09CA3762AF61E59520943DC26494F8941B")}},
	{"ICANHAZ-OK", "aaa306", Msg{Kind: ICANHAZOK}},
	{"NOM", "aaa30700000000004c4b400000000000000000", Msg{Kind: NOM, Credit: 5_000_000}},
	{"CHEEZBURGER with data", "aaa3080000000000000000010000000a2f736d616c6c2e747874000000000000000000000000000000000c68656c6c6f20776f726c640a",
		Msg{Kind: CHEEZBURGER, Op: Create, Name: "/small.txt", Chunk: []byte("hello world\n")}},
	{"CHEEZBURGER that ends a file", "aaa3080000000000000001010000000a2f736d616c6c2e747874000000000000000c010000000000000000",
		Msg{Kind: CHEEZBURGER, Sequence: 1, Op: Create, Name: "/small.txt", Offset: 12, EOF: true}},
	{"CHEEZBURGER that deletes", "aaa3080000000000000002020000000a2f736d616c6c2e7478740000000000000000000000000000000000",
		Msg{Kind: CHEEZBURGER, Sequence: 2, Op: Delete, Name: "/small.txt"}},
	{"HUGZ", "aaa309", Msg{Kind: HUGZ}},
	{"HUGZ-OK", "aaa30a", Msg{Kind: HUGZOK}},
	{"KTHXBAI", "aaa30b", Msg{Kind: KTHXBAI}},
	{"SRSLY", "aaa380094e6f20616363657373", Msg{Kind: SRSLY, Reason: "No access"}},
	{"RTFM", "aaa38100", Msg{Kind: RTFM}},
}

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// same reports whether messages are equal. It treats empty slices as nil.
func same(a, b Msg) bool {
	for _, m := range []*Msg{&a, &b} {
		for _, h := range []*Hash{&m.Options, &m.Cache, &m.Headers} {
			if len(h.pairs) == 0 {
				h.pairs = nil
			}
		}
		if len(m.Chunk) == 0 {
			m.Chunk = nil
		}
	}
	return reflect.DeepEqual(a, b)
}

func TestVectors(t *testing.T) {
	for _, v := range vectors {
		frame := unhex(t, v.frame)
		m, err := Parse(frame)
		if err != nil || !same(m, v.m) {
			t.Errorf("%s: read %+v, %v", v.name, &m, err)
		}
		if got := v.m.Append(nil); hex.EncodeToString(got) != v.frame || len(got) != v.m.Size() {
			t.Errorf("%s: wrote %x, want %s; size %d", v.name, got, v.frame, v.m.Size())
		}
		head := v.m.AppendHead(nil)
		if len(head) != len(frame)-len(v.m.Chunk) || !strings.HasPrefix(v.frame, hex.EncodeToString(head)) {
			t.Errorf("%s: wrote %x ahead of the chunk", v.name, head)
		}
		if m, err := Parse(append(frame, "more"...)); err != nil || !same(m, v.m) {
			t.Errorf("%s and four bytes: %v", v.name, err)
		}
		for n := range len(frame) {
			if m, err := Parse(frame[:n]); !errors.Is(err, ErrMalformed) || !same(m, Msg{}) {
				t.Errorf("the first %d bytes of %s: %+v, %v", n, v.name, &m, err)
			}
		}
	}
}

func TestParseRefuses(t *testing.T) {
	for name, frame := range map[string]string{
		"another signature":      "aaa0010646494c454d510002",
		"ORLY of version 1":      "aaa302",
		"id 12":                  "aaa30c",
		"an operation 3":         "aaa3080000000000000002030000000a2f736d616c6c2e7478740000000000000000000000000000000000",
		"a path of 2 GiB":        "aaa3057fffffff2f",
		"a filename over 8 KiB":  "aaa308000000000000000001" + "00002001" + strings.Repeat("61", 0x2001) + strings.Repeat("00", 20),
		"four billion options":   "aaa305000000012fffffffff00000000",
		"a cache cut in a value": "aaa305000000012f0000000000000001016100000002ff",
		"a chunk of 4 GiB":       "aaa3080000000000000000010000000a2f736d616c6c2e747874000000000000000000" + "00000000" + "ffffffff00",
	} {
		if m, err := Parse(unhex(t, frame)); !errors.Is(err, ErrMalformed) || !same(m, Msg{}) {
			t.Errorf("%s: %+v, %v", name, &m, err)
		}
	}
}

func TestHashIsReadInOrder(t *testing.T) {
	h := pairs("a", "1", "", "", "a", "2")
	var got []string
	for name, value := range h.All() {
		got = append(got, string(name)+"="+string(value))
	}
	if strings.Join(got, " ") != "a=1 = a=2" || h.Len() != 3 {
		t.Errorf("%q", got)
	}
	if v, ok := h.Get("a"); string(v) != "1" || !ok {
		t.Errorf("a is %q", v)
	}
	if _, ok := h.Get("b"); ok {
		t.Error("there is no b")
	}
}

func TestAppendPanicsOnInvalidMessages(t *testing.T) {
	long := strings.Repeat("x", MaxPath+1)
	for name, f := range map[string]func(){
		"kind":   func() { (&Msg{Kind: 3}).Append(nil) },
		"reason": func() { (&Msg{Kind: RTFM, Reason: long}).Append(nil) },
		"path":   func() { (&Msg{Kind: ICANHAZ, Path: long}).Append(nil) },
		"name":   func() { new(Hash).Add(long, "") },
	} {
		func() {
			defer func() {
				if r, _ := recover().(string); !strings.HasPrefix(r, "invariant: ") {
					t.Errorf("%s: %v", name, r)
				}
			}()
			f()
		}()
	}
}
