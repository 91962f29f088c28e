package zrelog

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestCollectorEndpointCandidates(t *testing.T) {
	const peer = "tcp://10.0.0.2:41000"
	for _, c := range []struct{ header, reached, want string }{
		{"tcp://10.0.0.3:9992", peer, "tcp://10.0.0.3:9992 tcp://10.0.0.2:9992"},
		{"tcp://10.0.0.2:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://collector.example:9992", peer, "tcp://collector.example:9992 tcp://10.0.0.2:9992"},
		{"tcp://127.0.0.1:9992", peer, "tcp://10.0.0.2:9992"}, // this would be the reporter's own host
		{"tcp://[::1]:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://localhost:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://LOCALHOST:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://ip6-loopback:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://a.localhost:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://[::ffff:127.0.0.1]:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://127.0.0.1:9992", "tcp://127.0.0.1:41000", "tcp://127.0.0.1:9992"},
		{"tcp://0.0.0.0:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://[::]:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://*:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://224.0.0.1:9992", peer, "tcp://10.0.0.2:9992"},
		{"tcp://(null):9992", peer, "tcp://10.0.0.2:9992"},
		{"udp://10.0.0.3:9992", peer, ""},
		{"ipc:///tmp/x", peer, ""},
		{"tcp://10.0.0.3:0", peer, ""},
		{"tcp://10.0.0.3", peer, ""},
		{"", peer, ""},
		{"tcp://127.0.0.1:9992", "", ""},
		{"tcp://" + strings.Repeat("a", 300) + ":1", peer, ""},
	} {
		eps, err := candidates(c.header, c.reached)
		var got []string
		for _, ep := range eps {
			got = append(got, ep.String())
		}
		if strings.Join(got, " ") != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s of a peer at %s is at %q, %v; want %q", c.header, c.reached, got, err, c.want)
		}
	}
}

// tally counts the connections to a port without a collector.
func tally(t *testing.T, serve func(net.Conn)) (endpoint string, count *atomic.Int32) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	count = new(atomic.Int32)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			count.Add(1)
			serve(c)
			c.Close()
		}
	}()
	t.Cleanup(func() {
		l.Close()
		<-done
	})
	return "tcp://" + l.Addr().String(), count
}

// A peer that names a false collector is dialed with exponential backoff. A real collector is not
// affected.
func TestAFakeCollectorIsDialedWithBackoff(t *testing.T) {
	long.Only(t)
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	r := attach(t, node, Options{})
	web, visits := tally(t, func(c net.Conn) { fmt.Fprint(c, "HTTP/1.1 400 Bad Request\r\n\r\n") })
	mute, mutes := tally(t, func(net.Conn) {})
	for i, header := range []string{web, mute, "tcp://127.0.0.1:1", node.Endpoints()[0], "nonsense", "tcp://*:0"} {
		liar := start(t, collects(cfg, header), fmt.Sprint("liar", i))
		entered(t, node, liar)
	}
	began := time.Now()
	entered(t, node, start(t, collects(cfg, s.endpoint()), "collector"))
	r.Log(Info, "line", nil)
	s.text(t, "line")
	for time.Since(began) < 1500*time.Millisecond {
		<-time.After(10 * time.Millisecond)
	}
	// Dials occur at 0, 250 and 750 ms. They count twice if both candidate addresses reach the
	// port.
	if v, m := visits.Load(), mutes.Load(); v < 1 || v > 4 || m < 1 || m > 4 {
		t.Errorf("the liars were visited %d and %d times in 1.5 s", v, m)
	}
	if st := r.Stats(); st.Collectors != 5 || st.Connected != 1 {
		t.Errorf("%+v", st)
	}
	if got := node.Stats().Peers; got != 7 {
		t.Errorf("%d peers", got)
	}
}

func TestOneEndpointIsConnectedToOnce(t *testing.T) {
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	r := attach(t, node, Options{})
	one := start(t, collects(cfg, s.endpoint()), "one")
	two := start(t, collects(cfg, s.endpoint()), "two")
	entered(t, node, one)
	entered(t, node, two)
	r.Log(Info, "line", nil)
	s.text(t, "line")
	if err := one.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.until(t, "EXIT", func(r *Record) bool { return r.Event == Exit && r.Text == "one" })
	if len(s.conns) != 1 || len(s.closed) != 0 || r.Stats().Collectors != 1 {
		t.Errorf("%d connections, %d closed, %+v", len(s.conns), len(s.closed), r.Stats())
	}
	if err := two.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	_ = wait(t, s.closed, "end of the connection")
	if st := r.Stats(); st.Collectors != 0 {
		t.Errorf("%+v", st)
	}
}

