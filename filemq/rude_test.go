package filemq_test

import (
	"encoding/hex"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// rawPeer is the other end of a connection, which sends any frames and shows those that it
// receives.
type rawPeer struct {
	t      *testing.T
	conn   *link.Conn
	got    chan []byte
	closed chan error
}

func (d *rawPeer) Receive(_ *link.Conn, b *link.Batch) {
	b.Keep()
	for i := range b.Len() {
		d.got <- b.Message(i)[0]
	}
}
func (d *rawPeer) Wrote(*link.Conn, int, int)     {}
func (d *rawPeer) Closed(_ *link.Conn, err error) { d.closed <- err }

func newRude(t *testing.T, conn *link.Conn) *rawPeer {
	d := &rawPeer{t, conn, make(chan []byte, 4096), make(chan error, 1)}
	conn.Start(d)
	t.Cleanup(func() {
		conn.Close()
		<-d.closed
	})
	return d
}

// rawClient connects to a server of this library like a C client.
func rawClient(t *testing.T, s *filemq.Server) *rawPeer {
	t.Helper()
	at := s.Addr()
	ep := zre.Endpoint{Host: at.Addr().String(), Port: at.Port()}
	conn, err := link.Dial(t.Context(), []zre.Endpoint{ep}, link.Config{Socket: link.Dealer})
	if err != nil {
		t.Fatal(err)
	}
	return newRude(t, conn)
}

// rawServer waits for a client of this library.
func rawServer(t *testing.T, inbox filemq.Store) (*rawPeer, *watcher) {
	t.Helper()
	conns := make(chan *link.Conn, 16)
	l, err := link.Listen(t.Context(), "127.0.0.1:0", link.Config{Socket: link.Router}, func(c *link.Conn) { conns <- c })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = l.Close()
		for len(conns) > 0 {
			(<-conns).Close()
		}
	})
	_, w := connect(t, l.Addr().String(), inbox, nil)
	return newRude(t, <-conns), w
}

func (d *rawPeer) send(frames ...string) {
	d.t.Helper()
	for _, f := range frames {
		b, err := hex.DecodeString(f)
		if err != nil {
			d.t.Fatal(err)
		}
		d.conn.Queue(b, nil)
	}
	d.conn.Flush()
}

func (d *rawPeer) message(m wire.Msg) {
	d.conn.Queue(m.Append(nil), nil)
	d.conn.Flush()
}

// frame returns the next frame, in hex.
func (d *rawPeer) frame() string {
	d.t.Helper()
	timer := time.NewTimer(waitTimeout)
	defer timer.Stop()
	select {
	case f := <-d.got:
		return hex.EncodeToString(f)
	case <-timer.C:
		d.t.Fatal("nothing comes")
		return ""
	}
}

func (d *rawPeer) want(frames ...string) {
	d.t.Helper()
	for _, want := range frames {
		if got := d.frame(); got != want {
			d.t.Fatalf("got  %s\nwant %s", got, want)
		}
	}
}

const (
	ohai, ohaiOK      = "aaa3010646494c454d510002", "aaa304"
	icanhazPhotos     = "aaa305000000072f70686f746f730000000000000000"
	icanhazOK         = "aaa306"
	nom5M             = "aaa30700000000004c4b400000000000000000"
	nom2to40          = "aaa30700000100000000000000000000000000"
	hugz, hugzOK, bye = "aaa309", "aaa30a", "aaa30b"
	rtfmOHAI          = "aaa38110" + "4f48414920636f6d6573206669727374" // "OHAI comes first"
	resyncPhotos      = "aaa305000000072f70686f746f730000000506524553594e43000000013108582d43524544495400000005393833303406582d5a5354440000000131" +
		"07582d4d4f444553000000013208582d4c494d495453000000013100000000"
	deleteSmall        = "aaa308000000000000000202" + "000000112f70686f746f732f736d616c6c2e747874" + "00000000000000000000000000" + "00000000"
	endSmall           = "aaa308000000000000000101" + "000000112f70686f746f732f736d616c6c2e747874" + "000000000000000c01" + "0000000000000000"
	dataSmallBegin     = "aaa308000000000000000001" + "000000112f70686f746f732f736d616c6c2e747874" + "000000000000000000"
	dataSmallWithoutHd = dataSmallBegin + "00000000" + "0000000c68656c6c6f20776f726c640a"
)

