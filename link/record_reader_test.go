package link

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// recordPeer is the dialing end of a connection with records. The test writes its bytes.
type recordPeer struct {
	net.Conn
	*record.Session
}

// seal returns the next record.
func (p recordPeer) seal(payload []byte) []byte { return p.Seal(nil, payload) }

// message returns the next record, with a message of one frame.
func (p recordPeer) message(text string) []byte { return p.seal(encode(frames(text))) }

// openForRawRecords opens the accepting end for a recordPeer, and does not start it.
func openForRawRecords(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn), cfg Config) (recordPeer, *Conn) {
	t.Helper()
	dialled, accepted := curveConfigs(t)
	cfg.Curve = accepted.Curve
	client, server := transport(t)
	d, a := shake(t, client, server, dialled, cfg)
	t.Cleanup(a.Close)
	deadline(t, client)
	return recordPeer{client, d.records.Session}, a
}

func TestBadRecordsCloseTheConnection(t *testing.T) {
	large := strings.Repeat("x", 40_000)
	flip := func(b []byte, at int) []byte {
		b[(at+len(b))%len(b)] ^= 1
		return b
	}
	for name, tt := range map[string]struct {
		sent func(p recordPeer, first []byte, c *Conn) []byte
		want error
	}{
		"modified payload": {func(p recordPeer, _ []byte, _ *Conn) []byte { return flip(p.message("bad"), 4) }, ErrProtocol},
		"modified tag":     {func(p recordPeer, _ []byte, _ *Conn) []byte { return flip(p.message("bad"), -1) }, ErrProtocol},
		"modified length":  {func(p recordPeer, _ []byte, _ *Conn) []byte { return flip(p.message("bad"), 1) }, ErrProtocol},
		"modified form":    {func(p recordPeer, _ []byte, _ *Conn) []byte { return flip(p.message("bad"), 0) }, ErrProtocol},
		"modified large":   {func(p recordPeer, _ []byte, _ *Conn) []byte { return flip(p.message(large), 30_000) }, ErrProtocol},
		"modified end of a large frame": {func(p recordPeer, _ []byte, _ *Conn) []byte {
			wire := encode(frames(large + large))
			return append(p.seal(wire[:50_000]), flip(p.seal(wire[50_000:]), 100)...)
		}, ErrProtocol},
		"replayed": {func(_ recordPeer, first []byte, _ *Conn) []byte { return first }, ErrProtocol},
		"reordered": {func(p recordPeer, _ []byte, _ *Conn) []byte {
			second := p.message("second")
			return append(p.message("third"), second...)
		}, ErrProtocol},
		"reflected": {func(_ recordPeer, _ []byte, c *Conn) []byte {
			own := recordPeer{Session: c.records.Session}
			own.message("first") // so that the next one has the expected number
			return own.message("bad")
		}, ErrProtocol},
		"from another connection": {func(recordPeer, []byte, *Conn) []byte {
			other, _ := openForRawRecords(t, pipe, router)
			other.message("first")
			return other.message("bad")
		}, ErrProtocol},
		"unencrypted":      {func(recordPeer, []byte, *Conn) []byte { return encode(frames(large[:100])) }, ErrProtocol},
		"empty":            {func(recordPeer, []byte, *Conn) []byte { return encode(frames(large[:16])) }, ErrProtocol},
		"oversized":        {func(recordPeer, []byte, *Conn) []byte { return appendHeader(nil, 0, record.MaxPayload+17) }, ErrTooLarge},
		"truncated header": {func(p recordPeer, _ []byte, _ *Conn) []byte { return p.message(large)[:5] }, io.ErrUnexpectedEOF},
		"truncated":        {func(p recordPeer, _ []byte, _ *Conn) []byte { return p.message("bad")[:20] }, io.ErrUnexpectedEOF},
		"truncated large":  {func(p recordPeer, _ []byte, _ *Conn) []byte { return p.message(large)[:40_020] }, io.ErrUnexpectedEOF},
		"truncated message": {func(p recordPeer, _ []byte, _ *Conn) []byte {
			return p.seal(encode(frames("bad", "rest"))[:5])
		}, io.ErrUnexpectedEOF},
		"bad frame inside": {func(p recordPeer, _ []byte, _ *Conn) []byte { return p.seal([]byte{0xff, 0}) }, ErrProtocol},
		"message above the limit": {func(p recordPeer, _ []byte, _ *Conn) []byte {
			return p.seal(appendHeader(nil, 0, DefaultMessage+1))
		}, ErrTooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			p, c := openForRawRecords(t, tcp, router)
			first := p.message("first")
			wire := slices.Concat(first, tt.sent(p, first, c))
			r := newTape()
			c.Start(r)
			write(t, p, wire)
			if tt.want == io.ErrUnexpectedEOF {
				p.Close()
			}
			if err := r.end(t); !errors.Is(err, tt.want) {
				t.Errorf("%v, want %v", err, tt.want)
			}
			sameMessage(t, r.message(t), "first")
			if len(r.got) > 0 {
				t.Errorf("delivered %.20q", <-r.got)
			}
			if got, _ := io.ReadAll(p); len(got) > 0 {
				t.Errorf("answered % x", got)
			}
		})
	}
}

