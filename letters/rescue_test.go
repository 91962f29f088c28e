package letters_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
)

// TestDamagedBox overwrites some pages of a box. When it is opened again, all intact letters
// must be there.
func TestDamagedBox(t *testing.T) {
	t.Parallel()
	all := long.Pick(1000, 3000)
	ann := newPerson(t, "ann")
	done := make(chan bool)
	for w := range 10 {
		go func() {
			for i := range all / 10 {
				_, err := ann.box.Post(meshtest.Context(t), letters.Letter{To: zyre.ID{1}, Body: fmt.Appendf(nil, "letter %d %d %s", w, i, strings.Repeat(".", 200))})
				if err != nil {
					t.Error(err)
				}
			}
			done <- true
		}()
	}
	for range 10 {
		<-done
	}
	ann.goes()
	data, err := os.ReadFile(ann.path)
	if err != nil {
		t.Fatal(err)
	}
	for at := len(data) / 4; at < len(data); at += len(data) / 4 {
		copy(data[at&^4095:], bytes.Repeat([]byte{0xff}, 4096))
	}
	if err := os.WriteFile(ann.path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	id, err := letters.NodeID(ann.path)
	if err != nil || id != ann.id {
		t.Errorf("the node's ID is %v, %v", id, err)
	}
	ann.comes()
	n := 0
	for s, err := range ann.box.Letters(meshtest.Context(t)) {
		if err != nil || s.State != letters.Waiting {
			t.Fatalf("%+v, %v", s, err)
		}
		n++
	}
	if n < all*9/10 || n == all {
		t.Errorf("%d letters of %d are left", n, all)
	}
	if _, err := os.Stat(ann.path + ".damaged"); err != nil {
		t.Error(err)
	}
	ann.posts(letters.Letter{To: zyre.ID{1}})
}
