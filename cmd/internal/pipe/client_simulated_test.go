package pipe

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A client is the other end of a session on a simulated host.
type client struct {
	t       *testing.T
	host    *zyretest.Host
	node    *zyre.Node
	in      *io.PipeWriter
	out     *io.PipeReader
	lines   *bufio.Reader
	skipped []string // lines that want has skipped
	conn    *Conn
	stderr  *hosttest.Buffer
	records chan zrelog.Record
	ended   chan error
}

func startClient(t *testing.T, lan *zyretest.LAN, name string, cfg zyre.Config) *client {
	return startClientOn(t, lan, name, name, cfg)
}

func startClientOn(t *testing.T, lan *zyretest.LAN, host, name string, cfg zyre.Config) *client {
	cfg.Name = name
	cfg.Headers = Headers()
	cfg.Groups = slices.Concat(cfg.Groups, Groups())
	cfg.Limits = NodeLimits()
	stdin, in := io.Pipe()
	out, stdout := io.Pipe()
	p := &client{
		t: t, in: in, out: out, lines: bufio.NewReader(out),
		stderr: &hosttest.Buffer{}, records: make(chan zrelog.Record, 16), ended: make(chan error, 1),
	}
	command, streams := lifecycle.OwnStreams(context.Background(), stdout, p.stderr)
	p.conn = NewConn(stdin, streams.Stdout(), p.stderr)
	p.conn.RefuseOpenMesh = func(string) error { return nil }
	started := make(chan struct{})
	p.host = lan.Host(host, func(ctx context.Context, _ string) (err error) {
		p.node, err = zyre.Start(ctx, cfg)
		close(started)
		if err != nil {
			return err
		}
		p.ended <- p.conn.Close(command, p.serve(ctx))
		return nil
	})
	<-started
	return p
}

// serve does what the command does.
func (p *client) serve(ctx context.Context) error {
	m, err := service.Attach(p.node, service.Options{})
	if err != nil {
		return err
	}
	reporter := zrelog.Attach(p.node, zrelog.Options{Tap: func(r *zrelog.Record) {
		if r.Event == zrelog.Text {
			p.records <- *r
		}
	}})
	p.conn.Delivery.Attach(p.node)
	defer reporter.Close()
	var shutdown lifecycle.Shutdown
	err = p.conn.Serve(shutdown.Begin(ctx), m, &shutdown, reporter, console.NewPrinter(io.Discard, false))
	m.Close(context.Background())
	return errors.Join(err, shutdown.Finish(func() error { return p.conn.Delivery.Close(context.Background()) }))
}

func (p *client) end() {
	p.in.Close()
	p.out.Close()
}

// finish ends the input, reads the remaining output, and returns the result of the session.
func (p *client) finish() error {
	p.in.Close()
	go io.Copy(io.Discard, p.lines)
	return <-p.ended
}

// write sends a line as it is.
func (p *client) write(line string) {
	p.t.Helper()
	if _, err := io.WriteString(p.in, line+"\n"); err != nil {
		p.t.Fatal(err)
	}
}

// send sends a message with these fields.
func (p *client) send(format string, args ...any) {
	p.t.Helper()
	p.write(`{"jsonrpc":"2.0",` + fmt.Sprintf(format, args...) + "}")
}

// want returns the first line that has all parts, and was not returned before.
func (p *client) want(parts ...string) string {
	p.t.Helper()
	late := time.AfterFunc(time.Minute, func() { p.out.Close() })
	defer late.Stop()
	for i := 0; ; i++ {
		if i == len(p.skipped) {
			line, err := p.lines.ReadString('\n')
			if err != nil {
				p.t.Fatalf("no line with %q among %.200q", parts, p.skipped)
			}
			p.skipped = append(p.skipped, line)
		}
		line, hasAll := p.skipped[i], true
		for _, part := range parts {
			hasAll = hasAll && strings.Contains(line, part)
		}
		if hasAll {
			p.skipped = append(p.skipped[:i], p.skipped[i+1:]...)
			return line
		}
	}
}

// ask sends a request, and checks its response.
func (p *client) ask(method, params, want string) {
	p.t.Helper()
	p.send(`"id":"ask","method":%q,"params":{%s}`, method, params)
	if got := p.want(`"id":"ask"`); !strings.Contains(got, want) {
		p.t.Errorf("%s {%.100s}: got %.200s, want %s", method, params, got, want)
	}
}

// simulate runs a test with two clients that have just started.
func simulate(t *testing.T, test func(t *testing.T, ann, bob *client)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		bob := startClient(t, lan, "bob", zyre.Config{})
		defer bob.end()
		test(t, ann, bob)
	})
}