func TestCollectorsAreBounded(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	node := start(t, cfg, "node")
	r := attach(t, node, Options{Collectors: 2})
	for i := range 4 {
		entered(t, node, start(t, collects(cfg, fmt.Sprintf("tcp://127.0.0.1:%d", 1+i)), fmt.Sprint("collector", i)))
	}
	check.Eventually(t, "each has its turn", func() bool {
		if st := r.Stats(); st.Collectors != 2 {
			t.Fatalf("%+v", st)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		return len(r.waiting) == 2 && !slices.ContainsFunc(r.waiting, func(w waiter) bool { return w.retry == dialBackoff.First })
	})
}

// A real collector gets its records, however many peers only claim to collect.
func TestFakeCollectorsAreEvicted(t *testing.T) {
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	r := attach(t, node, Options{Collectors: 2})
	for i := range 3 {
		entered(t, node, start(t, collects(cfg, fmt.Sprintf("tcp://127.0.0.1:%d", 1+i)), fmt.Sprint("liar", i)))
	}
	entered(t, node, start(t, collects(cfg, s.endpoint()), "collector"))
	r.Log(Info, "line", nil)
	s.text(t, "line")
}

// collectorAt returns a collector on a host. A key of 0 stands for none.
func collectorAt(host string, key byte) target {
	return target{endpoints: []zre.Endpoint{{Host: host, Port: 1}}, key: curve.Key{key}}
}

func TestCollectorsAreCountedByKey(t *testing.T) {
	r := &Reporter{}
	for _, host := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"} {
		r.senders = append(r.senders, &recordSender{to: collectorAt(host, 1)})
	}
	if o := r.senderToEvict(collectorAt("10.0.0.1", 2).owner()); o != r.senders[2] {
		t.Error("one key on several hosts keeps another key from getting a turn")
	}
}

func TestWhichCollectorIsEvicted(t *testing.T) {
	r := &Reporter{}
	for _, host := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.2", "10.0.0.2", "10.0.0.1"} {
		r.senders = append(r.senders, &recordSender{to: collectorAt(host, 0)})
	}
	if o := r.senderToEvict(collectorAt("10.0.0.3", 0).owner()); o != r.senders[3] {
		t.Error("a host without a collector does not get the turn of the latest of the host with most")
	}
	if o := r.senderToEvict(collectorAt("10.0.0.1", 0).owner()); o != nil {
		t.Error("a host gets more turns than another")
	}
	r.senders[0].failed.Store(true)
	if o := r.senderToEvict(collectorAt("10.0.0.2", 0).owner()); o != r.senders[0] {
		t.Error("a collector that cannot be reached keeps its turn")
	}
}

