package link

import (
	"errors"
	"net"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

// members returns an Authorize function that adds each candidate to conns and then calls
// decide.
func members(conns *Conns, decide func(curve.Key) error) func(Candidate) error {
	return func(c Candidate) error {
		conns.Add(&c)
		return decide(c.Key)
	}
}

func anybody(curve.Key) error { return nil }

func TestConnectionsAreClosedByKey(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		var conns Conns
		d, r := curveConfigs(t)
		other := d
		other.Curve = &Curve{Cert: newCert(t)}
		r.Curve.Authorize = members(&conns, anybody)
		key := d.Curve.Cert.PublicKey()
		one, two, stays := connect(t, transport, d, r), connect(t, transport, d, r), connect(t, transport, other, r)
		conns.Close(key)
		for _, e := range []ends{one, two} {
			if err := e.aTape.end(t); !errors.Is(err, ErrUnauthorized) {
				t.Errorf("Closed got %v", err)
			}
			_ = e.dTape.end(t)
		}
		stays.d.Queue([]byte("still here"), nil)
		stays.d.Flush()
		stays.aTape.message(t)
		again := connect(t, transport, d, r) // Authorize still accepts the key
		again.d.Close()
		stays.d.Close()
		_, _ = again.aTape.end(t), stays.aTape.end(t)
		if n := len(conns.byKey); n != 0 {
			t.Errorf("%d keys are kept after the last connection", n)
		}
	})
}

// A key that is revoked between Authorize and the end of the handshake gets no connection.
func TestAHandshakeOfARevokedKeyFails(t *testing.T) {
	var conns Conns
	d, r := curveConfigs(t)
	for name, refusal := range map[string]error{"revoked": nil, "refused": errors.New("not on the list")} {
		r.Curve.Authorize = members(&conns, func(key curve.Key) error {
			conns.Close(key)
			return refusal
		})
		if _, atServer := shakeHands(t, tcp, d, r); !errors.Is(atServer, ErrUnauthorized) {
			t.Errorf("%s: %v", name, atServer)
		}
		if n := len(conns.byKey); n != 0 {
			t.Errorf("%s: %d keys are kept", name, n)
		}
	}
}

// A key may be revoked after the handshake, and before the Listener counts the connection.
func TestARevokedConnectionFreesItsSlot(t *testing.T) {
	var conns Conns
	d, r := curveConfigs(t)
	r.Curve.Authorize = members(&conns, anybody)
	e := connect(t, tcp, d, r)
	conns.Close(d.Curve.Cert.PublicKey())
	released := 0
	e.a.releaseAtClose(func() { released++ })
	_, _ = e.aTape.end(t), e.dTape.end(t)
	if released != 1 {
		t.Errorf("the place was freed %d times", released)
	}
}
