package link

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

// droppingCredentials offers a document. As a server, it admits the transfer and loses the connection.
type droppingCredentials struct {
	conn    net.Conn
	results []error // one for each call of done
}

func (*droppingCredentials) Offer(curve.Key) []byte { return []byte("document") }

func (*droppingCredentials) Presented(curve.Key) {}

func (c *droppingCredentials) Admit(curve.Key, netip.Addr, netip.Addr, int) func([]byte, error) {
	c.conn.Close()
	return func(_ []byte, err error) { c.results = append(c.results, err) }
}

// Admit reserves one of a few slots, and only done releases it.
func TestAnAdmittedTransferEndsIfItsRequestCannotBeSent(t *testing.T) {
	client, server := pipe(t)
	credentials := &droppingCredentials{conn: server}
	d, r := curveConfigs(t)
	d.Curve.Credentials = credentials
	r.Curve.Credentials = credentials
	r.isListener = true
	atClient, atServer := shakeHands(t, func(testing.TB) (net.Conn, net.Conn) { return client, server }, d, r)
	if atClient == nil || atServer == nil {
		t.Errorf("the client got %v, and the server %v; want two errors", atClient, atServer)
	}
	if got := credentials.results; len(got) != 1 || !errors.Is(got[0], io.ErrClosedPipe) {
		t.Errorf("done was called with %v, want one call with the write error", got)
	}
}