// A collector that reads nothing costs no more memory than Options allows, and delays
// nothing.
func TestACollectorThatStalls(t *testing.T) {
	long.Only(t)
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	s.block = make(chan struct{})
	r := attach(t, node, Options{Records: 1000, Bytes: 1 << 20})
	collector := start(t, collects(cfg, s.endpoint()), "collector")
	entered(t, node, collector)
	entered(t, collector, node)
	check.Eventually(t, "the reporter is connected", func() bool { return r.Stats().Connected == 1 })
	filler := strings.Repeat("x", 10_000)
	var slowest time.Duration
	check.Eventually(t, "records are dropped", func() bool {
		for range 100 {
			began := time.Now()
			r.Log(Info, filler, nil)
			slowest = max(slowest, time.Since(began))
		}
		return r.Stats().Dropped > 1000
	})
	if slowest > 200*time.Millisecond {
		t.Errorf("a line took %s", slowest)
	}
	st := r.Stats()
	if st.Held > 1024 || st.HeldBytes > 1<<20 || st.Connected != 1 {
		t.Errorf("%+v", st)
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	if err := node.Whisper(ctx, collector.ID(), []byte("hello")); err != nil {
		t.Error(err)
	}
	close(s.block)
	r.Log(Info, "the last", nil)
	for lost := int64(0); lost < 1000; {
		warning := s.until(t, "warning", func(r *Record) bool { return r.Attrs[AttrLost] != nil })
		if warning.Level != Warning || warning.Peer != collector.ID() {
			t.Errorf("the warning is %+v", warning)
		}
		lost += warning.Attrs[AttrLost].(int64)
	}
}

// If a connection breaks, records that may not have arrived are sent again as RECORDs,
// whose numbers show duplicates, and not as LOGs.
func TestAConnectionThatBreaks(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	node, records, logs := start(t, cfg, "node"), listen(t, all), listen(t, signature+"\x01")
	r := attach(t, node, Options{})
	entered(t, node, start(t, collects(cfg, records.endpoint()), "records"))
	entered(t, node, start(t, collects(cfg, logs.endpoint()), "logs"))
	r.Log(Info, "before", nil)
	before := records.text(t, "before")
	logs.text(t, "before")
	wait(t, records.conns, "connection").Close()
	wait(t, logs.conns, "connection").Close()
	r.Log(Info, "after", nil)
	seen := map[uint64]bool{}
	after := records.until(t, "after", func(r *Record) bool {
		seen[r.Seq] = true
		return r.Text == "after"
	})
	for seq := uint64(1); seq <= after.Seq; seq++ {
		if !seen[seq] {
			t.Errorf("number %d did not come again", seq)
		}
	}
	if !seen[before.Seq] || !after.Replayed {
		t.Errorf("%+v, %+v", before, after)
	}
	// The broken connection may have taken "after", which is then lost as a LOG.
	wait(t, logs.conns, "connection")
	r.Log(Info, "later", nil)
	logs.until(t, "later", func(r *Record) bool {
		if r.Text == "before" {
			t.Error("a LOG came twice")
		}
		return r.Text == "later"
	})
}

// With security, a collector must have the key of the peer that names it.
func TestASecureReporterRequiresTheCollectorsKey(t *testing.T) {
	cfg := mesh(t)
	certs := make([]*curve.Cert, 3)
	for i := range certs {
		var err error
		if certs[i], err = curve.Generate(); err != nil {
			t.Fatal(err)
		}
	}
	secure := func(i int) zyre.Config {
		c := cfg
		c.Security = &zyre.Security{Cert: certs[i], Allow: zyre.AllowAny}
		return c
	}
	node := start(t, secure(0), "node")
	r := attach(t, node, Options{})
	right := listenAt(t, "127.0.0.1:0", link.Config{Socket: link.Sub, Curve: &link.Curve{Cert: certs[1]}}, all)
	wrong := listenAt(t, "127.0.0.1:0", link.Config{Socket: link.Sub, Curve: &link.Curve{Cert: certs[1]}}, all)
	plain := listen(t, all)
	entered(t, node, start(t, collects(secure(1), right.endpoint()), "right"))
	for i, s := range []*sub{wrong, plain} {
		entered(t, node, start(t, collects(secure(2), s.endpoint()), fmt.Sprint("wrong", i)))
	}
	r.Log(Info, "line", nil)
	right.text(t, "line")
	if got := (<-right.conns).PeerKey(); got != certs[0].PublicKey() {
		t.Errorf("reported with the key %s, the node's is %s", got, certs[0].PublicKey())
	}
	if len(wrong.conns)+len(plain.conns) > 0 || r.Stats().Connected != 1 {
		t.Errorf("%d and %d connections, %+v", len(wrong.conns), len(plain.conns), r.Stats())
	}
}

func TestTheNodeMayCloseFirst(t *testing.T) {
	long.Only(t)
	t.Parallel()
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	r := attach(t, node, Options{})
	entered(t, node, start(t, collects(cfg, s.endpoint()), "collector"))
	r.Log(Info, "before", nil)
	s.text(t, "before")
	r.Log(Info, "the last", nil)
	if err := node.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.text(t, "the last")
	_ = wait(t, s.closed, "end of the connection")
	r.Log(Info, "unheard", nil)
	r.Switch(false)
	r.Switch(true)
	r.Close()
	r.Close()
	r.Switch(true)
	late := Attach(node, Options{})
	late.Log(Info, "unheard", nil)
	late.Close()
}

// Names and times are reported unchanged, whatever they contain.
func TestNamesAndTimesAreReportedAsTheyAre(t *testing.T) {
	cfg := mesh(t)
	const html = `<script>alert("1")</script>`
	node, s := start(t, cfg, html), listen(t, all)
	r := attach(t, node, Options{})
	entered(t, node, start(t, collects(cfg, s.endpoint()), html))
	if err := node.Join(html); err != nil {
		t.Fatal(err)
	}
	join := s.until(t, "JOIN", func(r *Record) bool { return r.Event == Join })
	if join.Group != html || join.Name != html || join.Text != html {
		t.Errorf("JOIN is %+v", join)
	}
	times := []time.Time{time.Unix(0, 1), time.Now(), time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC), time.Unix(-1, 0), time.Date(1, 1, 1, 0, 0, 0, 1, time.UTC)}
	h := r.Handler(nil)
	for i, at := range times {
		if err := h.Handle(t.Context(), slog.NewRecord(at, slog.LevelInfo, fmt.Sprint("line ", i), 0)); err != nil {
			t.Fatal(err)
		}
	}
	var seqs []uint64
	for i, at := range times {
		rec := s.text(t, fmt.Sprint("line ", i))
		seqs = append(seqs, rec.Seq)
		if at.Year() > 1 && !rec.When().Equal(at) {
			t.Errorf("%s became %s", at, rec.When())
		}
	}
	if !slices.IsSorted(seqs) {
		t.Errorf("their numbers are %v", seqs)
	}
}
