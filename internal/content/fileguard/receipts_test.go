package fileguard

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// A crash or a full disk may cut a line, and may come between a receipt and its file.
func TestReceiptsAfterACrash(t *testing.T) {
	dir := t.TempDir()
	old := filemq.SHA256{1}
	next := filemq.SHA256{2}
	text := `{"name":"cut","sen` + "\n" + `{"name":"a","sender":"ann","sha256":"` + next.String() + `","before":"` + old.String() + `"}`
	if err := os.WriteFile(filepath.Join(dir, "receipts"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := Open(dir, "receipts", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if r := s.Get("a"); !r.Covers(old) || !r.Covers(next) || r.Covers(filemq.SHA256{3}) || r.Digest() != next || len(s.All()) != 1 {
		t.Errorf("the receipts are %v", s.All())
	}
	if r := s.Get("cut"); r != (Receipt{Name: "cut"}) || !r.IsTombstone() {
		t.Errorf("the receipt of a free name is %v", r)
	}
}
