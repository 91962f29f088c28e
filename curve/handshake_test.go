package curve

import (
	"bytes"
	"crypto/rand"
	"errors"
	"math/big"
	"testing"
)

// handshake holds both sides of a handshake and the commands made so far.
type handshake struct {
	t                               testing.TB
	client                          *Client
	server                          *Server
	hello, welcome, initiate, ready []byte
	atClient, atServer              *Session
}

var (
	metaDealer = []byte("what the client says")
	metaRouter = []byte("what the server says")
)

func begin(t testing.TB) *handshake {
	t.Helper()
	h := &handshake{t: t}
	var err error
	if h.client, err = NewClient(vectorClient, vectorServer.PublicKey(), rand.Reader); err != nil {
		t.Fatal(err)
	}
	if h.server, err = NewServer(vectorServer, rand.Reader); err != nil {
		t.Fatal(err)
	}
	return h
}

// steps makes the first n of the four commands.
func (h *handshake) steps(n int) *handshake {
	h.t.Helper()
	for _, step := range []func() error{
		func() (err error) { h.hello, err = h.client.Hello(nil); return },
		func() (err error) { h.welcome, err = h.server.Welcome(nil, h.hello); return },
		func() (err error) { h.initiate, err = h.client.Initiate(nil, h.welcome, metaDealer); return },
		func() (err error) {
			if _, _, err = h.server.Initiate(h.initiate); err == nil {
				h.ready, h.atServer, err = h.server.Ready(nil, metaRouter)
			}
			return
		},
	}[:n] {
		if err := step(); err != nil {
			h.t.Fatal(err)
		}
	}
	return h
}

// sessions completes a handshake and returns the sessions of both sides.
func sessions(t testing.TB) (client, server *Session) {
	t.Helper()
	h := begin(t).steps(4)
	_, s, err := h.client.Ready(h.ready)
	if err != nil {
		t.Fatal(err)
	}
	return s, h.atServer
}

// damages calls each with damaged copies of a command.
func damages(cmd []byte, each func(what string, damaged []byte)) {
	for i := range cmd {
		flipped := bytes.Clone(cmd)
		flipped[i] ^= 1 << (i % 8)
		each("a flipped bit", flipped)
	}
	for _, n := range []int{0, 1, len(cmd) / 2, len(cmd) - 1} {
		each("cut short", cmd[:n:n])
	}
	each("longer", append(bytes.Clone(cmd), 0))
}

func TestDamagedCommandsAbortTheHandshake(t *testing.T) {
	padding := func(i int) bool { return i >= versionSize && i < versionSize+paddingSize }
	h := begin(t).steps(1)
	damages(h.hello, func(what string, damaged []byte) {
		if len(damaged) == len(h.hello) {
			for i := range damaged {
				if damaged[i] != h.hello[i] && padding(i) {
					return // padding may have any content
				}
			}
		}
		s := begin(t).server
		if out, err := s.Welcome(nil, damaged); !errors.Is(err, ErrHandshake) || len(out) > 0 {
			t.Errorf("HELLO, %s: %v, and an answer of %d bytes", what, err, len(out))
		}
		if _, err := s.Welcome(nil, h.hello); !errors.Is(err, ErrOrder) {
			t.Errorf("a second chance after %s: %v", what, err)
		}
	})
	damages(begin(t).steps(2).welcome, func(what string, damaged []byte) {
		c := begin(t).steps(1).client
		if out, err := c.Initiate(nil, damaged, nil); !errors.Is(err, ErrHandshake) || len(out) > 0 {
			t.Errorf("WELCOME, %s: %v, and an answer of %d bytes", what, err, len(out))
		}
	})
	size := len(begin(t).steps(3).initiate)
	for i := range size {
		h := begin(t).steps(3)
		h.initiate[i] ^= 0x80
		if _, _, err := h.server.Initiate(h.initiate); !errors.Is(err, ErrHandshake) {
			t.Errorf("INITIATE with byte %d changed: %v", i, err)
		}
		if _, _, err := h.server.Ready(nil, nil); !errors.Is(err, ErrOrder) {
			t.Errorf("READY after a bad INITIATE: %v", err)
		}
	}
	h = begin(t).steps(4)
	for i := range h.ready {
		h := begin(t).steps(4)
		h.ready[i] ^= 0x80
		if _, s, err := h.client.Ready(h.ready); !errors.Is(err, ErrHandshake) || s != nil {
			t.Errorf("READY with byte %d changed: %v", i, err)
		}
	}
	if _, _, err := h.client.Ready(h.ready[:readySize-1]); !errors.Is(err, ErrHandshake) {
		t.Errorf("READY cut short: %v", err)
	}
}

