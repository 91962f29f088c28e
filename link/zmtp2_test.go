package link

import (
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// zmtp2Greeting returns what a DEALER or ROUTER with ZMTP 2.0 sends before its messages.
func zmtp2Greeting(number byte, id string) []byte {
	b := append([]byte(signature), zmtp2Revision, number)
	return append(appendHeader(b, 0, len(id)), id...)
}

const (
	numberOfDealer = 5
	numberOfRouter = 6
)

// opens runs Open for an accepted connection.
func opens(t *testing.T, server net.Conn, cfg Config) <-chan *Conn {
	opened := make(chan *Conn, 1)
	go func() {
		c, err := Open(server, true, cfg)
		if err != nil {
			t.Error(err)
		}
		opened <- c
	}()
	return opened
}

// converse sends a message in each direction.
func converse(t *testing.T, c *Conn, peer net.Conn) {
	t.Helper()
	r := newTape()
	c.Start(r)
	write(t, peer, encode(frames("hello", strings.Repeat("x", 300))))
	sameMessage(t, r.message(t), "hello", strings.Repeat("x", 300))
	c.Queue([]byte("head"), frames("content"))
	c.Flush()
	expect(t, peer, encode(frames("head", "content")))
	write(t, peer, []byte("\x04\x05\x04PING")) // ZMTP 2.0 has no commands
	if err := r.end(t); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a command: %v", err)
	}
}

func TestZMTP2DealerConnects(t *testing.T) {
	id := string(dealerID)
	hello := zmtp2Greeting(numberOfDealer, id)
	answer := zmtp2Greeting(numberOfRouter, string(routerID))
	for name, talk := range map[string]func(t *testing.T, client net.Conn){
		"at once": func(t *testing.T, client net.Conn) {
			write(t, client, hello)
			expect(t, client, answer)
		},
		"step by step, as NetMQ": func(t *testing.T, client net.Conn) {
			first := []byte(signature)
			first[8] = byte(len(id) + 1) // a length that peers with ZMTP 1.0 expect
			write(t, client, first)
			expect(t, client, []byte(greetingPrefix))
			write(t, client, hello[majorAt:zmtp2GreetingSize])
			expect(t, client, answer[zmtp2SocketAt:zmtp2GreetingSize])
			write(t, client, hello[zmtp2GreetingSize:])
			expect(t, client, answer[zmtp2GreetingSize:])
		},
	} {
		t.Run(name, func(t *testing.T) {
			client, server := tcp(t)
			deadline(t, client)
			opened := opens(t, server, router)
			talk(t, client)
			c := next(t, opened, "Conn")
			if c.PeerSocket() != Dealer || string(c.PeerIdentity()) != id {
				t.Errorf("peer is %s %x", c.PeerSocket(), c.PeerIdentity())
			}
			converse(t, c, client)
		})
	}
}

// zmtp2Router accepts connections like an older ROUTER. Such a router mistakes the greeting of
// ZMTP 3 for its own version and finds an invalid frame in it.
func zmtp2Router(t *testing.T, namesVersion bool) (zre.Endpoint, <-chan net.Conn) {
	end, nl := silent(t)
	conns := make(chan net.Conn, 1)
	go func() {
		for {
			nc, err := nl.Accept()
			if err != nil {
				return
			}
			greeting := make([]byte, zmtp2GreetingSize)
			if _, err := nc.Read(greeting); err != nil || greeting[majorAt] != zmtp2Revision {
				if namesVersion {
					_, _ = nc.Write(zmtp2Greeting(numberOfRouter, "r"))
				}
				nc.Close()
				continue
			}
			conns <- nc
		}
	}()
	return end, conns
}

