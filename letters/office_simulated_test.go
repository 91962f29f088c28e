package letters_test

import (
	"bytes"
	"context"
	"database/sql"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyretest"
)

const day = 24 * time.Hour

// An office is a simulated host with a box and its log.
type office struct {
	*meshtest.Host
	*letters.Box
	t    *testing.T
	opts letters.Options

	mu  sync.Mutex
	log bytes.Buffer
}

// simulate runs a test with two connected offices. Neither accepts letters yet.
func simulate(t *testing.T, test func(t *testing.T, lan *zyretest.LAN, ann, bob *office)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := newOffice(t, lan, "ann")
		bob := newOffice(t, lan, "bob")
		time.Sleep(2 * time.Second)
		test(t, lan, ann, bob)
	})
}

func newOffice(t *testing.T, lan *zyretest.LAN, name string) *office {
	o := &office{Host: meshtest.AddHost(lan, name), t: t}
	o.opts.Logger = slog.New(slog.NewTextHandler(o, nil))
	o.open()
	t.Cleanup(o.abort)
	return o
}

func (o *office) path() string { return filepath.Join(o.Dir, "box.db") }

func (o *office) open() { o.Box = check.Must(letters.Open(o.Mesh, o.path(), o.opts)) }

// abort closes the box without waiting for handlers.
func (o *office) abort() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	o.Close(ctx)
}

// reopen closes the box, calls meanwhile, and opens the box again.
func (o *office) reopen(meanwhile func()) {
	o.abort()
	meanwhile()
	o.open()
	time.Sleep(2 * time.Second)
}

func (o *office) Write(line []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.log.Write(line)
}

func (o *office) wantLog(texts ...string) {
	o.t.Helper()
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, text := range texts {
		if !strings.Contains(o.log.String(), text) {
			o.t.Errorf("the log lacks %q:\n%s", text, &o.log)
		}
	}
}

// takes collects the letters for a service.
func (o *office) takes(service string) *mail {
	got := new(mail)
	o.handles(service, got.take)
	return got
}

func (o *office) handles(service string, h letters.Handler) {
	o.t.Helper()
	if err := o.Receive(service, h); err != nil {
		o.t.Fatal(err)
	}
}

func (o *office) posts(l letters.Letter) string {
	return check.Must(o.Post(o.t.Context(), l))
}

func (o *office) writes(to *office, text string) string {
	return o.posts(letters.Letter{To: to.ID(), Body: []byte(text)})
}

// status returns a letter. One that the box lacks has no state.
func (o *office) status(key string) letters.Status {
	for s, err := range o.Letters(o.t.Context()) {
		if check.Must(s, err).Key == key {
			return s
		}
	}
	return letters.Status{}
}

// wantState checks the state of a letter after some time.
func (o *office) wantState(after time.Duration, key string, want letters.State) {
	o.t.Helper()
	time.Sleep(after)
	if s := o.status(key); s.State != want {
		o.t.Errorf("the letter is %q (%s), want %q", s.State, s.Reason, want)
	}
}

// connect opens the file of the box as another program would.
func (o *office) connect() *sql.DB {
	db := check.Must(sql.Open("sqlite", o.path()+"?_pragma=busy_timeout(10000)"))
	db.SetMaxOpenConns(1)
	return db
}

func (o *office) edit(statement string, args ...any) {
	db := o.connect()
	defer db.Close()
	check.Must(db.Exec(statement, args...))
}

// age closes the box for a time.
func (o *office) age(d time.Duration) {
	o.reopen(func() { o.edit("UPDATE letters SET posted = posted - ?1, expires = expires - ?1", d.Milliseconds()) })
}
