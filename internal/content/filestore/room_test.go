package filestore

import (
	"errors"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

func TestRoomLimitsDeliveries(t *testing.T) {
	s, err := Open(Config{Dir: t.TempDir(), Room: Room{File: 100, Folder: 150}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	create := func(name string, size int64) (filemq.Partial, error) {
		return s.Create(t.Context(), filemq.Entry{Path: name, Size: size})
	}
	if _, err := create("large", 101); !errors.Is(err, filemq.ErrFull) || !strings.Contains(err.Error(), "the limit is 100") {
		t.Errorf("a large file: %v", err)
	}
	first, err := create("first", 100)
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	if _, err := create("second", 51); !errors.Is(err, filemq.ErrFull) || !strings.Contains(err.Error(), "the directory uses 100 of the 150 bytes allowed") {
		t.Errorf("too much in all: %v", err)
	}
	endless, err := create("endless", filemq.Unknown)
	if err != nil {
		t.Fatal(err)
	}
	defer endless.Close()
	if _, err := endless.WriteAt(make([]byte, 101), 0); !errors.Is(err, filemq.ErrFull) {
		t.Errorf("a file of unknown size: %v", err)
	}
}

func TestRoomKeepsAReserve(t *testing.T) {
	s, err := Open(Config{Dir: t.TempDir(), Room: Room{Reserve: 1 << 60}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, ok := disk.FreeBytes(s.files.root); !ok {
		t.Skip("the system does not say how much is free")
	}
	if _, err := s.Create(t.Context(), filemq.Entry{Path: "small", Size: 1}); !errors.Is(err, filemq.ErrFull) || !strings.Contains(err.Error(), "are reserved") {
		t.Errorf("%v", err)
	}
}
