package filestore

import (
	"errors"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
)

func TestStoreWithoutADirectoryLimitsItsMemory(t *testing.T) {
	var cfg Config
	cfg.InMemory = true
	s := open(t, cfg)
	p, err := s.Create(t.Context(), filemq.Entry{Path: "large", Size: filemq.Unknown})
	if err != nil {
		t.Fatal(err)
	}
	_, err = p.WriteAt([]byte("x"), maxMemoryBytes)
	if !errors.Is(err, filemq.ErrFull) || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("beyond the limit: %v", err)
	}
	if err := errors.Join(p.Discard(), deliver(t, s, "small", []byte("text"))); err != nil {
		t.Fatal(err)
	}
	becomes(t, s, "small", "text")
}
