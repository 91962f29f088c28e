package meshdir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// use does what a chat does when it starts, and returns the name of its subdirectory.
func use(t *testing.T, root string, cfg zyre.Config, isEmbedded bool) (string, error) {
	t.Helper()
	d, err := Choose(root, cfg, isEmbedded)
	if err != nil {
		return "", err
	}
	check.NoError(t, errors.Join(d.Load(), d.Claim()))
	check.NoError(t, os.WriteFile(filepath.Join(d.Path, ProfileFile), []byte("{}"), 0o600))
	return d.name(), nil
}

// A home contains ann's keyrings and her state directory. Each person is one letter, and she is a.
type home struct {
	t     *testing.T
	dir   string
	certs map[rune]*curve.Cert
}

func newHome(t *testing.T) *home {
	h := &home{t: t, dir: filepath.Join(t.TempDir(), "home"), certs: map[rune]*curve.Cert{}}
	for _, person := range "abcdef" {
		h.certs[person] = check.Must(curve.Generate())
	}
	return h
}

func (h *home) root() string { return filepath.Join(h.dir, "state") }

// keyring writes a keyring, and returns the settings that use it.
func (h *home) keyring(name, people string) zyre.Config {
	var text string
	for _, person := range people {
		text += h.certs[person].PublicKey().String() + "\n"
	}
	path := filepath.Join(h.dir, name)
	check.NoError(h.t, os.MkdirAll(filepath.Dir(path), 0o700))
	check.NoError(h.t, os.WriteFile(path, []byte(text), 0o600))
	return zyre.Config{Security: &zyre.Security{Cert: h.certs['a'], Allow: path}}
}

// downgrade makes a subdirectory look like one of release 0.5.0 that has met some people.
func (h *home) downgrade(name, met string) {
	var contacts []string
	for _, person := range met {
		contacts = append(contacts, fmt.Sprintf(`{"key":%q}`, h.certs[person].PublicKey()))
	}
	text := `{"version":1,"known":[` + strings.Join(contacts, ",") + `]}`
	check.NoError(h.t, os.WriteFile(filepath.Join(h.root(), name, ProfileFile), []byte(text), 0o600))
	check.NoError(h.t, os.Remove(filepath.Join(h.root(), name, formats.ChatMesh)))
}

func TestEachMeshHasItsOwnDirectory(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	office := meshtest.NewRoster(t, "", "ann", "bob")
	club := meshtest.NewRoster(t, "", "ann")
	otherKey := h.keyring("work/keys", "abe")
	otherKey.Security.Cert = h.certs['e']
	meshes := []zyre.Config{
		{},
		{Cluster: "lab"},
		{Security: &zyre.Security{Secret: "one"}},
		{Security: &zyre.Security{Secret: "two"}},
		{Security: &zyre.Security{Allow: zyre.AllowAny}},
		{Security: &zyre.Security{Known: h.keyring("known", "").Security.Allow}},
		{Security: &zyre.Security{Known: filepath.Join(h.dir, "other known")}},
		{Security: check.Must(roster.Security(office.Dir("ann")))},
		{Security: check.Must(roster.Security(club.Dir("ann")))},
		h.keyring("work/keys", "abe"),
		h.keyring("club/keys", "ac"),
		otherKey,
	}
	for _, isEmbedded := range []bool{false, true} {
		root := t.TempDir()
		seen := map[string]int{}
		for i, cfg := range meshes {
			seen[check.Must(use(t, root, cfg, isEmbedded))] = i
		}
		check.Equal(t, "directories", len(seen), len(meshes))
		for i, cfg := range meshes {
			name := check.Must(use(t, root, cfg, !isEmbedded))
			check.Equal(t, "the mesh whose directory the other kind of chat opens", seen[name], i)
		}
		check.Equal(t, "used directories", len(Used(root)), len(meshes))
	}
}

