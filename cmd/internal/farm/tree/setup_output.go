package tree

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// gitIndex may change during a setup, because even "git status" rewrites it.
const gitIndex = GitDir + "/index"

// A SetupOutput tracks what a setup command creates in a checkout, so that the next run finds all of it
// or none. Nothing is kept until Keep succeeds, so a crash at any earlier point discards everything.
type SetupOutput struct {
	checkout *Checkout
	manifest *Manifest
	modes    []fs.FileMode   // the modes of the manifest's entries before the setup
	isDir    map[string]bool // for each topmost path that the setup has created
	filled   map[string]bool // the result of filledDirs
}

// BeginSetup must be called before a setup command runs in the tree of m.
func (c *Checkout) BeginSetup(m *Manifest) (*SetupOutput, error) {
	s := &SetupOutput{checkout: c, manifest: m, modes: make([]fs.FileMode, len(m.entries))}
	for i := range m.entries {
		if info, err := os.Lstat(filepath.Join(c.Tree, m.entries[i].path)); err == nil {
			s.modes[i] = info.Mode()
		}
	}
	return s, c.Discard()
}

// Scan finds what a successful setup has created. It returns an error if that cannot be kept, because the
// next run will revert something else that the setup did.
func (s *SetupOutput) Scan(ctx context.Context) (err error) {
	s.isDir, err = s.manifest.extras(ctx, s.checkout.Tree)
	if err != nil || len(s.isDir) == 0 {
		return err
	}
	s.filled = s.filledDirs()
	neighbors, err := os.ReadDir(s.checkout.path(treeDir))
	if err != nil {
		return err
	}
	for _, neighbor := range neighbors {
		if neighbor.Name() != filepath.Base(s.checkout.Tree) {
			return fmt.Errorf("it created %q, which every run removes; use $ZYRE_BUILD_CACHE", "../"+neighbor.Name())
		}
	}
	return s.checkSources(ctx)
}

// checkSources returns an error if the setup has changed or removed an entry of the manifest.
func (s *SetupOutput) checkSources(ctx context.Context) error {
	root, err := disk.OS.OpenRoot(s.checkout.Tree)
	if err != nil {
		return err
	}
	defer root.Close()
	r := restorer{Manifest: s.manifest, root: root, buf: make([]byte, copyBuffer)}
	for i := range r.entries {
		e := &r.entries[i]
		info, err := root.Lstat(e.path)
		isUnchanged := err == nil && info.Mode() == s.modes[i] && r.hasContent(ctx, e, info)
		if !isUnchanged && e.path != gitIndex {
			return fmt.Errorf("it changed %q, which every run reverts", e.path)
		}
	}
	return nil
}

// Keep makes the next run keep what Scan has found, with the changes that were made since. Call it
// when nothing is running in the tree any more.
func (s *SetupOutput) Keep(ctx context.Context) error {
	if len(s.isDir) == 0 {
		return nil
	}
	extras, err := s.manifest.extras(ctx, s.checkout.Tree)
	if err != nil {
		return err
	}
	var paths []string
	for name := range extras {
		if s.PartOf(name) != "" {
			paths = append(paths, name)
		}
	}
	slices.Sort(paths)
	return s.checkout.keep(paths)
}

// filledDirs returns the directories that the caller has sent without real content, such as one with only
// a .gitkeep, and in which the setup has created something. They count as the setup's own.
func (s *SetupOutput) filledDirs() map[string]bool {
	filled := map[string]bool{}
	for name := range s.isDir {
		filled[path.Dir(name)] = true
	}
	delete(filled, ".")
	for i := range s.manifest.entries {
		if name := s.manifest.entries[i].path; !IsPlaceholder(name) {
			delete(filled, path.Dir(name))
		}
	}
	return filled
}

// IsPlaceholder reports whether name is a dotfile or a README, which may exist only so that git tracks its
// directory.
func IsPlaceholder(name string) bool {
	base := path.Base(name)
	return strings.HasPrefix(base, ".") || strings.HasPrefix(base, "README")
}

// PartOf returns the file or directory of the setup to which name belongs, or "" if there is none or s is nil.
// A name that adds a suffix to a file, as in test.db-wal, belongs to that file, because a database would
// lose transactions or be corrupt without it.
func (s *SetupOutput) PartOf(name string) string {
	if s == nil {
		return ""
	}
	for i, c := range name {
		prefix := name[:i]
		isDir, isCreated := s.isDir[prefix]
		isInFilled := c == '/' && s.filled[prefix] && !s.manifest.containsDir(firstBelow(name, i))
		isInCreated := c == '/' && isCreated
		isSeparator := c == '-' || c == '.'
		isSidecar := isSeparator && isCreated && !isDir && !strings.Contains(name[i:], "/")
		if isInFilled || isInCreated || isSidecar {
			return prefix
		}
	}
	if _, isCreated := s.isDir[name]; isCreated {
		return name
	}
	return ""
}

// firstBelow shortens name to one element after the slash at index i.
func firstBelow(name string, i int) string {
	element, _, _ := strings.Cut(name[i+1:], "/")
	return name[:i+1] + element
}
