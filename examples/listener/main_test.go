//go:build long

package main

import (
	"bufio"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestFilesArrive(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	node := zyretest.Start(t, zyre.Config{Name: "sender"})
	c, err := content.Attach(node, content.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.PublishReader(strings.NewReader("hello"), "films/hello"); err != nil {
		t.Fatal(err)
	}

	inbox := filepath.Join(t.TempDir(), "made")
	shown, out := io.Pipe()
	listening, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		here := zyre.Config{Name: "ear", Interface: "lo", BeaconPort: -1, Peers: node.Endpoints()[:1]}
		ended <- listen(listening, here, inbox, out)
		_ = out.Close()
	}()
	at := filepath.Join(inbox, "films", "hello")
	lines := bufio.NewScanner(shown)
	want := func(line string) {
		t.Helper()
		for lines.Scan() {
			if lines.Text() == line {
				return
			}
		}
		t.Fatalf("%s was not shown", line)
	}
	want(`"sender" has sent "films/hello": 5 B, in "` + at + `"`)
	if got, err := os.ReadFile(at); err != nil || string(got) != "hello" {
		t.Errorf("%q, %v", got, err)
	}
	if err := c.Retract("films/hello"); err != nil {
		t.Error(err)
	}
	want(`"sender" has retracted "films/hello"`)
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if err := c.Close(ctx); err != nil {
		t.Error(err)
	}
}

func TestAnInboxThatIsAFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := listen(context.Background(), zyre.Config{Interface: "lo", BeaconPort: -1}, file, io.Discard); err == nil {
		t.Error("no error")
	}
}
