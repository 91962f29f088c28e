//go:build interop

package interop

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zyre"
)

// startSecureFake starts a fake peer whose inbox is a CURVE server, like that of a C node with
// a certificate.
func startSecureFake(t *testing.T, id zyre.ID, k keys) *fake {
	t.Helper()
	f := libzmq(t)
	f.id = id
	f.do("router", "socket", "inbox", "endpoint", "tcp://"+there.addr()+":*",
		"options", map[string]any{"CURVE_SERVER": 1, "CURVE_SECRETKEY": k.secret})
	f.endpoint = f.await(within(t, stepTimeout), "bound").Endpoint
	return f
}

// helloWith returns the body of a HELLO with the header X-PUBLICKEY.
func (f *fake) helloWith(key string) []byte {
	b := f.hello(0)
	b = binary.BigEndian.AppendUint32(b[:len(b)-4], 1)
	b = append(b, shortString("X-PUBLICKEY")...)
	b = binary.BigEndian.AppendUint32(b, uint32(len(key)))
	return append(b, key...)
}

// sendBeacon sends a beacon of version 3.
func (f *fake) sendBeacon(t *testing.T, port string, key curve.Key) {
	t.Helper()
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		t.Fatal(err)
	}
	datagram := append([]byte("ZRE\x03"), f.id[:]...)
	datagram = binary.BigEndian.AppendUint16(datagram, uint16(n))
	f.do("beacon", "datagram", append(datagram, key[:]...), "host", "10.99.0.255", "port", 5670)
}

// allowed writes a file of keys for Security.Allow.
func allowed(t *testing.T, who ...keys) (path string) {
	t.Helper()
	var text []byte
	for _, k := range who {
		text = append(text, k.public+"\n"...)
	}
	path = filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestASecurePeerConnectsToUs(t *testing.T) {
	theirs, own, other := newKeys(t), newKeys(t), newKeys(t)
	f := startSecureFake(t, plainID, theirs)
	us := startOurs(t, zyre.Config{Name: "us", Security: &zyre.Security{Cert: own.Cert, Allow: allowed(t, theirs, other)}})
	ctx := within(t, stepTimeout)

	// Our node answers the peer's beacon with a HELLO that contains our key.
	f.sendBeacon(t, portOf(t, f.endpoint), theirs.PublicKey())
	h := f.next(ctx, helloID)
	if h.seq != 1 || !bytes.Contains(h.body, []byte("X-PUBLICKEY")) || !bytes.Contains(h.body, []byte(own.public)) {
		t.Errorf("our HELLO has sequence %d and says %q", h.seq, h.body)
	}
	f.connect(us.Endpoints()[0], "options", theirs.as(own.public))
	f.send(helloID, f.helloWith(theirs.public))
	us.await(ctx, zyre.Enter, f.id)
	f.send(whisper, nil, []byte("a"), 1<<20)
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("a"), pattern(1<<20)))
	us.whisper(ctx, f.id, []byte("b"), pattern(1<<20))
	if m := f.next(ctx, whisper); len(m.rest) != 2 || !m.rest[1].is(pattern(1<<20)) {
		t.Errorf("our whisper arrived as %d frames", len(m.rest))
	}

	// The peer may replace its mailbox with the same identity and key.
	first, seq := f.dealer, f.seq
	f.connect(us.Endpoints()[0], "options", theirs.as(own.public))
	f.seq = seq
	f.send(whisper, nil, []byte("from the second"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("from the second")))
	f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == first })
	f.do("close", "socket", first)

	// Another key can't replace the mailbox, even if it is allowed to join.
	second, seq := f.dealer, f.seq
	for _, key := range []string{other.public, theirs.public} {
		f.connect(us.Endpoints()[0], "options", other.as(own.public))
		f.send(helloID, f.helloWith(key))
		f.await(ctx, "disconnected", func(e *programEvent) bool { return e.Socket == f.dealer })
		f.do("close", "socket", f.dealer)
	}
	// A beacon forged with the peer's ID doesn't end the session either.
	f.sendBeacon(t, "0", theirs.PublicKey())
	f.next(ctx, ping)
	f.dealer, f.seq = second, seq
	f.send(pingOK, nil)
	f.send(whisper, nil, []byte("still here"))
	us.await(ctx, zyre.Whisper, f.id, saying([]byte("still here")))
	us.refute(zyre.Exit, f.id)

	f.send(goodbye, nil)
	us.await(ctx, zyre.Exit, f.id)
}

func TestASecurePeerThatIsNotOnTheList(t *testing.T) {
	theirs, own := newKeys(t), newKeys(t)
	f := startSecureFake(t, plainID, theirs)
	us := startOurs(t, zyre.Config{Security: &zyre.Security{Cert: own.Cert, Secret: "which C nodes cannot prove", Allow: allowed(t)}})
	ctx := within(t, stepTimeout)
	f.connect(us.Endpoints()[0], "options", theirs.as(own.public))
	f.await(ctx, "refused", func(e *programEvent) bool { return e.Socket == f.dealer })
	f.sendBeacon(t, portOf(t, f.endpoint), theirs.PublicKey())
	f.refuteFor(time.Second, "message")
	us.refute(zyre.Enter, f.id)
}
