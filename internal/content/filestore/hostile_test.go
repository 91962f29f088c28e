package filestore

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// arena is an inbox among files that must not change, with links to them.
type arena struct {
	top, inbox string
	before     map[string]string
	s          *Store
}

// memoryDir returns a directory in memory, if the system has one: flushing is free there.
func memoryDir(t testing.TB) string {
	dir, err := os.MkdirTemp("/dev/shm", "dirstore")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

func newArena(t testing.TB) *arena {
	a := &arena{top: memoryDir(t)}
	a.inbox = filepath.Join(a.top, "home", "inbox")
	write(t, a.top, "home/.ssh/authorized_keys", "mine")
	write(t, a.top, "home/secret", "mine")
	write(t, a.top, "etc/passwd", "root")
	write(t, a.inbox, "real/file", "real")
	for name, target := range map[string]string{
		"out": "../secret", "outdir": "..", "abs": a.top, "loop": "loop", "own": ".filemq", "real/up": "../../.ssh", "in": "real", "dangling": "../new",
	} {
		if err := os.Symlink(target, filepath.Join(a.inbox, filepath.FromSlash(name))); err != nil {
			t.Skipf("no links here: %v", err)
		}
	}
	a.s = open(t, Config{Dir: a.inbox, Quiet: time.Hour, Scan: time.Hour, NoWatch: true})
	a.before = a.outside(t)
	return a
}

// outside returns all files outside the inbox with their content, and those of the store
// except incomplete files.
func (a *arena) outside(t testing.TB) map[string]string {
	all := map[string]string{}
	err := filepath.WalkDir(a.top, func(p string, d fs.DirEntry, err error) error {
		rel, _ := filepath.Rel(a.top, p)
		rel = filepath.ToSlash(rel)
		mine := strings.HasPrefix(rel, "home/inbox/.filemq/") && rel != "home/inbox/.filemq/part" // incomplete files come and go, and the journal grows
		if err != nil || mine {
			return err
		}
		if strings.HasPrefix(rel, "home/inbox/") && !strings.HasPrefix(rel, "home/inbox/.") && d.Type()&fs.ModeSymlink == 0 {
			return nil
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		all[rel] = info.Mode().String()
		if info.Mode().IsRegular() {
			b, err := os.ReadFile(p)
			all[rel] += string(b) + info.ModTime().String()
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// untouched fails the test if a file outside has changed.
func (a *arena) untouched(t testing.TB, after string) {
	t.Helper()
	now := a.outside(t)
	for name, what := range a.before {
		if now[name] != what {
			t.Fatalf("after %q: %s is now %q, was %q", after, name, now[name], what)
		}
	}
	for name := range now {
		if _, ok := a.before[name]; !ok {
			t.Fatalf("after %q: %s is new", after, name)
		}
	}
}

// attack does everything with a name that a server can make a client do.
func (a *arena) attack(t testing.TB, name string) (taken bool) {
	data := []byte("evil")
	want := filemq.Entry{Path: name, Size: int64(len(data)), ModTime: time.Unix(1, 0)}
	p, err := a.s.Create(t.Context(), want)
	if err == nil {
		if _, err := p.WriteAt(data, 0); err != nil {
			t.Fatalf("%q: %v", name, err)
		}
		_, err = p.Commit(t.Context(), want)
	}
	if err == nil {
		taken = true
		b, err := os.ReadFile(filepath.Join(a.inbox, filepath.FromSlash(name)))
		if err != nil || string(b) != "evil" || !filepath.IsLocal(filepath.FromSlash(name)) {
			t.Fatalf("%q was taken, and is %q, %v", name, b, err)
		}
	}
	if c, err := a.s.Open(t.Context(), name); err == nil {
		_ = c.Close()
		if !taken && name != "real/file" {
			t.Fatalf("%q was not taken, but opened", name)
		}
	}
	if err := a.s.Delete(t.Context(), name, time.Now()); taken && err != nil {
		t.Fatalf("%q: %v", name, err)
	}
	return taken
}

// The parts of hostile names.
var pieces = []string{
	"..", ".", "/", "//", "\\", "..\\", "../", "/../", "%2e%2e%2f", "..;/", "\x00", "\n", "\x7f", "\x1b[2J", "\u202e", "\uff0e\uff0e", "\u2024\u2024", "\u2215",
	"~", "~/", "$HOME", "`id`", "C:", "C:\\", "\\\\?\\", "//server/share/", "::$DATA", "file:///", "CON", "nul", "COM1", "a ", "a.",
	"etc/passwd", "home", "secret", ".ssh", "authorized_keys", ".filemq", "journal", "part", "lock", "FILEMQ~1", "out", "outdir", "abs", "loop", "own", "in", "up",
	"real", "file", "dangling", "x.ln", ".ln", "é", "e\u0301", "\xff\xfe", "\xc0\xae\xc0\xae", "\xed\xa0\x80", "a", "b/c", "-rf", "*", "?", strings.Repeat("z", 256), strings.Repeat("d/", 70),
}

// hostile returns a random hostile name.
func hostile(rng *rand.Rand, top string) string {
	var b strings.Builder
	for range 1 + rng.IntN(6) {
		switch rng.IntN(8) {
		case 0:
			b.WriteString(filepath.ToSlash(top))
		case 1:
			b.WriteRune(rune(rng.IntN(0x3000)))
		case 2:
			b.WriteByte(byte(rng.IntN(256)))
		default:
			b.WriteString(pieces[rng.IntN(len(pieces))])
		}
		if rng.IntN(2) == 0 {
			b.WriteByte('/')
		}
	}
	return b.String()
}

func TestHostileNamesWriteNothingOutside(t *testing.T) {
	t.Parallel()
	a := newArena(t)
	seed := rand.Uint64()
	rng := rand.New(rand.NewPCG(seed, 2))
	names := long.Pick(2000, 20_000)
	taken := 0
	for i := range names {
		name := hostile(rng, a.top)
		if i < len(pieces) {
			name = pieces[i]
		}
		if a.attack(t, name) {
			taken++
		}
		if i%1000 == 999 {
			a.untouched(t, "seed "+path.Base(name))
		}
	}
	a.untouched(t, "all")
	if taken < names/100 || taken > names/2 {
		t.Errorf("seed %d: %d of %d names were taken: they are not what they should be", seed, taken, names)
	}
	t.Logf("seed %d: %d of %d names were taken", seed, taken, names)
}

func TestTrapsInTheDirectoryAreNotFollowed(t *testing.T) {
	a := newArena(t)
	for _, name := range []string{"out", "dangling", "outdir/secret", "outdir/new", "abs/etc/passwd", "own/journal", "own/x", "real/up/authorized_keys", "in/file", "in/new", "loop/x"} {
		_, err := a.s.Create(t.Context(), filemq.Entry{Path: name, Size: 1})
		if !errors.Is(err, fs.ErrExist) {
			t.Errorf("Create %s: %v, want one that says what is in the way", name, err)
		}
		if a.attack(t, name) {
			t.Errorf("%s was taken", name)
		}
		a.untouched(t, name)
	}
}

func FuzzNames(f *testing.F) {
	for _, p := range pieces {
		f.Add(p)
	}
	a := newArena(f)
	f.Fuzz(func(t *testing.T, name string) {
		if len(name) > 2*engine.MaxName {
			return
		}
		a.attack(t, name)
		a.untouched(t, name)
	})
}
