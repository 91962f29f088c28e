package filestore

import (
	"bytes"
	"crypto/sha256"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// The digest is that of the final content, in whatever order a large file is written and
// overwritten.
func TestDigestsMatchTheFinalContent(t *testing.T) {
	content := make([]byte, 6*minParallelHash+12345)
	rnd := rand.NewChaCha8([32]byte{1})
	_, _ = rnd.Read(content)
	entry := filemq.Entry{Path: "f", Size: int64(len(content)), SHA256: sha256.Sum256(content)}
	const step = 60_000
	var steps []int
	for off := 0; off < len(content); off += step {
		steps = append(steps, off)
	}
	backwards := slices.Clone(steps)
	slices.Reverse(backwards)
	write := func(t *testing.T, p filemq.Partial, b []byte, off int) {
		t.Helper()
		if _, err := p.WriteAt(b[off:min(off+step, len(b))], int64(off)); err != nil {
			t.Fatal(err)
		}
	}
	defer func(was bool) { fewCPUs = was }(fewCPUs)
	for name, order := range map[string][]int{
		"in order":                    steps,
		"in order, by few processors": steps,
		"backwards":                   backwards,
		"twice":                       append(slices.Clone(steps), steps...),
	} {
		t.Run(name, func(t *testing.T) {
			begin, want := open(t, Config{Dir: t.TempDir()}).CreateWith, entry
			if strings.HasSuffix(name, "few processors") {
				begin, want.SHA256, fewCPUs = open(t, Config{Dir: t.TempDir()}).Resume, filemq.SHA256{}, true
			}
			p, err := begin(want, fileguard.Terms{})
			if err != nil {
				t.Fatal(err)
			}
			wrong := bytes.Clone(content)
			wrong[3*step]++
			for i, off := range order {
				if b := content; i < len(order)-len(steps) {
					write(t, p, wrong, off)
				} else {
					write(t, p, b, off)
				}
				if i%20 == 0 {
					<-time.After(time.Millisecond) // so that the goroutine runs
				}
			}
			if _, err := p.Commit(t.Context(), entry); err != nil {
				t.Error(err)
			}
		})
	}
}
