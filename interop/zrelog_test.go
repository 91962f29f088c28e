//go:build interop

package interop

import (
	"context"
	"encoding/hex"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
)

// The messages of RFC 20. They don't come from this project's codec.
const (
	logPrefix    = "\xaa\xa2\x01"
	recordPrefix = "\xaa\xa2\x02"
	enterLog     = "aaa2010303130640460000018bcfe56800066e6f64652d62"
)

// logSub starts a libzmq SUB socket, and a node of ours that announces it as a log collector.
func logSub(t *testing.T, cfg zyre.Config, options map[string]any, prefixes ...[]byte) (*ours, *fake) {
	t.Helper()
	needHosts(t)
	f := &fake{program: startProgram(t, there, "libzmq", "/usr/bin/python3", "peer.py")}
	f.do("sub", "socket", "log", "endpoint", "tcp://"+there.addr()+":*", "prefixes", prefixes, "options", options)
	cfg.Headers = map[string]string{zrelog.Header: f.await(within(t, 5*time.Second), "bound").Endpoint}
	return startOurs(t, cfg), f
}

// attach makes a node report until the end of the test.
func attach(t *testing.T, n *ours) *zrelog.Reporter {
	r := zrelog.Attach(n.Node, zrelog.Options{})
	t.Cleanup(r.Close)
	return r
}

// logged returns the next message of the SUB that ends with these words.
func (f *fake) logged(ctx context.Context, words string) []byte {
	f.t.Helper()
	m := f.await(ctx, "message", func(e *programEvent) bool {
		b := e.Frames[0].Content
		return len(b) >= len(words) && string(b[len(b)-len(words):]) == words
	})
	if len(m.Frames) != 1 {
		f.t.Errorf("a log message of %d frames", len(m.Frames))
	}
	return m.Frames[0].Content
}

func TestASubOfLibzmqCollects(t *testing.T) {
	collecting, f := logSub(t, zyre.Config{Name: "collecting"}, nil, []byte(logPrefix))
	us := startOurs(t, zyre.Config{Name: "us"})
	r := attach(t, us)
	r.Log(zrelog.Error, "before", nil)
	ctx := within(t, 10*time.Second)
	us.await(ctx, zyre.Enter, collecting.ID())
	if b := f.logged(ctx, "before"); string(b[:5]) != logPrefix+"\x01\x00" {
		t.Errorf("the line arrived as %x", b)
	}
	b := f.logged(ctx, "collecting")
	if string(b[:5]) != logPrefix+"\x03\x03" || b[17] != byte(len("collecting")) || len(b) != 28 {
		t.Errorf("ENTER arrived as %x", b)
	}
	f.do("subscribe", "socket", "log", "prefix", []byte(logPrefix), "cancel", true)
	f.do("subscribe", "socket", "log", "prefix", []byte(logPrefix+"\x01"))
	// Until the new subscriptions arrive, warnings may still be received.
	for i := 0; ; i++ {
		r.Log(zrelog.Warning, "warning", nil)
		r.Log(zrelog.Error, "error", nil)
		f.logged(ctx, "error")
		warnings := f.events.count(func(e *programEvent) bool {
			return e.Event == "message" && string(e.Frames[0].Content[18:]) == "warning"
		})
		if warnings <= i {
			break
		}
	}
}

func TestASubOfLibzmqGetsRecords(t *testing.T) {
	collecting, f := logSub(t, zyre.Config{Name: "collecting"}, nil, []byte(recordPrefix))
	us := startOurs(t, zyre.Config{Name: "us"})
	r := attach(t, us)
	ctx := within(t, 10*time.Second)
	us.await(ctx, zyre.Enter, collecting.ID())
	r.Log(zrelog.Info, "line", map[string]any{"k": int64(7)})
	var d zrelog.Decoder
	var rec zrelog.Record
	f.await(ctx, "message", func(e *programEvent) bool {
		return d.Parse(e.Frames[0].Content, &rec) == nil && rec.Text == "line" && rec.Node == us.ID() && rec.Attrs["k"] == int64(7)
	})
}

func TestACurveSubOfLibzmqCollects(t *testing.T) {
	k := newKeys(t)
	secure := func(c *curve.Cert) *zyre.Security { return &zyre.Security{Cert: c, Allow: zyre.AllowAny} }
	collecting, f := logSub(t, zyre.Config{Name: "collecting", Security: secure(k.Cert)},
		map[string]any{"CURVE_SERVER": 1, "CURVE_SECRETKEY": k.secret}, []byte(logPrefix))
	us := startOurs(t, zyre.Config{Name: "us", Security: secure(nil)})
	r := attach(t, us)
	ctx := within(t, 10*time.Second)
	us.await(ctx, zyre.Enter, collecting.ID())
	r.Log(zrelog.Info, "in secret", nil)
	f.logged(ctx, "in secret")
}

// memorySink is a Sink that keeps all records.
type memorySink struct {
	mu      sync.Mutex
	records []zrelog.Record
}

func (s *memorySink) Append(_ context.Context, records []zrelog.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.records = append(s.records, records...)
	return nil
}

// find waits for a record with this text.
func (s *memorySink) find(t *testing.T, ctx context.Context, text string) zrelog.Record {
	t.Helper()
	for {
		s.mu.Lock()
		for _, r := range s.records {
			if r.Text == text {
				s.mu.Unlock()
				return r
			}
		}
		s.mu.Unlock()
		select {
		case <-ctx.Done():
			t.Fatalf("%q was not collected", text)
		case <-time.After(time.Millisecond):
		}
	}
}

func TestAPubOfLibzmqReports(t *testing.T) {
	needHosts(t)
	var sink memorySink
	c, err := collector.Start(within(t, 5*time.Second), collector.Config{Node: zyre.Config{Interface: iface}, Sink: &sink})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	f := &fake{program: startProgram(t, there, "libzmq", "/usr/bin/python3", "peer.py")}
	f.do("pub", "socket", "log", "endpoint", c.Endpoint())
	ctx := within(t, 10*time.Second)
	for _, prefix := range []string{recordPrefix, logPrefix} { // wait until libzmq has received the subscriptions
		f.await(ctx, "message", func(e *programEvent) bool { return string(e.Frames[0].Content) == "\x01"+prefix })
	}
	log, err := hex.DecodeString(enterLog)
	if err != nil {
		t.Fatal(err)
	}
	var e zrelog.Encoder
	record := e.Append(nil, &zrelog.Record{Node: plainID, Run: 1, Seq: 1, Level: zrelog.Info, Text: "record"})
	for _, frame := range [][]byte{[]byte("something else"), log, record} {
		f.do("send", "socket", "log", "frames", []any{frame})
	}
	if r := sink.find(t, ctx, "record"); r.Node != plainID {
		t.Errorf("the record is %+v", r)
	}
	if r := sink.find(t, ctx, "node-b"); r.Event != zrelog.Enter || r.Level != zrelog.Info || r.When().UnixMilli() != 1700000000000 {
		t.Errorf("the LOG is %+v", r)
	}
	// Messages without a subscription were filtered out at the sender.
	if st := c.Stats(); st.Foreign != 0 || st.Malformed != 0 {
		t.Errorf("%+v", st)
	}
}
