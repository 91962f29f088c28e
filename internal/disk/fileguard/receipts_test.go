package fileguard

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/filemq"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// plain is a Format whose lines are the receipts themselves.
type plain struct{}

func (plain) Line(r Receipt) any { return r }

func (plain) Parse(line []byte) (r Receipt, err error) {
	err = json.Unmarshal(line, &r)
	return r, err
}

func TestTheFileOfReceiptsShrinks(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(dir, "receipts", plain{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = s.Put(Receipt{Name: "first", Sender: "ann"})
	for i := range 2 * maxOldLines {
		err = errors.Join(err, s.Put(Receipt{Name: strconv.Itoa(i), Sender: "eve"}), s.Put(Receipt{Name: strconv.Itoa(i)}))
	}
	if err := errors.Join(err, s.Put(Receipt{Name: "last", Sender: "bob"}), s.Close()); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(filepath.Join(dir, "receipts"))
	if n := bytes.Count(text, []byte("\n")); n > maxOldLines+10 {
		t.Errorf("%d lines for two files", n)
	}
	if s, err = Open(dir, "receipts", plain{}, nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil || len(s.of) != 2 || s.Get("first").Sender != "ann" || s.Get("last").Sender != "bob" {
		t.Errorf("%v, %v", s.of, err)
	}
}

// A crash or a full disk may cut a line, and may come between a receipt and its file.
func TestReceiptsAfterACrash(t *testing.T) {
	dir := t.TempDir()
	old := filemq.SHA256{1}
	next := filemq.SHA256{2}
	text := `{"name":"cut","sen` + "\n" + `{"name":"a","sender":"ann","sha256":"` + next.String() + `","before":"` + old.String() + `"}`
	if err := os.WriteFile(filepath.Join(dir, "receipts"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := Open(dir, "receipts", plain{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if r := s.Get("a"); !r.Covers(old) || !r.Covers(next) || r.Covers(filemq.SHA256{3}) || len(s.of) != 1 {
		t.Errorf("the receipts are %v", s.of)
	}
}