func TestCommandsOfAnotherHandshakeAreRefused(t *testing.T) {
	old, h := begin(t).steps(4), begin(t).steps(2)
	if _, err := h.client.Initiate(nil, old.welcome, nil); !errors.Is(err, ErrHandshake) {
		t.Errorf("replayed WELCOME: %v", err)
	}
	h = begin(t).steps(2)
	if _, _, err := h.server.Initiate(old.initiate); !errors.Is(err, ErrHandshake) {
		t.Errorf("replayed INITIATE: %v", err)
	}
	h = begin(t).steps(3)
	if _, _, err := h.client.Ready(old.ready); !errors.Is(err, ErrHandshake) {
		t.Errorf("replayed READY: %v", err)
	}
	// A replayed HELLO is answered, but only the client that made it could make an INITIATE for
	// that answer.
	s := begin(t).server
	if _, err := s.Welcome(nil, old.hello); err != nil {
		t.Fatal(err)
	}
	if _, _, err := s.Initiate(old.initiate); !errors.Is(err, ErrHandshake) {
		t.Errorf("replayed HELLO and INITIATE: %v", err)
	}
}

func TestWrongServerKey(t *testing.T) {
	c, err := NewClient(vectorClient, vectorClient.PublicKey(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	hello, err := c.Hello(nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := begin(t).server.Welcome(nil, hello); !errors.Is(err, ErrHandshake) {
		t.Errorf("%v", err)
	}
}

// claim makes the INITIATE of a lying client. It claims to own the key who, and by vouches for
// the keys that vouched returns.
func (h *handshake) claim(by *Cert, who Key, vouched func(c *Client) []byte) []byte {
	h.t.Helper()
	c := h.client
	n := randomNonce(nonceWelcome, h.welcome[:longNonce])
	plain, ok := c.hello.open(nil, h.welcome[longNonce:], &n)
	if !ok {
		h.t.Fatal("WELCOME does not open")
	}
	server, cookie := Key(plain[:keySize]), plain[keySize:]
	vouchKey, err := deriveSharedKey(by.secret, &server)
	if err != nil {
		h.t.Fatal(err)
	}
	long := counting(0xc0, longNonce)
	n = randomNonce(nonceVouch, long)
	box := append(append(append([]byte{}, who[:]...), long...), vouchKey.seal(nil, vouched(c), &n)...)
	both, err := deriveSharedKey(c.secret, &server)
	if err != nil {
		h.t.Fatal(err)
	}
	n = counterNonce(nonceInitiate, 2)
	out := append(append([]byte{}, cookie...), n[nonceSize-shortNonce:]...)
	return both.seal(out, box, &n)
}

func TestVouchIsChecked(t *testing.T) {
	attacker, err := New(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	victim := vectorClient.PublicKey()
	server := vectorServer.PublicKey()
	honest := func(c *Client) []byte { return append(append([]byte{}, c.public[:]...), server[:]...) }
	for name, tt := range map[string]struct {
		by      *Cert
		who     Key
		vouched func(c *Client) []byte
		good    bool
	}{
		"honest":            {vectorClient, victim, honest, true},
		"another's key":     {attacker, victim, honest, false},
		"for another link":  {vectorClient, victim, func(*Client) []byte { return append(append([]byte{}, victim[:]...), server[:]...) }, false},
		"to another server": {vectorClient, victim, func(c *Client) []byte { return append(append([]byte{}, c.public[:]...), victim[:]...) }, false},
		"key of low order":  {vectorClient, Key{}, honest, false},
		"cut short":         {vectorClient, victim, func(c *Client) []byte { return c.public[:] }, false},
	} {
		h := begin(t).steps(2)
		who, _, err := h.server.Initiate(h.claim(tt.by, tt.who, tt.vouched))
		switch {
		case tt.good && (err != nil || who != tt.who):
			t.Errorf("%s: %v, %v", name, who, err)
		case !tt.good && !errors.Is(err, ErrHandshake):
			t.Errorf("%s: let in: %v", name, err)
		}
	}
}

func TestLowOrderKeysAreRejected(t *testing.T) {
	one := Key{1}
	// 2^255 - 20 and 2^255 - 19 are -1 and 0 in the field.
	minusOne := new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), 255), big.NewInt(20))
	for _, bad := range []Key{one, littleEndian(minusOne), littleEndian(minusOne.Add(minusOne, big.NewInt(1)))} {
		c, err := NewClient(vectorClient, bad, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Hello(nil); !errors.Is(err, ErrKey) {
			t.Errorf("%x as the server's: %v", bad, err)
		}
		hello := begin(t).steps(1).hello
		copy(hello[versionSize+paddingSize:], bad[:])
		if _, err := begin(t).server.Welcome(nil, hello); !errors.Is(err, ErrHandshake) {
			t.Errorf("%x in HELLO: %v", bad, err)
		}
	}
}

func littleEndian(n *big.Int) (k Key) {
	n.FillBytes(k[:])
	for i := range len(k) / 2 {
		k[i], k[len(k)-1-i] = k[len(k)-1-i], k[i]
	}
	return k
}

func TestHandshakeStepsMustRunInOrder(t *testing.T) {
	h := begin(t)
	if _, err := h.client.Initiate(nil, nil, nil); !errors.Is(err, ErrOrder) {
		t.Errorf("INITIATE first: %v", err)
	}
	if _, _, err := h.client.Ready(nil); !errors.Is(err, ErrOrder) {
		t.Errorf("READY first: %v", err)
	}
	if _, _, err := h.server.Initiate(nil); !errors.Is(err, ErrOrder) {
		t.Errorf("server's INITIATE first: %v", err)
	}
	if _, _, err := h.server.Ready(nil, nil); !errors.Is(err, ErrOrder) {
		t.Errorf("server's READY first: %v", err)
	}
	h.steps(4)
	if _, err := h.client.Hello(nil); !errors.Is(err, ErrOrder) {
		t.Errorf("HELLO twice: %v", err)
	}
	if _, _, err := h.server.Ready(nil, nil); !errors.Is(err, ErrOrder) {
		t.Errorf("READY twice: %v", err)
	}
}

func TestHandshakesNeedKeysAndRandomness(t *testing.T) {
	public := FromPublic(vectorClient.PublicKey())
	if _, err := NewClient(public, vectorServer.PublicKey(), rand.Reader); !errors.Is(err, ErrCert) {
		t.Errorf("client without a secret key: %v", err)
	}
	if _, err := NewServer(nil, rand.Reader); !errors.Is(err, ErrCert) {
		t.Errorf("server without a certificate: %v", err)
	}
	if _, err := NewClient(vectorClient, Key{}, rand.Reader); !errors.Is(err, ErrKey) {
		t.Errorf("client without the server's key: %v", err)
	}
	for n := range len(clientDraws) {
		c, _ := NewClient(vectorClient, vectorServer.PublicKey(), bytes.NewReader(clientDraws[:n]))
		hello, err := c.Hello(nil)
		if err != nil {
			continue
		}
		welcome, err := begin(t).server.Welcome(nil, hello)
		if err != nil {
			t.Fatal(err)
		}
		if out, err := c.Initiate(nil, welcome, nil); err == nil || len(out) > 0 {
			t.Errorf("INITIATE with %d random bytes", n)
		}
	}
	hello := begin(t).steps(1).hello
	for n := range len(serverDraws) {
		s, _ := NewServer(vectorServer, bytes.NewReader(serverDraws[:n]))
		if out, err := s.Welcome(nil, hello); err == nil || len(out) > 0 {
			t.Errorf("WELCOME with %d random bytes", n)
		}
	}
}

// FuzzHandshake damages the commands of a handshake. Only unchanged commands may complete it.
func FuzzHandshake(f *testing.F) {
	for step := range uint8(4) {
		f.Add(step, uint16(0), []byte{})
		f.Add(step, uint16(80), []byte("\xff\x00\x01"))
		f.Add(step, uint16(500), []byte("longer"))
	}
	f.Fuzz(func(t *testing.T, step uint8, at uint16, patch []byte) {
		h := begin(t).steps(1)
		honest := true
		damage := func(cmd []byte, which uint8) []byte {
			if step%4 != which {
				return cmd
			}
			out := bytes.Clone(cmd)
			if int(at) > len(out) {
				out = append(out, patch...)
			} else {
				out = append(out[:at], append(bytes.Clone(patch), out[min(int(at)+len(patch), len(out)):]...)...)
			}
			honest = bytes.Equal(out, cmd)
			return out
		}
		welcome, err := h.server.Welcome(nil, damage(h.hello, 0))
		if err == nil {
			h.initiate, err = h.client.Initiate(nil, damage(welcome, 1), metaDealer)
		}
		if err == nil {
			_, _, err = h.server.Initiate(damage(h.initiate, 2))
		}
		if err == nil {
			h.ready, h.atServer, err = h.server.Ready(nil, metaRouter)
		}
		if err == nil {
			_, h.atClient, err = h.client.Ready(damage(h.ready, 3))
		}
		switch {
		case err != nil && !errors.Is(err, ErrHandshake):
			t.Errorf("%v is no ErrHandshake", err)
		case err != nil && honest:
			t.Errorf("an honest handshake failed: %v", err)
		case err == nil && !honest && step%4 != 0: // HELLO has padding
			t.Errorf("step %d was changed and went through", step%4)
		case err == nil:
			record := h.atClient.Seal(nil, []byte("\x00x"))
			if _, err := h.atServer.Open(nil, record); err != nil {
				t.Error(err)
			}
		}
	})
}

func BenchmarkHandshake(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		sessions(b)
	}
}
