package content

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

func TestTheFileOfSendersShrinks(t *testing.T) {
	dir := t.TempDir()
	s, err := loadSenders(dir, false)
	if err != nil {
		t.Fatal(err)
	}
	err = s.record(receipt{Name: "first", Sender: "ann"})
	for i := range 2 * maxOldLines {
		err = errors.Join(err, s.record(receipt{Name: strconv.Itoa(i), Sender: "eve"}), s.record(receipt{Name: strconv.Itoa(i)}))
	}
	if err := errors.Join(err, s.record(receipt{Name: "last", Sender: "bob"}), s.close()); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(filepath.Join(dir, sendersName))
	if n := bytes.Count(text, []byte("\n")); n > maxOldLines+10 {
		t.Errorf("%d lines for two files", n)
	}
	if s, err = loadSenders(dir, false); err != nil {
		t.Fatal(err)
	}
	if err := s.close(); err != nil || len(s.of) != 2 || s.receipt("first").Sender != "ann" || s.receipt("last").Sender != "bob" {
		t.Errorf("%v, %v", s.of, err)
	}
}
