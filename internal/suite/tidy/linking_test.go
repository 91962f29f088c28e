package tidy

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

const plainNode = `package main

import (
	"context"

	"` + module + `/zyre"
)

func main() {
	node, _ := zyre.Start(context.Background(), zyre.Config{})
	node.Shutdown(context.Background())
}
`

// Streams add about 300 kB to a program, so only those that use them may link them.
func TestAPlainNodeLinksNoStreams(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	source := filepath.Join(dir, "main.go")
	if err := os.WriteFile(source, []byte(plainNode), 0o600); err != nil {
		t.Fatal(err)
	}
	edges, err := exec.Command("go", "build", "-ldflags=-s -dumpdep", "-o", filepath.Join(dir, "program"), source).CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip(err)
	}
	if err != nil || !bytes.Contains(edges, []byte("zyre.(*Node).Shutdown")) {
		t.Fatalf("%v\n%.2000s", err, edges)
	}
	if !bytes.Contains(edges, []byte("stream.NewHost")) {
		return
	}
	t.Error("a program that only starts a node links the stream code: see hooks.Ref")
	for edge := range bytes.Lines(edges) {
		if bytes.HasSuffix(edge, []byte("zyre.Node <UsedInIface>\n")) {
			t.Logf("%s", edge)
		}
	}
}