func TestDialsZMTP2Router(t *testing.T) {
	for name, namesVersion := range map[string]bool{"that names its version": true, "that hangs up first": false} {
		t.Run(name, func(t *testing.T) {
			end, conns := zmtp2Router(t, namesVersion)
			dialed := make(chan *Conn, 1)
			go func() {
				c, err := Dial(within(t), []zre.Endpoint{end}, dealer)
				if err != nil {
					t.Error(err)
				}
				dialed <- c
			}()
			nc := next(t, conns, "second connection")
			defer nc.Close()
			deadline(t, nc)
			write(t, nc, zmtp2Greeting(numberOfRouter, "r"))
			expect(t, nc, zmtp2Greeting(numberOfDealer, string(dealerID))[zmtp2GreetingSize:])
			c := next(t, dialed, "Conn")
			if c.PeerSocket() != Router || string(c.PeerIdentity()) != "r" {
				t.Errorf("peer is %s %q", c.PeerSocket(), c.PeerIdentity())
			}
			converse(t, c, nc)
		})
	}
}

// A connection that breaks in the handshake looks like an older ROUTER, but a node must still get ZMTP 3.
func TestABrokenHandshakeDoesNotDowngradeANode(t *testing.T) {
	inbox := router
	inbox.Acks = true
	inbox.Divert = func(nc net.Conn, _ []byte) { nc.Close() }
	accepted := make(chan *Conn, 2)
	l, err := Listen(within(t), "127.0.0.1:0", inbox, func(c *Conn) { accepted <- c })
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	end, front := silent(t)
	go func() {
		for isFirst := true; ; isFirst = false {
			switch nc, err := front.Accept(); {
			case err != nil:
				return
			case isFirst:
				nc.Close()
			default:
				l.Serve(nc, func(c *Conn) { accepted <- c })
			}
		}
	}()
	c, err := Dial(within(t), []zre.Endpoint{end}, dealer)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if !c.PeerDiverts() {
		t.Error("PeerDiverts is false")
	}
	next(t, accepted, "the connection of ZMTP 2.0").Close()
	next(t, accepted, "the connection of ZMTP 3").Close()
}

func TestZMTP2Refusals(t *testing.T) {
	plain := Config{Socket: Router, Accept: []SocketType{Dealer}, CheckIdentity: func(id []byte) error {
		if string(id) == "bad" {
			return errors.New("not one of ours")
		}
		return nil
	}}
	secure := Config{Socket: Router, Curve: &Curve{Cert: newCert(t)}}
	greet := string(zmtp2Greeting(numberOfDealer, "")[:zmtp2GreetingSize])
	for name, tt := range map[string]struct {
		cfg  Config
		sent string
		want error
	}{
		"by a secure node":          {secure, string(zmtp2Greeting(numberOfDealer, "id")), ErrMechanism},
		"by a SUB":                  {Config{Socket: Sub}, string(zmtp2Greeting(1, "id")), ErrGreeting},
		"socket type SUB":           {plain, string(zmtp2Greeting(2, "id")), ErrSocketType},
		"unknown socket type":       {plain, string(zmtp2Greeting(9, "id")), ErrSocketType},
		"identity the owner denies": {plain, string(zmtp2Greeting(numberOfDealer, "bad")), ErrIdentity},
		"identity of 256 bytes":     {plain, string(zmtp2Greeting(numberOfDealer, strings.Repeat("i", 256))), ErrIdentity},
		"identity of 2^64-1 bytes":  {plain, greet + "\x02\xff\xff\xff\xff\xff\xff\xff\xff", ErrIdentity},
		"identity with MORE":        {plain, greet + "\x01\x02", ErrProtocol},
		"command for an identity":   {plain, greet + "\x04\x02", ErrProtocol},
		"reserved flag":             {plain, greet + "\x08\x02", ErrProtocol},
	} {
		t.Run(name, func(t *testing.T) {
			if err := attempt(t, tt.cfg, []byte(tt.sent), false); !errors.Is(err, tt.want) {
				t.Errorf("%v, want %v", err, tt.want)
			}
		})
	}
}

func TestTruncatedZMTP2Handshake(t *testing.T) {
	whole := zmtp2Greeting(numberOfDealer, "identity")
	for n := range whole {
		if err := attempt(t, router, whole[:n], true); err == nil {
			t.Fatalf("connected after %d bytes", n)
		}
	}
}
