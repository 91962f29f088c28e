package history

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

var (
	alice = zre.ID{0xa1, 15: 1}
	bob   = zre.ID{0xb0, 15: 2}
)

func samples() []Record {
	return []Record{
		{At: time.Second, Kind: Up, Node: alice, Life: 1, Name: "alice", Mesh: "blue"},
		{At: 2 * time.Second, Kind: Exit, Node: alice, Life: 1, Peer: bob, Reason: "refused", Lost: 300},
		{At: 3 * time.Hour, Kind: Shout, Node: bob, Life: 1 << 30, Peer: alice, Group: "ALL", N: 1 << 40, Seq: 70000, From: 2},
		{Kind: Quiet},
		{Kind: Fault, Text: string(bytes.Repeat([]byte("long "), 100))},
	}
}

func encode(rs []Record) []byte {
	var e Encoder
	b := AppendHeader(nil)
	for i := range rs {
		b = e.Append(b, &rs[i])
	}
	return b
}

func TestRecordsRoundTripUnchanged(t *testing.T) {
	var got []Record
	err := each(encode(samples()), func(r *Record) error {
		got = append(got, *r)
		return nil
	})
	if err != nil || !reflect.DeepEqual(got, samples()) {
		t.Fatalf("%v\ngot  %+v\nwant %+v", err, got, samples())
	}
}

func TestTruncatedHistoryIsReadable(t *testing.T) {
	whole := encode(samples())
	ends := 0
	for n := range len(whole) {
		switch err := each(whole[:n], func(*Record) error { return nil }); {
		case err == nil:
			ends++
		case !errors.Is(err, ErrCut):
			t.Fatalf("cut at %d: %v", n, err)
		}
	}
	if ends != len(samples()) { // before each of them
		t.Fatalf("%d cuts fall between records, want %d", ends, len(samples()))
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	var e Encoder
	stop := errors.New("stop")
	for _, tt := range []struct {
		b    []byte
		want error
	}{
		{[]byte("GIF89a"), ErrFormat},
		{e.append(nil, &header{Format: "other", Version: 1}), ErrFormat},
		{e.append(nil, &header{Format: format, Version: version + 1}), ErrFormat},
		{append(AppendHeader(nil), 0xc0), ErrFormat},
		{append(AppendHeader(nil), 0xdf, 0xff, 0xff, 0xff, 0xff), ErrFormat},
		{encode(samples()), stop},
	} {
		if err := each(tt.b, func(*Record) error { return stop }); !errors.Is(err, tt.want) {
			t.Errorf("%x: %v, want %v", tt.b, err, tt.want)
		}
	}
}

func FuzzHistory(f *testing.F) {
	f.Add(encode(samples()))
	f.Fuzz(func(t *testing.T, b []byte) {
		var rs []Record
		if each(b, func(r *Record) error { rs = append(rs, *r); return nil }) != nil {
			return
		}
		var again []Record
		if err := each(encode(rs), func(r *Record) error { again = append(again, *r); return nil }); err != nil || !reflect.DeepEqual(rs, again) {
			t.Fatalf("%v\n%+v\n%+v", err, rs, again)
		}
	})
}

func TestMessagesIdentifyTheirRecipient(t *testing.T) {
	for _, m := range []Message{{Life: 3, N: 70000, Seq: 12, To: bob}, {Life: 1, N: 1, Seq: 1, Group: "two words"}} {
		got, err := ParseMessage(m.Append(nil))
		if err != nil || got != m {
			t.Errorf("%+v, %v; want %+v", got, err, m)
		}
	}
	for _, tt := range []struct {
		r    Record
		text string
		ok   bool
	}{
		{Record{Kind: Whisper, Node: bob}, string((&Message{N: 1, To: bob}).Append(nil)), true},
		{Record{Kind: Whisper, Node: alice}, string((&Message{N: 1, To: bob}).Append(nil)), false},
		{Record{Kind: Shout, Group: "A"}, "s 1 2 3 A", true},
		{Record{Kind: Shout, Group: "A"}, "s 1 2 3 B", false},
		{Record{Kind: Shout, Group: "A"}, "s 1 2 x A", false},
		{Record{Kind: Shout, Group: "A"}, "x 1 2 3 A", false},
		{Record{Kind: Shout, Group: "A"}, "hello", false},
	} {
		if tt.r.Heard([]byte(tt.text)); (tt.r.Reason == "") != tt.ok {
			t.Errorf("%s of %q: %q", tt.r.Kind, tt.text, tt.r.Reason)
		}
	}
}

func TestKindsAreNamed(t *testing.T) {
	for k, name := range kindNames {
		if got, err := ParseKind(name); name != "" && (err != nil || got != Kind(k)) {
			t.Errorf("%q: %v, %v", name, got, err)
		}
	}
	if _, err := ParseKind(""); err == nil {
		t.Error("no name is a kind")
	}
	r := samples()[1]
	if got, want := r.String(), "2s           A1000000/1 EXIT B0000000 reason refused lost 300"; got != want {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

// each calls do with every record of a complete history. The record is reused between calls. each
// stops at the first error, which is an error from do, ErrFormat, or ErrCut if the last record is
// incomplete.
func each(b []byte, do func(*Record) error) error {
	var d Decoder
	b, err := d.Header(b)
	var r Record
	for err == nil && len(b) > 0 {
		if b, err = d.Next(b, &r); err == nil {
			err = do(&r)
		}
	}
	return err
}
