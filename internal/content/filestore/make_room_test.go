package filestore

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
)

func TestIdlePartsMakeRoom(t *testing.T) {
	s, err := Open(Config{Dir: t.TempDir(), Room: Room{Folder: 150}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	begin := func(name string, size int64) error {
		p, err := s.Create(t.Context(), filemq.Entry{Path: name, Size: size, SHA256: filemq.SHA256{1}})
		if err != nil {
			return err
		}
		_, err = p.WriteAt([]byte("x"), 0)
		return errors.Join(err, p.Close())
	}
	if err := errors.Join(begin("oldest", 70), begin("younger", 70)); err != nil {
		t.Fatal(err)
	}
	if err := begin("too large", 151); !errors.Is(err, filemq.ErrFull) {
		t.Errorf("a file that never fits: %v", err)
	}
	if err := begin("next", 70); err != nil {
		t.Errorf("a file that fits in place of a part: %v", err)
	}
	left, err := s.Partials(t.Context())
	if err != nil || len(left) != 2 || left[1].Entry.Path != "younger" {
		t.Errorf("want only the oldest part dropped: %v, %v", left, err)
	}
}
