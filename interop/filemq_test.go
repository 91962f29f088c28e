//go:build interop

package interop

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// needLibzmq skips the test without Debian's package python3-zmq. These tests need no
// namespaces.
func needLibzmq(t *testing.T) {
	t.Helper()
	if err := exec.Command("/usr/bin/python3", "-c", "import zmq").Run(); err != nil {
		t.Skip("needs python3-zmq: run make interop")
	}
}

// filemqC starts a client or server that behaves like the C implementation.
func filemqC(t *testing.T, args ...string) *program {
	t.Helper()
	needLibzmq(t)
	return startBy(t, nil, "libzmq", append([]string{"/usr/bin/python3", "filemq.py"}, args...)...)
}

func named(name string) func(*programEvent) bool {
	return func(e *programEvent) bool { return e.Name == name }
}

// notHalted fails the test if the program received a message that would crash the C
// implementation.
func notHalted(t *testing.T, p *program) {
	t.Helper()
	p.refute("halted")
}

// published returns files that C sends in one, two and four messages, and an empty file, for
// which it sends none.
func published() map[string][]byte {
	return map[string][]byte{
		"small.txt": []byte("hello world\n"), "dir/exact": bytes.Repeat([]byte("x"), 1_000_000),
		"dir/sub/large": bytes.Repeat([]byte("0123456789abcdef"), 200_000), "empty": nil,
	}
}

