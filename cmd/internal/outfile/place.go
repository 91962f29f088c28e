package outfile

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// sideSuffixes turn the name of a store into those of its side files.
var sideSuffixes = slices.Concat(formats.SideSuffixes, []string{
	formats.TokenSuffix, ".lock", ".post.lock", ".error", disk.AsideSuffix, disk.AsideSuffix + "-latest", "_secret",
})

// maxDepth is the number of elements in the longest of formats.Format.Paths.
const maxDepth = 3

// isSecretDirWith reports whether dir is a roster directory or a chat's state, and contains name.
func isSecretDirWith(dir, name string) bool {
	info, err := os.Stat(dir)
	return err == nil && disk.Exists(filepath.Join(dir, name)) && secrets.IsStored(dir, info)
}

// kindOf returns the kind of stored file that a write to name would replace, or Other.
func kindOf(name string) (Kind, error) {
	if kind, err := kindOfContent(name); kind != Other || err != nil {
		return kind, err
	}
	if _, err := os.Stat(name); err == nil && !disk.IsRegular(name) {
		return Other, nil
	}
	target := resolve(name)
	if disk.IsRegular(target) && (disk.Exists(target+"-wal") || disk.Exists(target+"-spool")) {
		return formats.Database, nil // Its header is damaged or not yet written.
	}
	// A store may be a link, so both ends count.
	return cmp.Or(kindOfPlace(name), kindOfPlace(target), kindOfSideFile(name), kindOfSideFile(target)), nil
}

// kindOfPlace returns the kind of file that the program keeps at name, whether or not it exists.
func kindOfPlace(name string) Kind {
	dir, err := filepath.Abs(name)
	if err != nil {
		return Other
	}
	relative := ""
	for range maxDepth {
		relative = path.Join(strings.ToLower(filepath.Base(dir)), relative)
		dir = filepath.Dir(dir)
		matches := func(pattern string) bool {
			ok, _ := path.Match(pattern, relative) // the patterns are valid
			return ok
		}
		for _, f := range formats.All() {
			if slices.ContainsFunc(f.Paths, matches) && (f.Beside == "" || isSecretDirWith(dir, f.Beside)) {
				return Kind(f.Kind)
			}
		}
	}
	return Other
}

// kindOfSideFile describes name if it is reserved for the store next to it, whether or not it exists.
func kindOfSideFile(name string) Kind {
	if dir := filepath.Dir(name); strings.HasSuffix(dir, ".recovering") {
		name = dir
	}
	for _, suffix := range sideSuffixes {
		cut := len(name) - len(suffix)
		if cut <= 0 || !strings.EqualFold(name[cut:], suffix) {
			continue
		}
		kind, _ := kindOf(name[:cut]) // An unreadable neighbor is not known to be a store.
		if kind != Other && !kind.isOutput() {
			return "a side file of " + Kind(filepath.Base(name[:cut]))
		}
	}
	return Other
}

// isOutput reports whether commands write this kind as their output. Such files have no side files.
func (k Kind) isOutput() bool { return k == JobLog || k == Trace || k == Plan }
