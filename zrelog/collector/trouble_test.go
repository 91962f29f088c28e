package collector

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// pub is a reporter that sends any message.
type pub struct {
	conn   *link.Conn
	subs   chan []byte
	closed chan error
}

func (p *pub) Receive(_ *link.Conn, b *link.Batch) {
	for i := range b.Len() {
		p.subs <- bytes.Clone(b.Head(i))
	}
}
func (p *pub) Wrote(*link.Conn, int, int)     {}
func (p *pub) Closed(_ *link.Conn, err error) { p.closed <- err }

func dial(t *testing.T, c *Collector, cfg link.Config) *pub {
	t.Helper()
	ep, err := zre.ParseEndpoint(c.Endpoint())
	if err != nil {
		t.Fatal(err)
	}
	cfg.Socket = link.Pub
	p := &pub{subs: make(chan []byte, 100), closed: make(chan error, 1)}
	if p.conn, err = link.Dial(t.Context(), []zre.Endpoint{ep}, cfg); err != nil {
		t.Fatal(err)
	}
	p.conn.Start(p)
	t.Cleanup(p.conn.Close)
	return p
}

func (p *pub) send(frames ...[]byte) {
	for _, f := range frames {
		p.conn.Queue(f, nil)
	}
	p.conn.Flush()
}

// refused waits until the Collector has closed the connection.
func (p *pub) refused(t *testing.T) {
	t.Helper()
	select {
	case <-p.closed:
	case <-time.After(waitTimeout):
		t.Fatal("the connection was not closed")
	}
}

func record(r zrelog.Record) []byte {
	var e zrelog.Encoder
	return e.Append(nil, &r)
}

var stranger = zre.ID{9, 9}

func line(node zre.ID, run int64, seq uint64, text string) []byte {
	return record(zrelog.Record{Node: node, Run: run, Seq: seq, Level: zrelog.Info, Text: text, Name: "<b>stranger</b>"})
}

func TestCollectorSubscriptions(t *testing.T) {
	for level, want := range map[zrelog.Level][]string{
		0:              {"\x01\xaa\xa2\x02", "\x01\xaa\xa2\x01"},
		zrelog.Warning: {"\x01\xaa\xa2\x02\x01", "\x01\xaa\xa2\x02\x02", "\x01\xaa\xa2\x01\x01", "\x01\xaa\xa2\x01\x02"},
	} {
		c := collect(t, mesh(t), Config{Sink: new(memory), Level: level})
		p := dial(t, c, link.Config{})
		for i, w := range want {
			select {
			case got := <-p.subs:
				if string(got) != w {
					t.Errorf("level %s: subscription %d is %q, want %q", level, i, got, w)
				}
			case <-time.After(waitTimeout):
				t.Fatal("no subscription")
			}
		}
	}
}

func TestOtherProtocolsAreDropped(t *testing.T) {
	var sink memory
	c := collect(t, mesh(t), Config{Sink: &sink})
	p := dial(t, c, link.Config{})
	p.send(nil, []byte("GET / HTTP/1.1"), []byte("\xaa\xa1\x01\x02\x00\x01"), []byte("\xaa\xa2\x03\x03\x00 of a later version"), line(stranger, 1, 1, "good"))
	sink.find(t, "the good one", func(r *zrelog.Record) bool { return r.Text == "good" && r.Name == "<b>stranger</b>" })
	if st := c.Stats(); st.Foreign != 4 || st.Malformed != 0 || st.Reporters != 1 {
		t.Errorf("%+v", st)
	}
}

func TestMalformedMessagesCloseTheConnection(t *testing.T) {
	t.Parallel()
	var sink memory
	c := collect(t, mesh(t), Config{Sink: &sink})
	good := line(stranger, 1, 1, "good")
	for i, bad := range [][]byte{
		good[:len(good)-1], []byte("\xaa\xa2\x01"), bytes.Repeat(good, 2), line(zre.ID{}, 1, 1, "nobody"),
		make([]byte, zrelog.MaxFrame+1), append([]byte("\xaa\xa2\x02"), make([]byte, 10<<20)...),
	} {
		p := dial(t, c, link.Config{})
		p.send(line(stranger, int64(i), 1, fmt.Sprint("before ", i)), bad, line(stranger, int64(i), 2, "after"))
		p.refused(t)
		if i < 4 {
			sink.find(t, "what came before", func(r *zrelog.Record) bool { return r.Text == fmt.Sprint("before ", i) })
		}
		check.Eventually(t, fmt.Sprintf("bad frame %d is counted", i), func() bool { return c.Stats().Malformed == uint64(i+1) })
	}
	sink.find(t, "a warning of the collector", func(r *zrelog.Record) bool { return r.Text == "reporter refused" && r.Attrs["error"] != nil })
	for _, r := range sink.all() {
		if r.Text == "after" || r.Text == "nobody" {
			t.Errorf("%q was taken", r.Text)
		}
	}
}

