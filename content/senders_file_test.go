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
	err = s.set("first", "ann")
	for i := range 2 * maxOldLines {
		err = errors.Join(err, s.set(strconv.Itoa(i), "eve"), s.set(strconv.Itoa(i), ""))
	}
	if err := errors.Join(err, s.set("last", "bob"), s.close()); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(filepath.Join(dir, sendersName))
	if n := bytes.Count(text, []byte("\n")); n > maxOldLines+10 {
		t.Errorf("%d lines for two files", n)
	}
	if s, err = loadSenders(dir, false); err != nil {
		t.Fatal(err)
	}
	if err := s.close(); err != nil || len(s.of) != 2 || s.get("first") != "ann" || s.get("last") != "bob" {
		t.Errorf("%v, %v", s.of, err)
	}
}
