package stream

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

func TestHostNames(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, shouting := m.add("ann"), m.add("bob"), m.add("BOB")
		kitchen, laptop := m.add("Kitchen"), m.add("laptop")
		m.add("carol") // claims the name of a member
		m.add(bob.id().String())
		m.add(zre.ID{99}.String())
		m.add("localhost")
		ann.cfg.Guard.SetPolicy(access.OfKeyring([]curve.Listed{{Key: laptop.cfg.Self.Key, Name: "carol"}}))
		for host, want := range map[string]*testNode{
			"bob": bob, "BOB": shouting, "kitchen": kitchen, "carol": laptop,
			bob.id().String(): bob, addressOf(bob.id(), 0).Addr().String(): bob,
			"ann": ann, ann.id().String(): ann, "": ann, "localhost": ann, "127.0.0.1": ann, "::": ann,
			zre.ID{99}.String(): nil, "10.0.0.1": nil,
		} {
			got, err := ann.resolve(t.Context(), host)
			if want == nil && !errors.Is(err, node.ErrUnknownPeer) || want != nil && !slices.Equal(got, []Peer{want.cfg.Self}) {
				t.Errorf("%q is %+v, %v", host, got, err)
			}
		}
		twin := m.add("ann")
		wantError(t, "names that differ in case", ann.try("Bob:80"), errAmbiguous)
		if err := ann.try("ann:80"); !errors.Is(err, errAmbiguous) || !strings.Contains(err.Error(), twin.id().String()) {
			t.Errorf("a peer with this node's name: %v", err)
		}
	})
}

func TestDialWaitsForBothEndsToEnter(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		start := time.Now()
		bob.hiddenTill = start.Add(4 * time.Second)
		ann.hiddenTill = start.Add(8 * time.Second)
		if err := ann.try("bob:80"); err != nil {
			t.Fatal(err)
		}
		wantElapsed(t, "Dial", start, 8*time.Second)
		ann.hiddenTill = start.Add(time.Hour)
		if err := ann.try("bob:80"); err == nil || !strings.Contains(err.Error(), "no session") {
			t.Errorf("a client that never enters: %v", err)
		}
		for connecting, want := range map[bool]time.Duration{false: timeout, true: 3 * timeout} {
			ann.connecting = connecting
			start = time.Now()
			wantError(t, "unknown name", ann.try("nobody:80"), node.ErrUnknownPeer)
			wantElapsed(t, "Dial", start, want)
		}
	})
}

// silent is a connection whose writes vanish.
type silent struct{ net.Conn }

func (silent) Write(p []byte) (int, error) { return len(p), nil }

func TestDialIsInterrupted(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		ann.wrap = func(nc net.Conn) net.Conn { return silent{nc} }
		for _, address := range []string{"nobody:80", "bob:80"} {
			start := time.Now()
			ctx, cancel := context.WithTimeoutCause(t.Context(), time.Second, errors.New("custom"))
			_, err := ann.Dial(ctx, "tcp", address)
			cancel()
			wantError(t, address, err, context.DeadlineExceeded)
			wantElapsed(t, address, start, time.Second)
			if !os.IsTimeout(err) {
				t.Errorf("%v is not a timeout", err)
			}
		}
		start := time.Now()
		wantError(t, "silent client", ann.try("bob:80"), syscall.ECONNRESET)
		wantElapsed(t, "silent client", start, timeout)

		start = time.Now()
		for _, c := range []struct {
			interrupt func()
			want      error
		}{
			{func() { ann.PeerExited(bob.id(), node.ReasonExpired) }, syscall.ECONNRESET},
			{func() { ann.PeerExited(bob.id(), node.ReasonRevoked) }, errRevoked},
			{ann.Stop, node.ErrClosed},
		} {
			result := inBackground(func() error { return ann.try("bob:80") })
			c.interrupt()
			wantError(t, "handshake", <-result, c.want)
		}
		wantElapsed(t, "interrupting", start, 0)
		if left := ann.sockets() + bob.sockets(); left != 0 {
			t.Errorf("%d slots are left", left)
		}
	})
}

func TestDialExplainsRefusals(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann, _, _ := m.pair()
		wantError(t, "closed port", ann.try("bob:81"), syscall.ECONNREFUSED)
		wantError(t, "own closed port", ann.try(":80"), syscall.ECONNREFUSED)
		for _, address := range []string{"bob", "bob:0", "bob:65536", "bob:-1"} {
			if _, ok := errors.AsType[*net.AddrError](ann.try(address)); !ok {
				t.Errorf("%s: %v", address, ann.try(address))
			}
		}
		_, err := ann.Dial(t.Context(), "udp", "bob:80")
		wantError(t, "udp", err, net.UnknownNetworkError("udp"))
		for refusal, want := range map[error]error{
			preamble.NoListener:   syscall.ECONNREFUSED,
			preamble.Malformed:    errUnsupported,
			errors.ErrUnsupported: errUnsupported,
			preamble.Full:         preamble.Full,
		} {
			ann.openErr = func() error { return refusal }
			wantError(t, refusal.Error(), ann.try("bob:80"), want)
		}
		start := time.Now()
		ann.openErr = func() error {
			<-time.After(time.Second)
			return preamble.Unauthenticated
		}
		wantError(t, "no session", ann.try("bob:80"), preamble.Unauthenticated)
		wantElapsed(t, "retrying", start, timeout)
	})
}

