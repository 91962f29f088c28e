package trace

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/iotest"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
)

func TestFileRoundTrip(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	w, err := Create(path)
	if err != nil {
		t.Fatal(err)
	}
	const n = 10_000
	for i := range n {
		w.Put(&history.Record{At: time.Duration(i), Kind: history.Fault, Text: "some text"})
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	i := 0
	err = Each(path, func(r *history.Record) error {
		if r.At != time.Duration(i) {
			t.Fatalf("record %d is %s", i, r)
		}
		i++
		return nil
	})
	if err != nil || i != n {
		t.Fatalf("%d records, want %d: %v", i, n, err)
	}
}

func TestTruncatedFileIsReadable(t *testing.T) {
	var e history.Encoder
	b := e.Append(history.AppendHeader(nil), &history.Record{Kind: history.Quiet})
	b = append(b, 0x82, 0xa1)
	r, err := NewReader(iotest.OneByteReader(bytes.NewReader(b)))
	if err != nil {
		t.Fatal(err)
	}
	var rec history.Record
	if err := r.Next(&rec); err != nil || rec.Kind != history.Quiet {
		t.Fatalf("%v, %v", &rec, err)
	}
	if err := r.Next(&rec); !errors.Is(err, io.EOF) {
		t.Fatalf("got %v, want EOF", err)
	}
}

func TestErrorsNameTheFile(t *testing.T) {
	for name, content := range map[string]string{"empty": "", "other": "PNG"} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := Each(path, nil); err == nil || !bytes.Contains([]byte(err.Error()), []byte(name)) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