func TestAClientInCGetsOurFiles(t *testing.T) {
	needLibzmq(t)
	source, inbox := memstore.New(memstore.Options{}), t.TempDir()
	s, err := filemq.Serve(t.Context(), filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/photos", Source: source}}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close(context.Background())
	if err := source.Put("before", []byte("is not sent without RESYNC"), time.Now()); err != nil {
		t.Fatal(err)
	}
	ctx := within(t, 30*time.Second)
	c := filemqC(t, "client", "tcp://"+s.Addr().String(), "/photos", inbox)
	c.await(ctx, "subscribed")
	for name, data := range published() {
		if err := source.Put(name, data, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	for name, data := range published() {
		c.await(ctx, "updated", named("/photos/"+name))
		if got, err := os.ReadFile(filepath.Join(inbox, name)); err != nil || !bytes.Equal(got, data) {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
	}
	_ = source.Delete(ctx, "small.txt", time.Now())
	c.await(ctx, "deleted", named("/photos/small.txt"))
	c.await(ctx, "hugz-ok")
	if _, err := os.Stat(filepath.Join(inbox, "before")); err == nil {
		t.Error("what was there before was sent")
	}
	notHalted(t, c)
}

func TestAClientInCGetsTheOrdinaryFilesOfATree(t *testing.T) {
	needLibzmq(t)
	storeCfg, inbox := filestore.Config{Dir: t.TempDir(), AllNames: true, Archive: true}, t.TempDir()
	source := check.Must(filestore.Open(storeCfg))
	defer source.Close()
	cfg := filemq.ServerConfig{Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/tree", Source: source}}}
	hooks.Of(&cfg).Results.Archive = true
	s := check.Must(filemq.Serve(t.Context(), cfg))
	defer s.Close(context.Background())
	ctx := within(t, 30*time.Second)
	c := filemqC(t, "client", "tcp://"+s.Addr().String(), "/tree", inbox)
	c.await(ctx, "subscribed")
	hosttest.Symlink(t, "f", filepath.Join(storeCfg.Dir, "link"))
	writeIn(t, storeCfg.Dir, ".env", []byte("x"))
	writeIn(t, storeCfg.Dir, "f", []byte("last"))
	c.await(ctx, "updated", named("/tree/f"))
	check.Equal(t, "the inbox", hosttest.Tree(t, inbox), "f=last")
	notHalted(t, c)
}

// writeIn writes a file in a directory and creates missing directories.
func writeIn(t *testing.T, srcDir, name string, data []byte) {
	t.Helper()
	path := filepath.Join(srcDir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	// Written in place, the file could be published while it is still empty.
	complete := filepath.Join(t.TempDir(), "file")
	check.NoError(t, os.WriteFile(complete, data, 0o644))
	check.NoError(t, os.Rename(complete, path))
}

func TestOurClientGetsTheFilesOfAServerInC(t *testing.T) {
	needLibzmq(t)
	srcDir, inbox := t.TempDir(), memstore.New(memstore.Options{})
	ctx := within(t, 60*time.Second)
	s := filemqC(t, "server", "tcp://127.0.0.1:*", srcDir, "/photos")
	endpoint := s.await(ctx, "bound").Endpoint
	events := make(chan filemq.Event, 1<<12)
	c, err := filemq.Connect(filemq.ClientConfig{
		Endpoint: endpoint, Interval: time.Second, Notify: func(ev filemq.Event) { events <- ev }})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(context.Background())
	if err := c.Subscribe("/photos", inbox); err != nil {
		t.Fatal(err)
	}
	await := func(kind filemq.EventKind, path string) {
		t.Helper()
		for {
			select {
			case ev := <-events:
				if ev.Kind == kind && (path == "" || ev.Path == path) {
					return
				}
			case <-ctx.Done():
				t.Fatalf("no %s %s\n%v", kind, path, s.events)
			}
		}
	}
	await(filemq.Subscribed, "/photos")
	write := func(name string, data []byte) { writeIn(t, srcDir, name, data) }
	verify := func(name string, data []byte) {
		t.Helper()
		await(filemq.Delivered, "/photos/"+name)
		if got, ok := inbox.Get(name); !ok || !bytes.Equal(got, data) {
			t.Errorf("%s: %d bytes", name, len(got))
		}
	}
	for name, data := range published() {
		write(name, data)
		verify(name, data)
	}
	write("dir/exact", []byte("shorter"))
	verify("dir/exact", []byte("shorter"))
	if err := os.Remove(filepath.Join(srcDir, "dir/exact")); err != nil {
		t.Fatal(err)
	}
	await(filemq.Deleted, "/photos/dir/exact")

	// The server restarts and has forgotten its clients.
	notHalted(t, s)
	s.kill()
	await(filemq.Disconnected, "")
	s = filemqC(t, "server", endpoint, srcDir, "/photos")
	await(filemq.Subscribed, "/photos")
	if e := s.await(ctx, "icanhaz"); len(e.Headers) != 5 || e.Headers["RESYNC"] != "1" || e.Headers["X-CREDIT"] == "" || e.Headers["X-ZSTD"] != "1" ||
		e.Headers["X-MODES"] != "2" || e.Headers["X-LIMITS"] != "1" || e.Count != 3 {
		t.Errorf("our ICANHAZ has the options %v and a cache of %d", e.Headers, e.Count)
	}
	write("again", []byte("again"))
	verify("again", []byte("again"))
	_ = c.Close(context.Background())
	s.await(ctx, "goodbye")
	notHalted(t, s)
}

// This is a recorded session of filemq 2.0, replayed through a libzmq socket.
func TestRecordedFileMQSession(t *testing.T) {
	needLibzmq(t)
	source := memstore.New(memstore.Options{})
	s, err := filemq.Serve(t.Context(), filemq.ServerConfig{
		Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: source}}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close(context.Background())
	ctx := within(t, 20*time.Second)
	p := startBy(t, nil, "libzmq", "/usr/bin/python3", "peer.py")
	p.do("dealer", "socket", "client", "identity", []byte("client"), "endpoint", "tcp://"+s.Addr().String())
	send := func(frame string) { p.do("send", "socket", "client", "frames", []any{[]byte(frame)}) }
	want := func(frame string) {
		t.Helper()
		if e := p.await(ctx, "message"); string(e.Frames[0].Content) != frame {
			t.Fatalf("got %q, want %q", e.Frames[0].Content, frame)
		}
	}
	icanhaz := "\xaa\xa3\x05\x00\x00\x00\x01/\x00\x00\x00\x00\x00\x00\x00\x00"
	send(icanhaz)
	want("\xaa\xa3\x81\x10OHAI comes first")
	send("\xaa\xa3\x01\x06FILEMQ\x00\x02")
	want("\xaa\xa3\x04")
	send(icanhaz)
	want("\xaa\xa3\x06")
	send("\xaa\xa3\x07\x00\x00\x00\x00\x00\x4c\x4b\x40\x00\x00\x00\x00\x00\x00\x00\x00")
	send("\xaa\xa3\x09")
	want("\xaa\xa3\x0a")
	if err := source.Put("small.txt", []byte("hello world\n"), time.Now()); err != nil {
		t.Fatal(err)
	}
	name := "\x00\x00\x00\x0a/small.txt"
	data := string(p.await(ctx, "message").Frames[0].Content)
	if !strings.HasPrefix(data, "\xaa\xa3\x08"+strings.Repeat("\x00", 8)+"\x01"+name+strings.Repeat("\x00", 9)) ||
		!strings.HasSuffix(data, "\x00\x00\x00\x0chello world\n") {
		t.Errorf("got %q", data)
	}
	want("\xaa\xa3\x08\x00\x00\x00\x00\x00\x00\x00\x01\x01" + name + "\x00\x00\x00\x00\x00\x00\x00\x0c\x01" + strings.Repeat("\x00", 8))
	_ = source.Delete(ctx, "small.txt", time.Now())
	want("\xaa\xa3\x08\x00\x00\x00\x00\x00\x00\x00\x02\x02" + name + strings.Repeat("\x00", 8) + "\x00" + strings.Repeat("\x00", 8))
	send("\xaa\xa3\x0b")
	send("\xaa\xa3\x09")
	want("\xaa\xa3\x81\x10OHAI comes first")
}
