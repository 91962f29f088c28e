package link

import (
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func ping(t testing.TB, ttl, context string) []byte {
	body := append([]byte("\x04PING"), unhex(t, ttl)...)
	body = append(body, context...)
	return append(appendHeader(nil, flagCommand, len(body)), body...)
}

func TestPingIsAnsweredAndNotDelivered(t *testing.T) {
	client, _, r := openForRawPeer(t, router)
	for context, echoed := range map[string]string{
		"": "", "ctx": "ctx", "sixteen bytes ok": "sixteen bytes ok", "seventeen is much": "seventeen is muc",
	} {
		write(t, client, ping(t, "0000", context))
		expect(t, client, appendPong(nil, []byte(echoed)))
	}
	expectVector := unhex(t, "040804504f4e47637478")
	write(t, client, unhex(t, "040a0450494e47012c637478"))
	expect(t, client, expectVector)
	write(t, client, encode(frames("message")))
	sameMessage(t, r.message(t), "message")
}

// libzmq may send PING between the frames of a message.
func TestPingWithinAMessage(t *testing.T) {
	client, _, r := openForRawPeer(t, router)
	whole := encode(frames("one", "two"))
	write(t, client, append(append(whole[:5:5], ping(t, "0000", "")...), whole[5:]...))
	expect(t, client, appendPong(nil, nil))
	sameMessage(t, r.message(t), "one", "two")
}

// stuck is a Handler whose Receive blocks.
type stuck struct {
	*recorder
	entered, leave chan struct{}
}

func (s stuck) Receive(*Conn, *Batch) {
	s.entered <- struct{}{}
	<-s.leave
}

func TestPingIsAnsweredBeforeABlockingReceive(t *testing.T) {
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	defer d.Close()
	s := stuck{newTape(), make(chan struct{}), make(chan struct{})}
	a.Start(s)
	defer a.Close()
	defer close(s.leave)
	deadline(t, client)
	write(t, client, append(encode(frames("message")), ping(t, "0000", "now")...))
	next(t, s.entered, "Receive")
	expect(t, client, appendPong(nil, []byte("now")))
}

func TestPongsDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		d, a := shake(t, client, server, dealer, router)
		r := newTape()
		a.Start(r)
		for range 10 * maxPongs { // the peer never reads the answers
			write(t, client, ping(t, "0000", "sixteen bytes ok"))
			synctest.Wait()
		}
		a.queue.mu.Lock()
		if n := a.queue.outbox.pongs; n > maxPongs {
			t.Errorf("%d PONGs are waiting", n)
		}
		a.queue.mu.Unlock()
		a.Close()
		d.Close()
		r.end(t)
	})
}

// The time that a PING announces counts until the next traffic, and only once.
func TestPingAnnouncesTheNextTraffic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		d, a := shake(t, client, server, dealer, router)
		go io.Copy(io.Discard, client)
		r := newTape()
		a.Start(r)
		for _, between := range []time.Duration{2 * time.Second, 0} { // the message arrives in its own read, or together with PING
			write(t, client, ping(t, "001e", "")) // 3 s
			<-time.After(between)
			write(t, client, encode(frames("traffic")))
			<-time.After(time.Hour)
			write(t, client, append(ping(t, "001e", ""), encode(frames("traffic"))...))
			<-time.After(time.Hour)
		}
		began := time.Now()
		write(t, client, append(encode(frames("traffic")), ping(t, "001e", "")...))
		if err := r.end(t); !errors.Is(err, ErrSilent) {
			t.Errorf("%v, want ErrSilent", err)
		}
		if d := time.Since(began); d != 3*time.Second {
			t.Errorf("closed after %v, want 3 s", d)
		}
		d.Close()
	})
}

func TestPingWithoutTTLClearsTheTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		d, a := shake(t, client, server, dealer, router)
		go io.Copy(io.Discard, client)
		r := newTape()
		a.Start(r)
		write(t, client, ping(t, "0001", ""))
		write(t, client, ping(t, "0000", ""))
		<-time.After(time.Hour)
		write(t, client, encode(frames("still here")))
		sameMessage(t, r.message(t), "still here")
		a.Close()
		r.end(t)
		d.Close()
	})
}

func TestOtherCommands(t *testing.T) {
	var refused *PeerError
	for name, tt := range map[string]struct {
		wire  string
		check func(error) bool
	}{
		"ERROR":               {"040a054552524f5203343030", func(err error) bool { return errors.As(err, &refused) && refused.Reason == "400" }},
		"PING without a ttl":  {"0405 0450494e47", func(err error) bool { return errors.Is(err, ErrProtocol) }},
		"name cut short":      {"0402 0450", func(err error) bool { return errors.Is(err, ErrProtocol) }},
		"PONG":                {"040804504f4e47637478", nil},
		"unknown":             {"0404 03666f6f", nil},
		"SUBSCRIBE":           {"040c 09535542534352494245 aaa2", nil},
		"ping in lower case":  {"0407 0470696e670000", nil},
		"name of zero length": {"0401 00", nil},
	} {
		t.Run(name, func(t *testing.T) {
			client, _, r := openForRawPeer(t, router)
			write(t, client, append(unhex(t, tt.wire), encode(frames("next"))...))
			if tt.check == nil {
				sameMessage(t, r.message(t), "next")
			} else if err := r.end(t); !tt.check(err) {
				t.Errorf("ended with %v", err)
			}
		})
	}
}
