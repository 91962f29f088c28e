//go:build long

package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestAFileIsSent(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	node := zyretest.Start(t, zyre.Config{})
	inbox := t.TempDir()
	arrived := make(chan content.Event, 10)
	c, err := content.Attach(node, content.Options{Inbox: inbox, Notify: func(ev content.Event) {
		if ev.Kind == content.Delivered {
			arrived <- ev
		}
	}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte("hello"), 0o600); err != nil {
		t.Fatal(err)
	}
	here := zyre.Config{Name: "mouth", Interface: "lo", BeaconPort: -1, Peers: node.Endpoints()[:1]}
	if err := send(ctx, here, file, "films/hello", io.Discard); err != nil {
		t.Fatal(err)
	}
	select {
	case ev := <-arrived:
		got, err := os.ReadFile(filepath.Join(inbox, "films", "hello"))
		if ev.Name != "mouth" || err != nil || string(got) != "hello" {
			t.Errorf("%+v: %q, %v", ev, got, err)
		}
	case <-ctx.Done():
		t.Error("nothing arrives")
	}
	if err := c.Close(ctx); err != nil {
		t.Error(err)
	}
}

func TestSendErrors(t *testing.T) {
	here := zyre.Config{Interface: "lo", BeaconPort: -1}
	err := send(t.Context(), here, filepath.Join(t.TempDir(), "none"), "none", io.Discard)
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	here.Listen = taken.Addr().String()
	if err := send(t.Context(), here, "main.go", "main.go", io.Discard); err == nil {
		t.Error("no address, and no error")
	}
}
