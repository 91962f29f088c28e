package zre

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestDecodeReadsWhatOthersWrite(t *testing.T) {
	for _, v := range vectors {
		t.Run(v.name, func(t *testing.T) {
			got, err := Parse(unhex(t, v.frames))
			if err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(got, v.msg) {
				t.Errorf("got  %+v\nwant %+v", got, v.msg)
			}
		})
	}
}

func TestDecodeRefuses(t *testing.T) {
	hello := "aaa101020001" + "00"              // no endpoint
	bodyAfterGroups := "00" + "00" + "00000000" // status, name, headers
	long := strings.Repeat("41", 256)           // a name of 256 bytes
	for _, c := range []struct {
		name, frames string
		want         error
	}{
		{"nothing", "", ErrForeign},
		{"half a signature", "aa", ErrForeign},
		{"wrong signature", "aaa006020001", ErrForeign},
		{"version 3", "aaa106030002", ErrForeign},
		{"RFC 20, version 1", "aaa1060001", ErrForeign},
		{"foreign, however many frames", "aaa006020001" + strings.Repeat("+", 2000), ErrForeign},
		{"signature alone", "aaa1", ErrMalformed},
		{"no sequence", "aaa10102", ErrMalformed},
		{"half a sequence", "aaa1060200", ErrMalformed},
		{"unknown id, half a sequence", "aaa1630200", ErrMalformed},
		{"HELLO, body missing", "aaa101020001", ErrMalformed},
		{"HELLO, 4294967295 groups", hello + "ffffffff" + bodyAfterGroups, ErrMalformed},
		{"HELLO, more groups than bytes", hello + "00000003" + bodyAfterGroups, ErrMalformed},
		{"HELLO, group of 4294967295 bytes", hello + "00000001ffffffff" + bodyAfterGroups, ErrMalformed},
		{"HELLO, group of 256 bytes", hello + "0000000100000100" + long + bodyAfterGroups, ErrMalformed},
		{"HELLO, empty group", hello + "0000000100000000" + bodyAfterGroups, ErrMalformed},
		{"HELLO, 4294967295 headers", hello + "00000000" + "0000" + "ffffffff", ErrMalformed},
		{"HELLO, more headers than bytes", hello + "00000000" + "0000" + "00000002" + "0141000000", ErrMalformed},
		{"HELLO, no headers", hello + "00000000" + "0000", ErrMalformed},
		{"SHOUT, no group", "aaa103020003", ErrMalformed},
		{"SHOUT, empty group", "aaa10302000300+6869", ErrMalformed},
		{"SHOUT, group longer than the frame", "aaa103020003ff43484154+6869", ErrMalformed},
		{"JOIN, no status", "aaa104020004044e455753", ErrMalformed},
		{"JOIN, empty group", "aaa1040200040003", ErrMalformed},
		{"ELECT, no challenger", "aaa1080200060443484154", ErrMalformed},
		{"LEADER, empty group", "aaa1090200070000", ErrMalformed},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := Msg{Kind: KindPing, Seq: 7, Group: "old"}
			var d Decoder
			err := d.Decode(unhex(t, c.frames), &m)
			if !errors.Is(err, c.want) {
				t.Fatalf("error is %v, want %v", err, c.want)
			}
			if !reflect.DeepEqual(m, Msg{}) {
				t.Errorf("message is %+v, want the zero one", m)
			}
			if n := len(err.Error()); n > 200 {
				t.Errorf("the error has %d bytes: %v", n, err)
			}
		})
	}
	if err := new(Decoder).Decode(nil, &Msg{}); !errors.Is(err, ErrForeign) {
		t.Errorf("no frames at all: %v, want ErrForeign", err)
	}
}

func TestDecodeRefusesEveryTruncation(t *testing.T) {
	for _, v := range vectors {
		frames := unhex(t, v.frames)
		for n := 2; n < len(frames[0]); n++ {
			cut := slices.Concat([][]byte{frames[0][:n]}, frames[1:])
			if m, err := Parse(cut); !errors.Is(err, ErrMalformed) {
				t.Errorf("%s cut to %d bytes: %+v, %v; want ErrMalformed", v.name, n, m, err)
			}
		}
	}
}

func TestDecodeKeepsTheSequenceOfUnknownMessages(t *testing.T) {
	for id := range 256 {
		if Kind(id).Known() {
			continue
		}
		m, err := Parse([][]byte{{0xaa, 0xa1, byte(id), 2, 0x12, 0x34, 0xff}, {1, 2, 3}})
		if want := (Msg{Kind: Kind(id), Seq: 0x1234}); err != nil || !reflect.DeepEqual(m, want) {
			t.Errorf("id %d: %+v, %v; want %+v", id, m, err, want)
		}
	}
}

func TestDecodeIgnoresWhatFollows(t *testing.T) {
	for _, v := range vectors {
		frames := unhex(t, v.frames)
		frames[0] = append(frames[0], "a field of the future"...)
		if v.msg.Content == nil {
			frames = append(frames, unhex(t, "01+aaa102020002+00")...)
		}
		if m, err := Parse(frames); err != nil || !reflect.DeepEqual(m, v.msg) {
			t.Errorf("%s: %+v, %v; want %+v", v.name, m, err, v.msg)
		}
	}
}