// A server may send records right behind READY, so the handshake reads them too.
func TestRecordsThatArriveWithTheHandshake(t *testing.T) {
	p, c := openForRawRecords(t, tcp, router)
	wire := append(p.message("one"), p.message("two")...)
	c.reading.leftover = bytes.Clone(wire[:len(wire)-5])
	r := newTape()
	c.Start(r)
	sameMessage(t, r.message(t), "one")
	write(t, p, wire[len(wire)-5:])
	sameMessage(t, r.message(t), "two")
}

func TestBudgetCountsPartialRecords(t *testing.T) {
	cfg := router
	cfg.Unfinished = NewBudget(100_000)
	body := strings.Repeat("x", 60_000)
	begin := func() (p recordPeer, rest []byte, r *recorder) {
		p, c := openForRawRecords(t, pipe, cfg)
		r = newTape()
		c.Start(r)
		wire := p.message(body)
		write(t, p, wire[:100])
		write(t, p, wire[100:101]) // a pipe has no buffer, so the first part has been counted
		return p, wire[101:], r
	}
	_, _, stalled := begin()
	p, rest, r := begin()
	if err := stalled.end(t); !errors.Is(err, ErrUnfinished) {
		t.Errorf("the record that stalled: %v", err)
	}
	write(t, p, rest)
	sameMessage(t, r.message(t), body)
	cfg.Unfinished.wait(t, func(used int64) bool { return used == 0 })
}

func TestBudgetOfOneMessageIsEnoughWithRecords(t *testing.T) {
	for _, limit := range []int{20_000, 300_000} {
		cfg := router
		cfg.Limits.Message, cfg.Unfinished = int64(limit), NewBudget(int64(limit))
		p, c := openForRawRecords(t, pipe, cfg)
		r := newTape()
		c.Start(r)
		body := strings.Repeat("x", limit)
		for payload := range slices.Chunk(bytes.Repeat(encode(frames(body)), 3), record.MaxPayload) {
			for part := range slices.Chunk(p.seal(payload), 10_000) {
				write(t, p, part)
			}
		}
		for range 3 {
			sameMessage(t, r.message(t), body)
		}
	}
}

// progressRecorder counts the calls of Receiving.
type progressRecorder struct {
	*recorder
	receiving chan struct{}
}

func (p progressRecorder) Receiving(*Conn) { p.receiving <- struct{}{} }

func TestPartialRecordCountsAsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, c := openForRawRecords(t, pipe, router)
		r := progressRecorder{newTape(), make(chan struct{}, 100)}
		c.Start(r)
		wire := p.message(strings.Repeat("x", 60_000))
		for part := range slices.Chunk(wire[:20_000], 2000) {
			write(t, p, part)
			<-time.After(time.Second)
		}
		if in, _ := c.Moved(); len(r.receiving) != 10 || in != 20_000 || len(r.got) > 0 {
			t.Errorf("%d calls of Receiving, %d bytes received, %d messages", len(r.receiving), in, len(r.got))
		}
	})
}

