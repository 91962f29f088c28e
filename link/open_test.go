package link

import (
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"
)

// attempt opens the accepting end of a connection whose peer sends these bytes and nothing
// more.
func attempt(t *testing.T, cfg Config, sent []byte, hangUp bool) error {
	t.Helper()
	client, server := tcp(t)
	write(t, client, sent)
	if hangUp {
		if err := client.(*net.TCPConn).CloseWrite(); err != nil {
			t.Fatal(err)
		}
	}
	c, err := Open(server, true, cfg)
	if err == nil {
		c.Close()
	} else if _, err := server.Write([]byte{0}); !errors.Is(err, net.ErrClosed) {
		t.Error("the connection was left open")
	}
	return err
}

// ready returns a READY command with this metadata.
func ready(metadata string) string {
	body := "\x05READY" + metadata
	return string(appendHeader(nil, flagCommand, len(body))) + body
}

func TestHandshakeOnTheWire(t *testing.T) {
	t.Parallel()
	client, server := tcp(t)
	deadline(t, client)
	opened := make(chan *Conn, 1)
	go func() {
		c, err := Open(server, true, Config{Socket: Router})
		if err != nil {
			t.Error(err)
		}
		opened <- c
	}()
	// The accepting end speaks first. Its greeting suits a peer of version 3.0.
	expect(t, client, greetingBytes("NULL", 0))
	// libzmq writes the length of its identity into the padding.
	hello := greetingBytes("NULL", 1)
	hello[8] = 0x12
	write(t, client, hello)
	expect(t, client, unhex(t, routerReady))
	write(t, client, unhex(t, dealerReady))
	c := next(t, opened, "Conn")
	defer c.Close()
	if c.PeerSocket() != Dealer || string(c.PeerIdentity()) != string(unhex(t, "01000102030405060708090a0b0c0d0e0f")) {
		t.Errorf("peer is %s %x", c.PeerSocket(), c.PeerIdentity())
	}
	if c.Local().String() != server.LocalAddr().String() || c.Remote().String() != client.LocalAddr().String() {
		t.Errorf("%v to %v", c.Local(), c.Remote())
	}
}

// The first messages may arrive in the same packet as READY.
func TestDataAfterTheHandshakeIsNotLost(t *testing.T) {
	for _, size := range []int{1, 200, 5000} {
		client, server := tcp(t)
		body := strings.Repeat("x", size)
		sent := append(greetingBytes("NULL", 0), unhex(t, dealerReady)...)
		sent = append(sent, encode(frames("first", body))...)
		write(t, client, append(sent, encode(frames("second"))...))
		c, err := Open(server, true, router)
		if err != nil {
			t.Fatal(err)
		}
		r := newTape()
		c.Start(r)
		sameMessage(t, r.message(t), "first", body)
		sameMessage(t, r.message(t), "second")
		c.Close()
		r.end(t)
	}
}

func TestHandshakeRefusals(t *testing.T) {
	greet := string(greetingBytes("NULL", 0))
	old := greetingBytes("NULL", 0)
	old[majorAt] = 2
	footless := greetingBytes("NULL", 0)
	footless[9] = 0
	dealerType := string(appendProperty(nil, socketProperty, "DEALER"))
	for name, tt := range map[string]struct {
		sent string
		want error
	}{
		"HTTP":                       {"GET / HTTP/1.1\r\n\r\n", ErrGreeting},
		"one wrong byte":             {"\x00", ErrGreeting},
		"no end of signature":        {string(footless), ErrGreeting},
		"ZMTP 2":                     {string(old[:11]), ErrGreeting},
		"PLAIN":                      {string(greetingBytes("PLAIN", 0)), ErrMechanism},
		"CURVE":                      {string(greetingBytes("CURVE", 1)), ErrMechanism},
		"null in lower case":         {string(greetingBytes("null", 0)), ErrMechanism},
		"message first":              {greet + string(encode(frames("hi"))), ErrProtocol},
		"READY with MORE":            {greet + "\x05\x06\x05READY", ErrProtocol},
		"reserved flag":              {greet + "\x0c\x06\x05READY", ErrProtocol},
		"empty command":              {greet + "\x04\x00", ErrProtocol},
		"truncated command name":     {greet + "\x04\x03\x05RE", ErrProtocol},
		"another command":            {greet + "\x04\x06\x05HELLO", ErrProtocol},
		"lower-case command":         {greet + "\x04\x06\x05ready", ErrProtocol},
		"READY without properties":   {greet + ready(""), ErrMetadata},
		"property cut short":         {greet + ready("\x0bSock"), ErrMetadata},
		"property of 2 GiB":          {greet + ready("\x01A\x7f\xff\xff\xff"), ErrMetadata},
		"frame of 2^63-1 bytes":      {greet + "\x06\x7f\xff\xff\xff\xff\xff\xff\xff", ErrTooLarge},
		"frame of 2^64-1 bytes":      {greet + "\x06\xff\xff\xff\xff\xff\xff\xff\xff", ErrTooLarge},
		"command above the limit":    {greet + "\x06\x00\x00\x00\x00\x00\x00\x20\x01", ErrTooLarge},
		"socket type STREAM":         {greet + ready(string(appendProperty(nil, socketProperty, "STREAM"))), ErrSocketType},
		"socket type empty":          {greet + ready(string(appendProperty(nil, socketProperty, ""))), ErrMetadata},
		"socket type SUB":            {greet + ready(string(appendProperty(nil, socketProperty, "SUB"))), ErrSocketType},
		"socket type not accepted":   {greet + ready(string(appendProperty(nil, socketProperty, "REQ"))), ErrSocketType},
		"identity of 256 bytes":      {greet + ready(dealerType+string(appendProperty(nil, identityProperty, strings.Repeat("i", 256)))), ErrIdentity},
		"identity the owner refuses": {greet + ready(dealerType+string(appendProperty(nil, identityProperty, "bad"))), ErrIdentity},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{Socket: Router, Accept: []SocketType{Dealer}, CheckIdentity: func(id []byte) error {
				if string(id) == "bad" {
					return errors.New("not one of ours")
				}
				return nil
			}}
			err := attempt(t, cfg, []byte(tt.sent), false)
			if !errors.Is(err, tt.want) {
				t.Errorf("%v, want %v", err, tt.want)
			} else if !strings.HasPrefix(err.Error(), tt.want.Error()) {
				t.Errorf("%q does not begin with what is wrong", err)
			}
		})
	}
}

