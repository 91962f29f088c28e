package swarm

import (
	"bytes"
	"encoding/hex"
	"errors"
	"net/netip"
	"reflect"
	"strings"
	"testing"
)

var vectors = []struct {
	m     Msg
	frame string
}{
	{Msg{Kind: Want, Digests: true, Port: 5671, SHA256: [32]byte{1, 2}, Name: "a/b"},
		"aaa801" + "01" + "01" + "1627" + "0102" + strings.Repeat("00", 30) + "00000003612f62"},
	{Msg{Kind: Ask, Piece: 7, Need: Again}, "aaa802" + "00000007" + "01"},
	{Msg{Kind: There, Bytes: 258}, "aaa803" + "0000000000000102"},
	{Msg{Kind: Without, Holders: []Holder{{Addr: netip.MustParseAddrPort("10.0.0.1:1")}}},
		"aaa804" + "0001" + "00000000000000000000ffff0a000001" + strings.Repeat("00", 32)},
	{Msg{Kind: Look}, "aaa805"},
	{Msg{Kind: Ranges, Piece: 7, Need: Again, Data: []byte{3: 1, 7: 2}}, "aaa806" + "00000007" + "01" + "0000000100000002"},
	{Msg{Kind: Cut}, "aaa807"},
	{Msg{Kind: Chunks, Data: []byte{5, 8: 9}}, "aaa816" + "05" + "0000000000000009"},
	{Msg{Kind: Packed, Data: []byte("data")}, "aaa817" + "64617461"},
	{Msg{Kind: Has, Have: SetOf([]bool{true, false, true, 8: true})}, "aaa814" + "0501"},
	{Msg{Kind: Peers, Holders: []Holder{{Addr: netip.MustParseAddrPort("10.0.0.1:1")}}},
		"aaa815" + "0001" + "00000000000000000000ffff0a000001" + strings.Repeat("00", 32)},
	{Msg{Kind: Digests, Sums: make([]byte, 64)}, "aaa810" + strings.Repeat("00", 64)},
	{Msg{Kind: Piece, Piece: 1, Offset: 60_000, Data: []byte("data")}, "aaa811" + "00000001" + "0000ea60" + "64617461"},
	{Msg{Kind: Elsewhere, Piece: 2, Holders: []Holder{
		{Addr: netip.MustParseAddrPort("127.0.0.1:258")},
		{Addr: netip.MustParseAddrPort("[2001:db8::1]:1"), Key: [32]byte{9}},
	}}, "aaa812" + "00000002" + "0102" + "00000000000000000000ffff7f000001" + strings.Repeat("00", 32) +
		"0001" + "20010db8000000000000000000000001" + "09" + strings.Repeat("00", 31)},
	{Msg{Kind: No, Piece: WholeFile, Reason: "gone"}, "aaa813" + "ffffffff" + "676f6e65"},
}

func TestVectors(t *testing.T) {
	for _, v := range vectors {
		frame, err := hex.DecodeString(v.frame)
		if err != nil {
			t.Fatal(err)
		}
		if got := v.m.Append(nil); !bytes.Equal(got, frame) {
			t.Errorf("%+v is\n%x, want\n%x", v.m, got, frame)
		}
		if got, err := Parse(frame); err != nil || !reflect.DeepEqual(got, v.m) {
			t.Errorf("%x is\n%+v, want\n%+v; %v", frame, got, v.m, err)
		}
	}
}

func TestParseRejectsMalformedFrames(t *testing.T) {
	for _, text := range []string{
		"", "aaa8", "aaa303", "aaa809", "aaa80400", "aaa80500", "aaa814", // empty, no id, FILEMQ, unknown ids
		"aaa801" + "02" + "01" + "1627" + strings.Repeat("00", 32) + "0000000161", // another version
		"aaa801" + "01" + "01" + "1627" + strings.Repeat("00", 32) + "00000000",   // no name
		"aaa801" + "01" + "01" + "1627" + strings.Repeat("00", 32) + "ffffffff61", // a name longer than the frame
		"aaa802" + "00000007" + "03", "aaa802" + "00000007" + "0000", "aaa802" + "00000007", "aaa802" + "00000007" + "00" + "00000000", "aaa803" + "00",
		"aaa810", "aaa810" + "00", "aaa811" + "00000001" + "00000000", "aaa812" + "00000002",
		"aaa812" + "00000002" + strings.Repeat("00", 150), // three holders
		"aaa802" + "0000", "aaa806" + "00000007", // truncated
		"aaa802" + "00000007" + "03" + "00000001", "aaa806" + "00000007" + "03" + "00", // an unknown need
		"aaa801" + "01", // a truncated WANT
		"aaa801" + "01" + "02" + "1627" + strings.Repeat("00", 32) + "0000000161", // digests is not 0 or 1
		"aaa305", // a LOOK with another signature
	} {
		frame, err := hex.DecodeString(text)
		if err != nil {
			t.Fatal(err)
		}
		if m, err := Parse(frame); err == nil {
			t.Errorf("%s is %+v", text, m)
		}
	}
}

func TestParseEnforcesLengthLimits(t *testing.T) {
	for name, c := range map[string]struct {
		limit int
		build func(n int) Msg
	}{
		"name":    {4096, func(n int) Msg { return Msg{Kind: Want, Name: strings.Repeat("a", n)} }},
		"set":     {MaxPieces / 8, func(n int) Msg { return Msg{Kind: Has, Have: make(Set, n)} }},
		"digests": {MaxPieces, func(n int) Msg { return Msg{Kind: Digests, Sums: make([]byte, 32*n)} }},
		"peers":   {MaxPeers, func(n int) Msg { return Msg{Kind: Peers, Holders: make([]Holder, n)} }},
		"without": {1, func(n int) Msg { return Msg{Kind: Without, Holders: make([]Holder, n)} }},
	} {
		longest := c.build(c.limit)
		if _, err := Parse(longest.Append(nil)); err != nil {
			t.Errorf("%s at the limit: %v", name, err)
		}
		tooLong := c.build(c.limit + 1)
		if _, err := Parse(tooLong.Append(nil)); !errors.Is(err, ErrMessage) {
			t.Errorf("%s beyond the limit: the error is %v, want ErrMessage", name, err)
		}
	}
}

func TestLongReasonIsTruncated(t *testing.T) {
	frame := (&Msg{Kind: No, Reason: strings.Repeat("a", 300)}).Append(nil)
	if m, err := Parse(frame); len(m.Reason) != 255 {
		t.Errorf("the reason has %d bytes, want 255; %v", len(m.Reason), err)
	}
	if _, err := Parse(append(frame, 'a')); !errors.Is(err, ErrMessage) {
		t.Errorf("a reason of 256 bytes: the error is %v, want ErrMessage", err)
	}
}

func FuzzParse(f *testing.F) {
	for _, v := range vectors {
		frame, _ := hex.DecodeString(v.frame)
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		m, err := Parse(frame)
		if err != nil {
			return
		}
		if got := m.Append(nil); !bytes.Equal(got, frame) {
			t.Errorf("%x comes back as %x", frame, got)
		}
	})
}