func TestContentAliasesTheFramesAndCannotGrowIntoOthers(t *testing.T) {
	for _, text := range []string{"aaa102020002+68656c6c6f+77", "aaa1030200030443484154+68656c6c6f+77"} {
		frames := unhex(t, text)
		next := []byte("the next message of the batch")
		batch := append(slices.Clone(frames), next)
		m, err := Parse(batch[:len(frames)])
		if err != nil {
			t.Fatal(err)
		}
		if &m.Content[0][0] != &frames[1][0] {
			t.Errorf("%v: content is a copy", m.Kind)
		}
		_ = append(m.Content, []byte("mine"))
		if !bytes.Equal(batch[len(frames)], next) {
			t.Errorf("%v: appending to Content overwrote the frame behind it", m.Kind)
		}
	}
}

func TestContentMayHaveNoFrames(t *testing.T) {
	for _, text := range []string{"aaa102020002", "aaa1030200030443484154"} {
		m, err := Parse(unhex(t, text))
		if err != nil || len(m.Content) != 0 {
			t.Errorf("%s: %+v, %v; want no content and no error", text, m, err)
		}
	}
}

func TestTextIsBytes(t *testing.T) {
	odd := "\xff\x00\xfe"
	want := Msg{Kind: KindHello, Seq: 1, Hello: &Hello{
		Endpoint: odd, Name: odd, Groups: []string{odd, odd}, Headers: Headers{{odd, odd}, {odd, "second"}},
	}}
	got, err := Parse(encode(&want))
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, %v; want %+v", got, err, want)
	}
	if v, ok := got.Hello.Headers.Get(odd); v != odd || !ok {
		t.Errorf("Get returns %q, %v; want the first of the two", v, ok)
	}
}

func TestDecodeAcceptsTheLongestStrings(t *testing.T) {
	long := strings.Repeat("x", 255)
	for _, want := range []Msg{
		{Kind: KindShout, Group: long, Content: [][]byte{}},
		{Kind: KindJoin, Group: long},
		{Kind: KindLeader, Group: long, Node: long},
		{Kind: KindHello, Hello: &Hello{Endpoint: long, Name: long, Groups: []string{long}, Headers: Headers{{long, long + long}}}},
	} {
		if got, err := Parse(encode(&want)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
}

// TestLimits decodes a message at each limit and one just above it.
func TestLimits(t *testing.T) {
	limits := Limits{Groups: 3, Headers: 3, HeaderBytes: 30, Frames: 3, Message: 100}
	hello := func(h Hello) Msg { return Msg{Kind: KindHello, Hello: &h} }
	for _, c := range []struct {
		name     string
		at, over Msg
	}{
		{"groups", hello(Hello{Groups: names(3)}), hello(Hello{Groups: names(4)})},
		{"headers", hello(Hello{Headers: make(Headers, 3)}), hello(Hello{Headers: make(Headers, 4)})},
		{
			"header bytes",
			hello(Hello{Headers: Headers{{"ab", text(13)}, {"cd", text(13)}}}),
			hello(Hello{Headers: Headers{{"ab", text(13)}, {"cd", text(14)}}}),
		},
		{
			"frames",
			Msg{Kind: KindWhisper, Content: make([][]byte, 3)},
			Msg{Kind: KindWhisper, Content: make([][]byte, 4)},
		},
		{
			"message",
			Msg{Kind: KindShout, Group: "g", Content: [][]byte{make([]byte, 46), make([]byte, 46)}},
			Msg{Kind: KindShout, Group: "g", Content: [][]byte{make([]byte, 46), make([]byte, 47)}},
		},
		{"message of one frame", hello(Hello{Endpoint: text(83)}), hello(Hello{Endpoint: text(84)})},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := Decoder{Limits: limits}
			if err := d.Decode(encode(&c.at), new(Msg)); err != nil {
				t.Errorf("decoding at the limit: %v", err)
			}
			if err := d.Decode(encode(&c.over), new(Msg)); !errors.Is(err, ErrMalformed) {
				t.Errorf("decoding over the limit: %v, want ErrMalformed", err)
			}
			if err := Validate(&c.at, limits); err != nil {
				t.Errorf("validating at the limit: %v", err)
			}
			if err := Validate(&c.over, limits); !errors.Is(err, ErrInvalid) {
				t.Errorf("validating over the limit: %v, want ErrInvalid", err)
			}
		})
	}
}

func TestLimitsOfZeroAreTheDefaults(t *testing.T) {
	want := Limits{1024, 256, 65536, 1024, 64 << 20}
	if got := (Limits{}).WithDefaults(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := (Limits{-1, -1, -1, -1, -1}).WithDefaults(); got != want {
		t.Errorf("negative: got %+v, want %+v", got, want)
	}
	mine := Limits{1, 2, 3, 4, 5}
	if got := mine.WithDefaults(); got != mine {
		t.Errorf("got %+v, want %+v", got, mine)
	}
	if err := new(Decoder).Decode(encode(&Msg{Kind: KindWhisper, Content: make([][]byte, 1025)}), new(Msg)); !errors.Is(err, ErrMalformed) {
		t.Errorf("1025 frames within default limits: %v, want ErrMalformed", err)
	}
}

func names(n int) []string {
	var s []string
	for i := range n {
		s = append(s, fmt.Sprint("group ", i))
	}
	return s
}

func text(n int) string { return strings.Repeat("x", n) }