// The names were taken from directories that release 0.5.0 has created.
func TestReleasedNames(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		cfg          zyre.Config
		command, pkg string
	}{
		{zyre.Config{}, "open", "open"},
		{zyre.Config{Cluster: "lab"}, "03a23b4361e10e16a90d977beb44b66b", "03a23b4361e10e16a90d977beb44b66b"},
		{zyre.Config{Security: &zyre.Security{Secret: "five random words are better "}}, "fd768398aa1ba37d8db7358c7399fdc9", "fd768398aa1ba37d8db7358c7399fdc9"},
		{zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}}, "a016aa89606331dedff5cc3f50a97d6e", "a016aa89606331dedff5cc3f50a97d6e"},
	} {
		check.Equal(t, "the command's name", check.Must(use(t, t.TempDir(), test.cfg, false)), test.command)
		check.Equal(t, "the package's name", check.Must(use(t, t.TempDir(), test.cfg, true)), test.pkg)
	}
}

// These names depend on keys and paths, so the test repeats the texts that release 0.5.0 has hashed.
func TestReleasedNamesWithKeys(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	ring := h.keyring("keys", "ab").Security
	own := ring.Cert.PublicKey().String()
	known := filepath.Join(h.dir, "known")
	dir := meshtest.NewRoster(t, "", "ann").Dir("ann")
	member := check.Must(roster.Security(dir))
	owner := fmt.Sprintf("%x", []byte(check.Must(rosterfile.Dir(dir).Load()).Owner))
	for _, test := range []struct {
		security     *zyre.Security
		command, pkg string
	}{
		{ring, "keys " + ring.Allow + "\ncert " + own, "allow keys\nmember " + own},
		{&zyre.Security{Cert: ring.Cert, Allow: zyre.AllowAny}, "allow any\ncert " + own, "allow any"},
		{&zyre.Security{Cert: ring.Cert, Known: known}, "keys " + known + "\ncert " + own, "encrypted"},
		{member, "roster " + owner, "member " + member.Cert.PublicKey().String()},
	} {
		cfg := zyre.Config{Security: test.security}
		check.Equal(t, test.command, check.Must(use(t, t.TempDir(), cfg, false)), hash(test.command, ""))
		check.Equal(t, test.pkg, check.Must(use(t, t.TempDir(), cfg, true)), hash(test.pkg, ""))
	}
}

type outcome string

const (
	same    outcome = "the same directory"
	other   outcome = "another directory"
	refused outcome = "a refusal"
)

// The first keyring is always work/keys.
var keyringChanges = []struct {
	name          string
	before, after string // the people
	path          string // of the second keyring
	removesFirst  bool
	movesHome     bool
	released      string // if not empty, release 0.5.0 has used the first keyring, and has met these people, or "-"
	want          outcome
	wantEmbedded  outcome // if it differs
}{
	{name: "member added", before: "ab", after: "abc", path: "work/keys", want: same},
	{name: "first member added", before: "a", after: "ab", path: "work/keys", want: same},
	{name: "last member removed", before: "ab", after: "a", path: "work/keys", want: same},
	{name: "member replaced", before: "abc", after: "abd", path: "work/keys", want: same},
	{name: "everybody replaced", before: "ab", after: "ac", path: "work/keys", want: refused},
	{name: "overwritten, with a common member", before: "abcd", after: "abef", path: "work/keys", want: refused},
	{name: "most members removed", before: "abcdef", after: "ab", path: "work/keys", want: same},
	{name: "renamed", before: "ab", after: "ab", path: "ring", removesFirst: true, want: same},
	{name: "renamed while alone", before: "a", after: "a", path: "ring", removesFirst: true, want: same},
	{name: "copied", before: "ab", after: "ab", path: "ring", want: same},
	{name: "renamed and extended", before: "ab", after: "abc", path: "ring", removesFirst: true, want: same},
	{name: "renamed and changed", before: "abc", after: "abd", path: "ring", removesFirst: true, want: refused},
	{name: "all moved and changed", before: "abc", after: "abd", path: "work/keys", movesHome: true, want: same},
	{name: "second keyring", before: "ab", after: "ac", path: "club/keys", want: other},
	{name: "second keyring after a move", before: "a", after: "ac", path: "club/keys", movesHome: true, want: other},
	{name: "second keyring with a common member", before: "ab", after: "abc", path: "club/keys", want: refused},
	{name: "released", before: "ab", after: "ab", path: "work/keys", released: "-", want: same},
	{name: "released and edited", before: "abc", after: "abd", path: "work/keys", released: "bc", want: same},
	{name: "released and replaced", before: "ab", after: "ac", path: "work/keys", released: "b", want: refused},
	{name: "released and overwritten", before: "abcd", after: "abef", path: "work/keys", released: "bcd", want: refused},
	{name: "released and renamed", before: "ab", after: "ab", path: "ring", removesFirst: true, released: "b", want: same},
	{name: "released and moved", before: "abc", after: "abc", path: "work/keys", movesHome: true, released: "b", want: refused, wantEmbedded: same},
	{name: "released, alone and renamed", before: "ab", after: "ab", path: "ring", removesFirst: true, released: "-", want: refused},
	{name: "released and second keyring", before: "ab", after: "ac", path: "club/keys", released: "b", want: other, wantEmbedded: refused},
}

