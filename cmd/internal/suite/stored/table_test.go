//go:build long && linux

package stored

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/suite/program"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var concurrentCells = flag.Int("cells", 12, "run this many cells of the table concurrently")

// homes counts the calls of newHome.
var homes atomic.Int32

func TestMain(m *testing.M) { hosttest.Main(m) }

// A scene is a set of stored files, with the commands that write and use them.
type scene struct {
	needs  string         // script that fails if this machine cannot run the scene
	write  func(*session) // creates the files, once for all cells
	adjust func(*home)    // adapts a copy of them to its ports and path; may be nil
	use    func(*session) // reads them, changes them if a user would, and prints their data; can be repeated

	once       sync.Once
	fixture    *home // nil if write has failed
	skipReason string
}

// A row is one stored file.
type row struct {
	name  string
	scene *scene
	file  string // pattern of its path in the home
	// all is a pattern that the output of scene.use matches if the file has lost nothing, and part if it has
	// lost only its last quarter. If part is empty, nothing is left then.
	all, part string
	none      string                     // the failure of scene.use that follows from a loss of data, if any
	upgrade   func(h *home, path string) // makes the file look like that of a later release
	consumed  bool                       // a successful use removes the file
	policy    results                    // the results for this kind of data
	except    results                    // those in which this file differs
}

func (r *row) want(s situation) result {
	if want, ok := r.except[s]; ok {
		return want
	}
	if s == newer && r.upgrade == nil {
		return notApplicable("the file contains no version; a new format would get a new name")
	}
	return r.policy[s]
}

// sample contains the cells of a quick run: each situation, and each way in which a file is read.
var sample = []string{
	"SQLite log/unreadable", "SQLite log/newer", "box/truncated", "box/read-only directory", "map/zero-tailed", "map/dangling link",
	"voter/truncated", "node ID/dangling link", "roster/newer", "known peers/zero-tailed", "senders/used by root", "results/truncated",
	"chat box/newer", "chat history/link", "chat retention/missing", "job log/zero-tailed",
}

func TestTable(t *testing.T) {
	base := newBase(t)
	// Cells mostly wait, so their number does not depend on the CPUs, as it would with t.Parallel.
	slots := make(chan struct{}, *concurrentCells)
	for _, r := range allRows() { // with -count, the fixtures of the previous run have been deleted
		r.scene.once = sync.Once{}
		r.scene.fixture = nil
	}
	var running sync.WaitGroup
	for _, r := range allRows() {
		wanted := slices.DeleteFunc(slices.Clone(situations), func(s situation) bool {
			return !long.Wanted() && !slices.Contains(sample, r.name+"/"+string(s))
		})
		if len(wanted) > 0 {
			running.Go(func() { t.Run(r.name, func(t *testing.T) { testRow(t, r, wanted, base, slots) }) })
		}
	}
	running.Wait()
}

func testRow(t *testing.T, r *row, wanted []situation, base string, slots chan struct{}) {
	var running sync.WaitGroup
	for _, s := range wanted {
		running.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			t.Run(string(s), func(t *testing.T) { testCell(t, r, s, base) })
		})
	}
	running.Wait()
}

func testCell(t *testing.T, r *row, s situation, base string) {
	want := r.want(s)
	if want.check == nil {
		t.Skip("does not apply: " + want.name)
	}
	if s == usedByRoot && os.Geteuid() != 0 {
		t.Skip("needs root, to run the program as two users")
	}
	fixture := r.scene.written(t, base)
	c := &cell{home: newHome(t, base), row: r, situation: s}
	c.copyFrom(fixture)
	if r.scene.adjust != nil {
		r.scene.adjust(c.home)
	}
	t.Log("want: " + want.name)
	c.arrange()
	want.check(c, c.use())
}

// written returns the home with the scene's original files.
func (s *scene) written(t *testing.T, base string) *home {
	s.once.Do(func() {
		h := newHome(t, base)
		if s.needs != "" {
			if probe := h.asUser(func(u *session) { u.run(s.needs) }); probe.failure != "" {
				s.skipReason = probe.failure + "\n" + probe.output.String()
				return
			}
		}
		if writer := h.asUser(s.write); writer.failure == "" {
			writer.isFixture = true
			s.fixture = h
		}
	})
	if s.skipReason != "" {
		t.Skip("needs " + s.skipReason)
	}
	if s.fixture == nil {
		t.Fatal("the scene's files could not be written")
	}
	return s.fixture
}

// newBase returns a directory that every user can enter. It contains zyre, and a directory for temporary files.
func newBase(t *testing.T) string {
	base := filepath.Dir(t.TempDir())
	hosttest.Chmod(t, base, 0o755)
	hosttest.Mkdir(t, filepath.Join(base, "tmp"), 0o777)
	program.Install(t, base)
	return base
}

func TestEveryRowIsComplete(t *testing.T) {
	exists := map[string]bool{}
	for _, r := range allRows() {
		if exists[r.name] || strings.Contains(r.name, "/") || r.all == "" {
			t.Errorf("row %q needs a unique name without a slash, and a pattern for its data", r.name)
		}
		exists[r.name] = true
		for _, s := range situations {
			if r.want(s).name == "" {
				t.Errorf("%s/%s has neither a result nor a reason why it does not apply", r.name, s)
			}
			exists[r.name+"/"+string(s)] = r.want(s).check != nil
		}
	}
	for _, name := range sample {
		if !exists[name] {
			t.Errorf("the sample names %q, which is not a cell that applies", name)
		}
	}
}