// A connection can only report for one node, so a reporter can't use up the numbers of
// others.
func TestAConnectionReportsForOnlyOneNode(t *testing.T) {
	t.Parallel()
	var sink memory
	cfg := mesh(t)
	c := collect(t, cfg, Config{Sink: &sink})
	alice, a := node(t, cfg, "alice", zrelog.Options{})
	a.Log(zrelog.Info, "first", nil)
	sink.text(t, alice, "first")
	p := dial(t, c, link.Config{})
	p.send(line(stranger, 1, 5, "one"), line(stranger, 1, math.MaxUint64, "far"), line(stranger, 1, 6, "old"), line(stranger, 1, math.MaxUint64, "again"))
	p.send(line(alice.ID(), 1, 1, "in her name"))
	p.refused(t)
	a.Log(zrelog.Info, "second", nil)
	sink.text(t, alice, "second")
	gap := sink.find(t, "the gap", func(r *zrelog.Record) bool { return r.Event == zrelog.Gap && r.Node == stranger })
	if gap.Attrs[zrelog.AttrLost] != int64(maxGap) || gap.Attrs[zrelog.AttrFirst] != int64(6) {
		t.Errorf("the gap is %+v", gap)
	}
	var got []string
	for _, r := range sink.all() {
		if r.Node == stranger && r.Event != zrelog.Gap || r.Text == "in her name" {
			got = append(got, r.Text)
		}
	}
	if strings.Join(got, " ") != "one far" {
		t.Errorf("taken were %q", got)
	}
	if st := c.Stats(); st.Duplicates != 2 || st.Gaps != 1 {
		t.Errorf("%+v", st)
	}
}

// Any number of runs need no more memory than maxStreams.
func TestManyRuns(t *testing.T) {
	var s streams
	for i := range 3 * maxStreams {
		from := nodeRun{stranger, int64(i)}
		s.set(from, 0)
		if fresh, missing := s.advance(&zrelog.Record{Node: stranger, Run: int64(i), Seq: 1}); !fresh || missing > 0 {
			t.Fatalf("run %d: %v, %d", i, fresh, missing)
		}
	}
	if n := len(s.last) + len(s.before); n > maxStreams || n < maxStreams/2 {
		t.Errorf("%d are known", len(s.last))
	}
}

// The collector finds the nodes of a LOG by their hashes.
func TestLogMessagesAreParsed(t *testing.T) {
	var sink memory
	cfg := mesh(t)
	c := collect(t, cfg, Config{Sink: &sink})
	alice, _ := node(t, cfg, "alice", zrelog.Options{Off: true})
	check.Eventually(t, "alice enters", func() bool { _, ok := c.Node().Peer(alice.ID()); return ok })
	p := dial(t, c, link.Config{})
	at := time.Unix(1700000000, 5e6).UnixNano()
	p.send(
		zrelog.AppendLog(nil, &zrelog.Record{Node: alice.ID(), Peer: c.Node().ID(), Time: at, Level: zrelog.Info, Event: zrelog.Enter, Text: "known"}),
		zrelog.AppendLog(nil, &zrelog.Record{Node: stranger, Peer: stranger, Time: at, Level: 77, Event: 99, Text: "unknown"}),
		zrelog.AppendLog(nil, &zrelog.Record{Node: alice.ID(), Time: at, Level: zrelog.Info, Event: zrelog.Join, Group: "G"}),
	)
	known := sink.find(t, "the first", func(r *zrelog.Record) bool { return r.Text == "known" })
	if known.Node != alice.ID() || known.Name != "alice" || known.Peer != c.Node().ID() || known.Time != at || known.Attrs != nil || known.Event != zrelog.Enter {
		t.Errorf("the first is %+v", known)
	}
	unknown := sink.find(t, "the second", func(r *zrelog.Record) bool { return r.Text == "unknown" })
	if hash := int64(zrelog.Hash(stranger)); !unknown.Node.IsZero() || unknown.Attrs[zrelog.AttrHash] != hash || unknown.Attrs[zrelog.AttrPeerHash] != hash ||
		unknown.Level.String() != "77" || unknown.Event.String() != "99" {
		t.Errorf("the second is %+v", unknown)
	}
	sink.find(t, "the third", func(r *zrelog.Record) bool { return r.Event == zrelog.Join && r.Group == "G" && r.Node == alice.ID() })
}