// A session with filemq 2.0, byte for byte. Only the headers differ, which filemq
// ignores.
func TestSessionOfACClient(t *testing.T) {
	source := store()
	s, _ := serve(t, source, "127.0.0.1:0", nil)
	d := rawClient(t, s)
	d.send(icanhazPhotos)
	d.want(rtfmOHAI)
	d.send(ohai, icanhazPhotos, nom5M)
	d.want(ohaiOK, icanhazOK)
	put(t, source, "small.txt", []byte("hello world\n"))
	if got := d.frame(); !strings.HasPrefix(got, dataSmallBegin) || !strings.HasSuffix(got, "0000000c68656c6c6f20776f726c640a") {
		t.Errorf("got %s", got)
	}
	d.want(endSmall)
	_ = source.Delete(t.Context(), "small.txt", then)
	d.want(deleteSmall)
	d.send(hugz)
	d.want(hugzOK)
	d.send(bye, hugz)
	d.want(rtfmOHAI)
}

func TestMalformedFramesAreHarmless(t *testing.T) {
	s, _ := serve(t, store(), "127.0.0.1:0", nil)
	d := rawClient(t, s)
	d.send(ohai, "", "aaa3", "aaa1010646494c454d510002", "aaa302", "aaa305ffffffff", "aaa307", "aaa3050000000"+"12fffffffff", hugz)
	d.conn.Queue([]byte("\xaa\xa3\x09"), [][]byte{[]byte("more")})
	d.send(hugz)
	d.want(ohaiOK, hugzOK, hugzOK)
	if st := s.Stats(); st.Malformed != 7+1 {
		t.Errorf("%+v", st)
	}
	// A frame above the limit ends the connection.
	d.conn.Queue(make([]byte, 17<<20), nil)
	d.conn.Flush()
	if err := <-d.closed; err == nil {
		t.Error("closed by this end")
	}
	d.closed <- nil
}

// A C server sends no headers, a deletion with stale fields, and a repeated message.
func TestSessionWithACServer(t *testing.T) {
	inbox := store()
	d, w := rawServer(t, inbox)
	d.want(ohai)
	d.send(ohaiOK)
	d.want(resyncPhotos)
	d.send(icanhazOK)
	d.want(nom2to40)
	d.send(dataSmallWithoutHd, dataSmallWithoutHd, dataSmallWithoutHd, endSmall)
	ev := w.kind(filemq.Delivered, "/photos/small.txt")
	if ev.Entry.SHA1.String() != "22596363B3DE40B06F981FB85D82312E8C0ED511" || ev.Entry.Size != 12 {
		t.Errorf("%+v", ev)
	}
	d.send(strings.Replace(deleteSmall, "00000000000000000000000000"+"00000000", "000000000000000c0000000000"+"0000000568656c6c6f", 1))
	w.kind(filemq.Deleted, "/photos/small.txt")
	if got := contents(inbox); len(got) > 0 {
		t.Errorf("%v", got)
	}
}

// No file is delivered from a server that sends wrong names, digests, sizes or offsets.
func TestAServerThatLies(t *testing.T) {
	inbox := store()
	d, w := rawServer(t, inbox)
	d.want(ohai)
	d.send(ohaiOK)
	d.want(resyncPhotos)
	d.send(icanhazOK)
	d.want(nom2to40)
	piece := func(name string, at uint64, data string, headers ...string) {
		m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: name, Offset: at, Chunk: []byte(data), EOF: data == ""}
		for i := 0; i < len(headers); i += 2 {
			m.Headers.Add(headers[i], headers[i+1])
		}
		d.message(m)
	}
	for _, name := range []string{"/photos/../x", "/photos/", "/photos//x", "/photos/x/..", "/photos/a\x00b", "/photos/\xff", "/photos/.", "/photos/l.ln"} {
		piece(name, 0, "data")
		piece(name, 4, "")
		w.kind(filemq.Refused, name)
	}
	piece("/photos/digest", 0, "data", "size", "4", "sha256", strings.Repeat("ab", 32))
	piece("/photos/digest", 4, "")
	w.kind(filemq.Failed, "/photos/digest")
	piece("/photos/gap", 0, "data", "size", "12")
	piece("/photos/gap", 8, "data")
	w.kind(filemq.Failed, "/photos/gap")
	piece("/photos/vast", 1<<40, "data")
	w.kind(filemq.Failed, "/photos/vast")
	piece("/photos/true", 0, "data", "size", "4", "junk", "x", "mtime", "when", "sha1", "?", "sha256", "")
	piece("/photos/true", 4, "")
	w.kind(filemq.Delivered, "/photos/true")
	if got := contents(inbox); len(got) != 1 {
		t.Errorf("%v", got)
	}
	begun, _ := inbox.Partials(t.Context())
	if len(begun) > 0 {
		t.Errorf("%v", begun)
	}
}