func TestServerChecksTheRequest(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		eve := m.add("eve")
		for name, c := range map[string]struct {
			cert   *curve.Cert
			change func(*request)
			want   status
		}{
			"valid":                {ann.cfg.Cert, func(*request) {}, statusOK},
			"key of another peer":  {eve.cfg.Cert, func(*request) {}, statusUnauthorized},
			"not the preamble's":   {eve.cfg.Cert, func(r *request) { r.from = eve.id() }, statusUnauthorized},
			"for another node":     {ann.cfg.Cert, func(r *request) { r.to = eve.id() }, statusUnauthorized},
			"proof of the server":  {ann.cfg.Cert, func(r *request) { r.proofs = proofOf(true) }, statusUnauthorized},
			"port that is closed":  {ann.cfg.Cert, func(r *request) { r.port = 81 }, statusNoListener},
			"cipher that is known": {ann.cfg.Cert, func(r *request) { r.ciphers = record.Offer{9, 2, endMarks, knowsReceipts} }, statusOK},
		} {
			r := request{from: ann.id(), to: bob.id(), port: 80, ciphers: append(record.LocalOffer(), endMarks, knowsReceipts), proofs: proofOf(false)}
			c.change(&r)
			nc, _ := ann.Open(t.Context(), bob.id())
			got, err := (&handshake{nc: nc, cert: c.cert, timeout: timeout}).call(bob.cfg.Self.Key, &r)
			if err != nil || got.status != c.want || (len(got.proofs) > 0) != (c.want == statusOK) {
				t.Errorf("%s: %+v, %v, want status %d", name, got, err, c.want)
			}
		}
		valid := request{from: ann.id(), to: bob.id(), port: 80, ciphers: append(record.LocalOffer(), endMarks, knowsReceipts), proofs: proofOf(false)}
		noCipher := valid
		noCipher.ciphers = record.Offer{9}
		for name, c := range map[string]struct {
			cert *curve.Cert
			key  curve.Key
			r    *request
		}{
			"unencrypted":      {nil, bob.cfg.Self.Key, &valid},
			"another server":   {ann.cfg.Cert, eve.cfg.Self.Key, &valid},
			"no common cipher": {ann.cfg.Cert, bob.cfg.Self.Key, &noCipher},
		} {
			nc, _ := ann.Open(t.Context(), bob.id())
			if got, err := (&handshake{nc: nc, cert: c.cert, timeout: timeout}).call(c.key, c.r); err == nil {
				t.Errorf("%s: got the reply %+v", name, got)
			}
		}
	})
}

func TestClientChecksTheReply(t *testing.T) {
	runMesh(t, true, func(t *testing.T, m *testMesh) {
		ann, bob, _ := m.pair()
		for want, answer := range map[string]reply{
			"was not offered": {cipher: 9, hasReceipts: true, proofs: proofOf(true)},
			"wrong proof":     {cipher: record.AES256GCM, hasReceipts: true, proofs: proofOf(false)},
			"status 99":       {status: 99},
			"not authorized":  {status: statusUnauthorized},
			"may not call":    {status: statusMayNotCall},
			"may not serve":   {status: statusMayNotServe},
		} {
			ann.wrap = func(nc net.Conn) net.Conn {
				nc.Close()
				client, server := newPipe()
				go func() {
					x := &handshake{nc: server, cert: bob.cfg.Cert, timeout: timeout}
					x.readRequest()
					x.writeReply(&answer)
				}()
				return client
			}
			if err := ann.try("bob:80"); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
}

// gated is a connection whose reads wait for a channel to be closed.
type gated struct {
	net.Conn
	gate chan struct{}
}

func (g gated) Read(p []byte) (int, error) {
	<-g.gate
	return g.Conn.Read(p)
}

func TestGoodbyeOvertakesTheReply(t *testing.T) {
	runMesh(t, false, func(t *testing.T, m *testMesh) {
		ann, bob, l := m.pair()
		gate := make(chan struct{})
		ann.wrap = func(nc net.Conn) net.Conn { return gated{nc, gate} }
		go func() {
			accepted, _ := l.Accept()
			accepted.Write([]byte("x"))
			ann.PeerExited(bob.id(), node.ReasonGoodbye)
			close(gate)
		}()
		dialed, err := ann.Dial(t.Context(), "tcp", "bob:80")
		if err != nil || readErr(dialed) != nil {
			t.Fatalf("the peer's last data is lost: %v", err)
		}
		wantError(t, "Write", writeErr(dialed), syscall.ECONNRESET)
	})
}