func TestTruncatedHandshake(t *testing.T) {
	whole := append(greetingBytes("NULL", 0), unhex(t, dealerReady)...)
	for n := range whole {
		if err := attempt(t, router, whole[:n], true); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Fatalf("after %d bytes: %v, want unexpected EOF", n, err)
		}
	}
	if err := attempt(t, router, whole, true); err != nil {
		t.Fatal(err)
	}
}

func TestHandshakeByteByByte(t *testing.T) {
	client, server := pipe(t) // each write arrives in its own read
	go io.Copy(io.Discard, client)
	go func() {
		for _, b := range append(greetingBytes("NULL", 0), unhex(t, dealerReady)...) {
			client.Write([]byte{b})
		}
	}()
	c, err := Open(server, true, router)
	if err != nil {
		t.Fatal(err)
	}
	c.Close()
	client.Close()
}

func TestErrorCommandCarriesItsReason(t *testing.T) {
	sent := append(greetingBytes("NULL", 0), unhex(t, "040a054552524f5203343030")...)
	var refused *PeerError
	if err := attempt(t, router, sent, false); !errors.As(err, &refused) || refused.Reason != "400" {
		t.Errorf("%v, want the peer's reason 400", err)
	}
	sent = append(greetingBytes("NULL", 0), unhex(t, "0406054552524f52")...)
	if err := attempt(t, router, sent, false); !errors.As(err, &refused) || refused.Reason != "" {
		t.Errorf("%v, want an empty reason", err)
	}
}

func TestSilentHandshakeEnds(t *testing.T) {
	for name, sent := range map[string][]byte{
		"from the start":      nil,
		"within the greeting": greetingBytes("NULL", 0)[:30],
		"after the greeting":  greetingBytes("NULL", 0),
	} {
		t.Run(name, func(t *testing.T) {
			cfg := Config{Socket: Router, Limits: Limits{Handshake: 20 * time.Millisecond}}
			if err := attempt(t, cfg, sent, false); !errors.Is(err, ErrTimeout) {
				t.Errorf("%v, want ErrTimeout", err)
			}
		})
	}
}

func TestInvalidConfig(t *testing.T) {
	for name, cfg := range map[string]Config{
		"no socket type":      {},
		"unknown socket type": {Socket: "STREAM"},
		"long identity":       {Socket: Dealer, Identity: make([]byte, 256)},
		"reserved identity":   {Socket: Dealer, Identity: []byte{0, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			if err := attempt(t, cfg, nil, false); !errors.Is(err, ErrConfig) {
				t.Errorf("Open: %v, want ErrConfig", err)
			}
			if _, err := Listen(within(t), "127.0.0.1:0", cfg, nil); !errors.Is(err, ErrConfig) {
				t.Errorf("Listen: %v, want ErrConfig", err)
			}
			if _, err := Dial(within(t), nil, cfg); !errors.Is(err, ErrConfig) {
				t.Errorf("Dial: %v, want ErrConfig", err)
			}
		})
	}
}

// FuzzHandshake opens the accepting end for a client that sends anything.
func FuzzHandshake(f *testing.F) {
	greet := greetingBytes("NULL", 0)
	f.Add(append(greet[:64:64], unhex(f, dealerReady)...))
	f.Add(append(greet[:64:64], ready("")...))
	f.Add(append(greet[:64:64], ready("\x0bSocket-Type\x00\x00\x00\x06STREAM")...))
	f.Add(append(greet[:64:64], ready("\x01A\x7f\xff\xff\xff")...))
	f.Add(append(greet[:64:64], "\x06\x7f\xff\xff\xff\xff\xff\xff\xff\xff"...))
	f.Add(greetingBytes("CURVE", 1))
	f.Add([]byte("GET / HTTP/1.1\r\n\r\n"))
	f.Add(append(zmtp2Greeting(numberOfDealer, "identity"), encode(frames("head", "content"))...))
	f.Add(append(zmtp2Greeting(numberOfDealer, "")[:zmtp2GreetingSize], "\x02\xff\xff\xff\xff\xff\xff\xff\xff"...))
	f.Fuzz(func(t *testing.T, sent []byte) {
		client, server := net.Pipe()
		read := make(chan struct{})
		go func() {
			io.Copy(io.Discard, client)
			close(read)
		}()
		wrote := make(chan struct{})
		go func() {
			client.Write(sent)
			if len(sent)%2 == 0 {
				client.Close() // otherwise Open runs into its deadline
			}
			close(wrote)
		}()
		c, err := Open(server, true, Config{Socket: Router, Limits: Limits{Handshake: 5 * time.Millisecond}})
		if err == nil {
			if !Router.Compatible(c.PeerSocket()) {
				t.Errorf("opened for a %q", c.PeerSocket())
			}
			r := newTape()
			c.Start(r)
			<-wrote
			c.Close()
			r.end(t)
		}
		<-wrote
		client.Close()
		<-read
	})
}