func TestKeyringChanges(t *testing.T) {
	t.Parallel()
	for _, test := range keyringChanges {
		for _, isEmbedded := range []bool{false, true} {
			h := newHome(t)
			cfg := h.keyring("work/keys", test.before)
			first := check.Must(use(t, h.root(), cfg, isEmbedded))
			if test.released != "" {
				h.downgrade(first, strings.Trim(test.released, "-"))
			}
			if test.removesFirst {
				check.NoError(t, os.Remove(cfg.Security.Allow))
			}
			if test.movesHome {
				check.NoError(t, os.Rename(h.dir, h.dir+"2"))
				h.dir += "2"
			}
			got := other
			switch second, err := use(t, h.root(), h.keyring(test.path, test.after), isEmbedded); {
			case errors.Is(err, ErrAmbiguous):
				got = refused
			case err != nil:
				t.Fatalf("%s: %v", test.name, err)
			case second == first:
				got = same
			}
			want := test.want
			if isEmbedded && test.wantEmbedded != "" {
				want = test.wantEmbedded
			}
			check.Equal(t, fmt.Sprintf("%s (embedded: %t)", test.name, isEmbedded), got, want)
		}
	}
}

func TestAKeyringThatFitsTwoMeshesIsRefused(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	teams := []zyre.Config{h.keyring("work", "ab"), h.keyring("club", "ac")}
	var dirs []string
	for _, cfg := range teams {
		dirs = append(dirs, check.Must(use(t, h.root(), cfg, false)))
	}
	for _, cfg := range teams {
		check.NoError(t, os.Remove(cfg.Security.Allow))
	}
	_, err := use(t, h.root(), h.keyring("merged", "abc"), false)
	check.Equal(t, "is refused", errors.Is(err, ErrAmbiguous), true)
	for _, dir := range dirs {
		check.Equal(t, "the error lists "+dir, strings.Contains(fmt.Sprint(err), dir), true)
	}
}

func TestBothRemediesEndADoubt(t *testing.T) {
	t.Parallel()
	for _, isSameMesh := range []bool{false, true} {
		h := newHome(t)
		first := check.Must(use(t, h.root(), h.keyring("keys", "ab"), false))
		_, err := use(t, h.root(), h.keyring("keys", "ac"), false)
		_, advice, _ := strings.Cut(fmt.Sprint(err), "rename that directory to ")
		path, _, _ := strings.Cut(advice, ";")
		if isSameMesh {
			check.NoError(t, os.Rename(filepath.Join(h.root(), first), path))
		} else {
			check.NoError(t, os.Mkdir(path, 0o700))
		}
		for _, people := range []string{"ac", "acd"} {
			check.Equal(t, "the directory for "+people, check.Must(use(t, h.root(), h.keyring("keys", people), false)), filepath.Base(path))
		}
		if !isSameMesh {
			check.Equal(t, "the directory of the first keyring", check.Must(use(t, h.root(), h.keyring("keys", "ab"), false)), first)
		}
	}
}
