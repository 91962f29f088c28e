package link

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/go-zeromq/zmq4"
	"github.com/zyremesh/go-zyre/curve"
)

// bare is a CURVE client without a Conn: tests read and write its bytes.
type bare struct {
	net.Conn
	*curve.Session
}

// openForRawCurve opens the accepting end for a bare client.
func openForRawCurve(t *testing.T, cfg Config) (client bare, c *Conn, r *recorder) {
	t.Helper()
	cert, server := newCert(t), newCert(t)
	cfg.Curve = &Curve{Cert: server}
	nc, ours := tcp(t)
	opened := make(chan error, 1)
	go func() {
		var err error
		c, err = Open(ours, true, cfg)
		opened <- err
	}()
	deadline(t, nc)
	write(t, nc, greetingBytes("CURVE", 1))
	expect(t, nc, greetingBytes("CURVE", 0))
	k, err := curve.NewClient(cert, server.PublicKey(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	hello, err := k.Hello(nil)
	if err != nil {
		t.Fatal(err)
	}
	command := func(name string, data []byte) {
		b := appendHeader(nil, flagCommand, 1+len(name)+len(data))
		write(t, nc, append(append(append(b, byte(len(name))), name...), data...))
	}
	answer := func(name string) []byte {
		var header [2]byte
		if _, err := io.ReadFull(nc, header[:]); err != nil || header[0] != flagCommand {
			t.Fatalf("% x, %v", header, err)
		}
		body := make([]byte, header[1])
		if _, err := io.ReadFull(nc, body); err != nil || string(body[1:1+body[0]]) != name {
			t.Fatalf("%q, %v", body, err)
		}
		return body[1+body[0]:]
	}
	command(curve.CmdHello, hello)
	initiate, err := k.Initiate(nil, answer(curve.CmdWelcome), unhex(t, dealerReady)[2+6:])
	if err != nil {
		t.Fatal(err)
	}
	command(curve.CmdInitiate, initiate)
	_, session, err := k.Ready(answer(curve.CmdReady))
	if err != nil {
		t.Fatal(err)
	}
	if err := next(t, opened, "Conn"); err != nil {
		t.Fatal(err)
	}
	r = newTape()
	c.Start(r)
	t.Cleanup(c.Close)
	return bare{nc, session}, c, r
}

// frame seals a record and puts it into a frame with these outer flags.
func (b bare) frame(flags byte, record string) []byte {
	body := b.Seal(nil, []byte(record))
	return append(appendHeader(nil, flags, len(body)), body...)
}

func TestOuterFlagsOfRecordsAreIgnored(t *testing.T) {
	client, _, r := openForRawCurve(t, router)
	write(t, client, client.frame(flagCommand, "\x01one"))
	write(t, client, client.frame(flagMore, "\x00two"))
	sameMessage(t, r.message(t), "one", "two")
	body := client.Seal(nil, []byte("\x00long"))
	write(t, client, append([]byte{flagLong, 0, 0, 0, 0, 0, 0, 0, byte(len(body))}, body...))
	sameMessage(t, r.message(t), "long")
}

func TestCurvePing(t *testing.T) {
	client, _, r := openForRawCurve(t, Config{Socket: Router, Limits: Limits{Message: 1 << 10}})
	want := len("\x02\x04PONGctx") + curve.SealedOverhead
	for range 200 { // more than Limits.Message in total
		write(t, client, client.frame(0, "\x02\x04PING\x00\x00ctx"))
		got := make([]byte, shortHeader+want)
		if _, err := io.ReadFull(client, got); err != nil {
			t.Fatal(err)
		}
		record, err := client.Open(nil, got[shortHeader:])
		if err != nil || got[0] != 0 || string(record) != "\x02\x04PONGctx" {
			t.Fatalf("flags %#x, %q, %v", got[0], record, err)
		}
	}
	write(t, client, client.frame(0, "\x00after"))
	sameMessage(t, r.message(t), "after")
}

func TestBadCurveTrafficClosesTheConnection(t *testing.T) {
	limits := Limits{Message: 10_000, Frames: 3, Command: 1000}
	for name, tt := range map[string]struct {
		sent func(b bare) [][]byte
		want error
	}{
		"in clear":       {func(b bare) [][]byte { return [][]byte{encode(frames("hello"))} }, ErrProtocol},
		"the same twice": {func(b bare) [][]byte { f := b.frame(0, "\x01x"); return [][]byte{f, f} }, ErrProtocol},
		"swapped": {func(b bare) [][]byte {
			one, two := b.frame(0, "\x01x"), b.frame(0, "\x01y")
			return [][]byte{two, one}
		}, ErrProtocol},
		"damaged": {func(b bare) [][]byte {
			f := b.frame(0, "\x00x")
			f[len(f)-1] ^= 1
			return [][]byte{f}
		}, ErrProtocol},
		"too many frames": {func(b bare) [][]byte {
			return [][]byte{b.frame(flagCommand, "\x01"), b.frame(flagCommand, "\x01"), b.frame(flagCommand, "\x01"), b.frame(flagCommand, "\x00")}
		}, ErrTooLarge},
		"too large a message": {func(b bare) [][]byte {
			f := "\x01" + strings.Repeat("x", 6000)
			return [][]byte{b.frame(flagCommand, f), b.frame(flagCommand, f)}
		}, ErrTooLarge},
		"too large a command": {func(b bare) [][]byte {
			return [][]byte{b.frame(0, "\x02\x04PING\x00\x00"+strings.Repeat("x", 1000))}
		}, ErrTooLarge},
		"an announced giant": {func(bare) [][]byte { return [][]byte{{2, 0x7f, 255, 255, 255, 255, 255, 255, 255}} }, ErrTooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			client, _, r := openForRawCurve(t, Config{Socket: Router, Limits: limits})
			for _, b := range tt.sent(client) {
				write(t, client, b)
			}
			if err := r.end(t); !errors.Is(err, tt.want) {
				t.Errorf("%v, want %v", err, tt.want)
			}
			if got, err := io.ReadAll(client); len(got) > 0 {
				t.Errorf("answered % x, %v", got, err)
			}
		})
	}
}

func TestMessageAtTheLimitFitsUnderCurve(t *testing.T) {
	client, _, r := openForRawCurve(t, Config{Socket: Router, Limits: Limits{Message: 40_000}})
	body := strings.Repeat("x", 20_000)
	write(t, client, append(client.frame(0, "\x01"+body), client.frame(0, "\x00"+body)...))
	sameMessage(t, r.message(t), body, body)
}

// FuzzCurveTraffic sends any record with the right keys, splits it into two reads, and may
// change one byte.
func FuzzCurveTraffic(f *testing.F) {
	f.Add([]byte("\x00hello"), uint16(10), uint16(0), byte(0))
	f.Add([]byte("\x02\x04PING\x00\x00"), uint16(3), uint16(40), byte(1))
	f.Add([]byte("\x02\x09SUBSCRIBEx"), uint16(99), uint16(0), byte(0))
	f.Add([]byte("\x00"), uint16(5), uint16(0), byte(flagCommand)) // the outer flags are ignored
	atClient, atServer := curveSessions(f)
	f.Fuzz(func(t *testing.T, record []byte, cut, at uint16, flip byte) {
		client, server := *atClient, *atServer
		writing, reading := &client, &server
		d := decoder{limits: Limits{Message: 1 << 16}.withDefaults(), boxes: curveBoxes{reading}, onCommand: func([]byte) error { return nil }, deliversSubscriptions: true}
		body := writing.Seal(nil, record)
		sent := append(appendHeader(nil, 0, len(body)), body...)
		sent[int(at)%len(sent)] ^= flip
		var b Batch
		at2 := min(int(cut), len(sent))
		rest, err := d.decode(&b, sent[:at2])
		if err == nil {
			_, err = d.decode(&b, append(bytes.Clone(rest), sent[at2:]...))
		}
		if err != nil && !errors.Is(err, ErrProtocol) && !errors.Is(err, ErrTooLarge) {
			t.Errorf("%v", err)
		}
		if outer := int(at)%len(sent) == 0; flip != 0 && !outer && b.Len() > 0 {
			t.Errorf("a changed record was delivered: %q", b.Message(0))
		}
	})
}

// curveSessions completes a handshake and returns the sessions of both ends.
func curveSessions(t testing.TB) (client, server *curve.Session) {
	t.Helper()
	cert, other := newCert(t), newCert(t)
	c, err := curve.NewClient(cert, other.PublicKey(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	s, err := curve.NewServer(other, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	hello, _ := c.Hello(nil) // the server's Initiate reports any earlier failure
	welcome, _ := s.Welcome(nil, hello)
	initiate, _ := c.Initiate(nil, welcome, nil)
	if _, _, err := s.Initiate(initiate); err != nil {
		t.Fatal(err)
	}
	ready, server, err := s.Ready(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, client, err = c.Ready(ready)
	if err != nil {
		t.Fatal(err)
	}
	return client, server
}

// fakeMechanism is a mechanism with all that CURVE needs: its record layer changes the length of a
// body, hides the flags, and counts records.
type fakeMechanism struct{ nullMechanism }

func (fakeMechanism) session(cfg *Config, _ netip.AddrPort) session {
	return &backwardsSession{cfg: cfg}
}

type backwardsSession struct {
	nullSession
	sent, read byte
}

func (s *backwardsSession) Type() zmq4.SecurityType { return zmq4.NullSecurity }
func (s *backwardsSession) boxes() boxes            { return s }

func (s *backwardsSession) overhead() int { return 1 }

func (s *backwardsSession) seal(dst, record []byte) []byte {
	dst = appendHeader(dst, 0, 1+len(record))
	dst = append(dst, s.sent)
	s.sent++
	return append(dst, reversed(record)...)
}

func (s *backwardsSession) open(dst, body []byte) ([]byte, error) {
	if len(body) < 2 || body[0] != s.read {
		return dst, errors.New("a record out of order")
	}
	s.read++
	return append(dst, reversed(body[1:])...), nil
}

func reversed(b []byte) []byte {
	b = bytes.Clone(b)
	slices.Reverse(b)
	return b
}

func secured(cfg Config) Config {
	cfg.mechanism = fakeMechanism{}
	return cfg
}

func TestBoxesCarryMessagesOfAnySize(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, secured(dealer), secured(router))
		large := bytes.Repeat([]byte("0123456789"), 70_000)
		sizes := []int{0, 1, 253, 254, 255, 256, 5000, 16 << 10, 65_000, 700_000}
		for _, n := range sizes {
			e.d.Queue([]byte("copied"), [][]byte{large[:n], nil, large[:n]})
			e.d.queueShared([]byte("shared"), [][]byte{large[:n], large[:1]})
		}
		e.d.Flush()
		want := 0
		for _, n := range sizes {
			body := string(large[:n])
			sameMessage(t, e.aTape.message(t), "copied", body, "", body)
			sameMessage(t, e.aTape.message(t), "shared", body, string(large[:1]))
			want += 2*len("copied") + 3*n + 1
		}
		if got := e.dTape.written(t, 2*len(sizes)); got != want {
			t.Errorf("%d bytes reported as written, want %d", got, want)
		}
	})
}

func TestCommandsAreSentInBoxes(t *testing.T) {
	e := connect(t, tcp, secured(dealer), secured(router))
	e.d.queue.mu.Lock()
	e.d.queue.outbox.write(unhex(t, "040a0450494e470000637478"), 12)
	e.d.queue.mu.Unlock()
	e.d.Queue([]byte("after"), nil)
	e.d.Flush()
	sameMessage(t, e.aTape.message(t), "after")
	e.a.Queue([]byte("after PONG"), nil)
	e.a.Flush()
	sameMessage(t, e.dTape.message(t), "after PONG")
}

func TestBadBoxClosesTheConnection(t *testing.T) {
	client, _, r := openForRawPeer(t, secured(router))
	write(t, client, unhex(t, "0003 070000"))
	if err := r.end(t); !errors.Is(err, ErrProtocol) {
		t.Errorf("%v, want ErrProtocol", err)
	}
}
