package stream

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/zre"
)

var (
	sampleRequest = request{from: zre.ID{1}, to: zre.ID{2}, port: 80, ciphers: record.Offer{1, 2}, proofs: []byte{0xaa}}
	sampleReply   = reply{status: statusMayNotServe, sourcePort: 0x8001, cipher: 2, proofs: []byte{0xbb}}
)

func TestHandshakeMatchesTheSpecification(t *testing.T) {
	zeros := strings.Repeat("00", 15)
	var wire bytes.Buffer
	writeFrame(&wire, sampleRequest.encode())
	writeFrame(&wire, sampleReply.encode())
	want := "0028" + "0001" + "01" + zeros + "02" + zeros + "0050" + "020102" + "aa" + "0007" + "0001" + "03" + "8001" + "02" + "bb"
	if got := hex.EncodeToString(wire.Bytes()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestHandshakeLimits(t *testing.T) {
	fails := func(_ any, err error) bool { return errors.Is(err, errMalformed) }
	r, a := sampleRequest.encode(), sampleReply.encode()
	more := func(b []byte, n int) []byte { return append(bytes.Clone(b), make([]byte, n)...) }
	for name, c := range map[string]struct{ fails, want bool }{
		"request without proofs":  {fails(parseRequest(r[:39])), false},
		"request in its ciphers":  {fails(parseRequest(r[:38])), true},
		"request before ciphers":  {fails(parseRequest(r[:36])), true},
		"request with two proofs": {fails(parseRequest(more(r, 63))), false},
		"request with more":       {fails(parseRequest(more(r, 64))), true},
		"request for port 0":      {fails(parseRequest((&request{}).encode())), true},
		"request of version 2":    {fails(parseRequest(append([]byte{0, 2}, r[2:]...))), true},
		"reply without proofs":    {fails(parseReply(a[:6])), false},
		"reply without cipher":    {fails(parseReply(a[:5])), true},
		"reply with two proofs":   {fails(parseReply(more(a, 63))), false},
		"reply with more":         {fails(parseReply(more(a, 64))), true},
		"ZMTP metadata":           {fails(parseReply([]byte("\x0bSocket-Type"))), true},
		"largest frame":           {fails(readFrame(bytes.NewReader(more([]byte{4, 0}, 1024)))), false},
		"larger frame":            {fails(readFrame(bytes.NewReader([]byte{4, 1}))), true},
	} {
		if c.fails != c.want {
			t.Errorf("%s: malformed is %t", name, c.fails)
		}
	}
}

func FuzzStreamHandshake(f *testing.F) {
	for _, body := range [][]byte{sampleRequest.encode(), sampleReply.encode()} {
		var frame bytes.Buffer
		writeFrame(&frame, body)
		f.Add(frame.Bytes())
	}
	f.Fuzz(func(t *testing.T, wire []byte) {
		body, err := readFrame(bytes.NewReader(wire))
		if err != nil {
			return
		}
		if r, err := parseRequest(body); err == nil && !bytes.Equal(r.encode(), body) {
			t.Errorf("request %+v does not encode to %x", r, body)
		}
		if r, err := parseReply(body); err == nil && !bytes.Equal(r.encode(), body) {
			t.Errorf("reply %+v does not encode to %x", r, body)
		}
	})
}

// FuzzStreamRecords reads valid records that are cut at any point and followed by arbitrary bytes,
// with any sizes of reads. The reader may return only a prefix of the data, and EOF only after all.
func FuzzStreamRecords(f *testing.F) {
	f.Add(uint16(65535), uint16(1000), uint16(65535), uint32(1<<20), []byte{})
	f.Add(uint16(3000), uint16(0), uint16(0), uint32(1<<20), []byte{1})
	f.Add(uint16(10), uint16(5000), uint16(5000), uint32(29), []byte{0, 16})
	f.Add(uint16(10), uint16(5000), uint16(5000), uint32(29), []byte{})
	f.Add(uint16(65535), uint16(1000), uint16(100), uint32(1<<20+1), []byte{})
	f.Add(uint16(16383), uint16(65535), uint16(100), uint32(1<<20+1), []byte{})
	f.Fuzz(func(t *testing.T, size, segment, buffer uint16, cut uint32, garbage []byte) {
		derive := func(info string) (key [32]byte) { copy(key[:], info[len(info)-6:]); return key }
		sender, receiver := record.NewSession(1, derive, false), record.NewSession(1, derive, true)
		payload := randomBytes(int(size) + 1)
		valid := sender.SealEnd(sender.Seal(sender.Seal(sender.Seal(nil, payload), payload), payload))
		wire := append(bytes.Clone(valid[:min(uint32(len(valid)), cut)]), garbage...)
		isIntact := bytes.HasPrefix(wire, valid)
		source := bytes.NewReader(wire)
		receive := func(p []byte) (int, error) { return source.Read(p[:min(len(p), int(segment)+1)]) }
		account := &bufferAccount{share: budget.NewPool(largeBuffer).NewShare(fairshare.Owner(""), nil), readAhead: new(budget.Quota)}
		account.isClosed = cut%2 == 1 // which denies reading ahead
		r := recordReader{account: account}
		var got []byte
		var err error
		for p := make([]byte, int(buffer)+1); err == nil; {
			var n int
			n, err = r.read(p, receiver, receive)
			got = append(got, p[:n]...)
		}
		sent := bytes.Repeat(payload, 3)
		if !bytes.HasPrefix(sent, got) || errors.Is(err, io.EOF) != isIntact || isIntact && len(got) != len(sent) {
			t.Errorf("got %d of %d bytes and %v; intact: %t", len(got), len(sent), err, isIntact)
		}
	})
}