func TestPingTimeoutWithRecords(t *testing.T) {
	ping := unhex(t, "0407 0450494e47 000a") // announces more traffic within 1 s
	for name, after := range map[string]int{"nothing": 0, "part of a record": 5, "a record": 23} {
		synctest.Test(t, func(t *testing.T) {
			p, c := openForRawRecords(t, pipe, router)
			r := newTape()
			c.Start(r)
			write(t, p, append(p.seal(ping), p.message("one")[:after]...))
			readRecord(t, p) // PONG
			<-time.After(2 * time.Second)
			if silent := len(r.closed) > 0 && errors.Is(<-r.closed, ErrSilent); silent != (after == 0) {
				t.Errorf("PING and %s: timed out is %v", name, silent)
			}
		})
	}
}

// scriptedConn returns wire in reads of random sizes, and then io.EOF.
type scriptedConn struct {
	net.Conn
	wire []byte
	rnd  *rand.Rand
}

func (s *scriptedConn) Read(b []byte) (int, error) {
	if len(s.wire) == 0 {
		return 0, io.EOF
	}
	n := copy(b[:min(len(b), 1+s.rnd.IntN(1<<s.rnd.IntN(19)))], s.wire)
	s.wire = s.wire[n:]
	return n, nil
}

// collector is a Handler that encodes all messages again.
type collector struct {
	quiet
	stream []byte
}

func (c *collector) Receive(_ *Conn, b *Batch) {
	for i := range b.Len() {
		c.stream = append(c.stream, encode(b.Message(i))...)
	}
}

// FuzzRecordStream cuts a stream of messages into records and reads at random, and overwrites the
// wire at one offset. The reader must deliver exactly the messages that end before the first
// changed record.
func FuzzRecordStream(f *testing.F) {
	for seed := range long.Pick[uint64](10, 40) {
		f.Add(seed, uint32(0), []byte{})
		f.Add(seed, uint32(seed*seed*97), []byte{byte(seed)})
	}
	f.Add(uint64(1), uint32(0), []byte("\x02\xff\xff\xff\xff\xff\xff\xff\xff"))
	source := randomBytes(2 * firstBodyAlloc)
	derive := func(info string) (key [32]byte) {
		copy(key[:], info[len(info)-6:])
		return key
	}
	f.Fuzz(func(t *testing.T, seed uint64, offset uint32, junk []byte) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		stream, ends := randomStream(rnd, source)
		sender := record.NewSession(record.AES256GCM, derive, false)
		var wire []byte
		recordEnds := [][2]int{} // in wire and in stream
		for at := 0; at < len(stream); {
			n := min(1+rnd.IntN(1<<rnd.IntN(20)), record.MaxPayload, len(stream)-at)
			wire = sender.Seal(wire, stream[at:at+n])
			at += n
			recordEnds = append(recordEnds, [2]int{len(wire), at})
		}
		changed := bytes.Clone(wire)
		copy(changed[int(offset%uint32(len(wire))):], junk)
		intact, from := 0, 0
		for _, end := range recordEnds {
			if !bytes.Equal(wire[from:end[0]], changed[from:end[0]]) {
				break
			}
			from, intact = end[0], end[1]
		}
		after, _ := slices.BinarySearch(ends, intact+1)

		got, limits := new(collector), Limits{}.withDefaults()
		c := &Conn{netConn: &scriptedConn{wire: changed, rnd: rnd}, handler: got, limits: limits.ofFrames()}
		c.records = &recordLayer{Session: record.NewSession(record.AES256GCM, derive, true)}
		r := newReader(c)
		defer r.free()
		err := r.read()
		if want := stream[:ends[after-1]]; !bytes.Equal(got.stream, want) {
			t.Errorf("delivered %d bytes, want %d (%v)", len(got.stream), len(want), err)
		}
		if (err == io.EOF) != (intact == len(stream)) {
			t.Errorf("%d of %d bytes are intact: %v", intact, len(stream), err)
		}
	})
}

// randomStream returns encoded messages and series of them, and 0 and the offsets of their ends.
func randomStream(rnd *rand.Rand, source []byte) (stream []byte, ends []int) {
	ends = []int{0}
	add := func(msg [][]byte) {
		stream = append(stream, encode(msg)...)
		ends = append(ends, len(stream))
	}
	for range 1 + rnd.IntN(12) {
		add(randomMessage(rnd, source))
		if rnd.IntN(4) == 0 {
			for i := range rnd.IntN(2000) {
				seq := 65_000 + i
				add([][]byte{{0xaa, 0xa1, 2, 2, byte(seq >> 8), byte(seq)}, source[i:][:64]})
			}
		}
	}
	return stream, ends
}