// In a secure mesh, a node can only report for itself.
func TestASecureMeshAuthenticatesReporters(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	cfg.Security = &zyre.Security{Allow: zyre.AllowAny}
	var sink memory
	own := cfg
	own.Security = &zyre.Security{Allow: zyre.AllowAny, Cert: cert}
	own.Name = "collector"
	c := collect(t, own, Config{Sink: &sink})
	alice, a := node(t, cfg, "alice", zrelog.Options{})
	a.Log(zrelog.Info, "true", nil)
	sink.text(t, alice, "true")
	malloryCert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	secure := link.Config{Curve: &link.Curve{Cert: malloryCert}, PeerKey: cert.PublicKey()}
	for _, frame := range [][]byte{
		line(alice.ID(), 1, 1, "false"),
		zrelog.AppendLog(nil, &zrelog.Record{Node: alice.ID(), Level: zrelog.Info, Text: "false"}),
	} {
		p := dial(t, c, secure)
		p.send(frame)
		p.refused(t)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	plain, err := zre.ParseEndpoint(c.Endpoint())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := link.Dial(ctx, []zre.Endpoint{plain}, link.Config{Socket: link.Pub}); err == nil {
		t.Error("let in without a key")
	}
	for _, r := range sink.all() {
		if r.Text == "false" {
			t.Errorf("taken: %+v", r)
		}
	}
	// Revoking a key also closes a connection without records.
	quiet := dial(t, c, secure)
	check.Eventually(t, "both are connected", func() bool { return c.Stats().Reporters == 2 })
	c.Node().Revoke(malloryCert.PublicKey())
	quiet.refused(t)
	check.Eventually(t, "alice alone is connected", func() bool { st := c.Stats(); return st.Malformed == 2 && st.Reporters == 1 })
}

// TestEachEntryIsChecked makes a member report for itself, and then for another node in
// every possible form. The collector stores none of the latter, and closes the
// connection.
func TestEachEntryIsChecked(t *testing.T) {
	t.Parallel()
	for _, secure := range []bool{false, true} {
		cfg := mesh(t)
		if secure {
			cfg.Security = &zyre.Security{Secret: "a passphrase for this test"}
		}
		var sink memory
		c := collect(t, cfg, Config{Sink: &sink})
		alice, _ := node(t, cfg, "alice", zrelog.Options{Off: true})
		mallory, _ := node(t, cfg, "mallory", zrelog.Options{Off: true})
		check.Eventually(t, "both enter", func() bool { return len(c.Node().Peers()) == 2 })
		of := func(n *zyre.Node, seq uint64, text string) zrelog.Record {
			return zrelog.Record{Node: n.ID(), Name: n.Name(), Run: 1, Seq: seq, Level: zrelog.Info, Text: text}
		}
		asLog := func(r zrelog.Record) []byte { return zrelog.AppendLog(nil, &r) }
		gap := of(mallory, 3, "false")
		gap.Event, gap.Attrs = zrelog.Gap, map[string]any{zrelog.AttrLost: int64(1 << 60)}
		byHash := zrelog.Record{Level: zrelog.Info, Text: "false", Attrs: map[string]any{zrelog.AttrHash: int64(zrelog.Hash(alice.ID()))}}
		for i, forged := range [][]byte{asLog(of(alice, 0, "false")), record(of(alice, 0, "false")), record(of(alice, 3, "false")), record(byHash), record(gap)} {
			link := link.Config{Curve: mallory.Curve()}
			if secure {
				link.PeerKey = c.Node().Curve().Cert.PublicKey()
			}
			p := dial(t, c, link)
			genuine := of(mallory, 1, fmt.Sprint("true ", i))
			genuine.Run = int64(i + 1)
			p.send(record(genuine), asLog(of(mallory, 0, fmt.Sprint("own log ", i))), forged)
			p.refused(t)
			sink.text(t, mallory, fmt.Sprint("true ", i))
			if own := sink.text(t, mallory, fmt.Sprint("own log ", i)); own.Name != "mallory" {
				t.Errorf("a LOG of its own is %+v", own)
			}
		}
		for _, r := range sink.all() {
			if r.Text == "false" {
				t.Errorf("secure %v: stored %+v", secure, r)
			}
		}
	}
}

// Only a PUB can connect: clients of an earlier server on the port may still try.
func TestOtherSocketTypesAreRejected(t *testing.T) {
	c := collect(t, mesh(t), Config{Sink: new(memory)})
	ep, err := zre.ParseEndpoint(c.Endpoint())
	if err != nil {
		t.Fatal(err)
	}
	for _, socket := range []link.SocketType{link.Dealer, link.Router, link.Sub, link.Req} {
		if conn, err := link.Dial(t.Context(), []zre.Endpoint{ep}, link.Config{Socket: socket}); err == nil {
			select {
			case <-started(conn):
			case <-time.After(waitTimeout):
				t.Errorf("%s is let in", socket)
			}
		}
	}
	check.Eventually(t, "nobody is connected", func() bool { return c.Stats().Reporters == 0 })
}

// started starts a connection and returns a channel for its error.
func started(conn *link.Conn) chan error {
	p := &pub{conn: conn, subs: make(chan []byte, 100), closed: make(chan error, 1)}
	conn.Start(p)
	return p.closed
}

// A run that continues to report is remembered, however many others come.
func TestAnActiveRunIsNotEvicted(t *testing.T) {
	var s streams
	living := nodeRun{run: -1}
	s.set(living, 7)
	for i := range 3 * maxStreams {
		s.set(nodeRun{run: int64(i)}, 1)
		if i%1000 == 0 && !s.has(living) {
			t.Fatalf("forgotten after %d others", i)
		}
	}
	if !s.has(living) || s.last[living] != 7 {
		t.Errorf("it is at %d", s.last[living])
	}
}
