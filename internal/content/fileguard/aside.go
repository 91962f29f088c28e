package fileguard

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// ErrIdentical cancels a commit, because a file of the user has the same content.
var ErrIdentical = errors.New("an identical file exists")

// Renamed is the warning after RenameChanged.
const Renamed = "renamed a locally modified or created file to make room for the new version"

// MakeRoom prepares a name for the content next, in a directory with a single source. It returns the digest of the copy
// that will be replaced, or zero. A file that the user has created or modified is renamed to NAME.changed-N, with a
// warning to log, unless it has that content: the error is then ErrIdentical.
func (r Rule) MakeRoom(ctx context.Context, name string, next engine.SHA256, log *slog.Logger) (engine.SHA256, error) {
	present, err := r.Check(ctx, name, next, r.ReadDigest)
	isUsers := errors.Is(err, ErrForeign) || errors.Is(err, ErrChanged)
	if !isUsers {
		return present, err
	}
	if r.IsDir(name) { // it has appeared since Create, and is probably a copy
		return present, fmt.Errorf("%q has become a directory: %w", name, fs.ErrExist)
	}
	if isThere, _ := r.Confirm(ctx, name, next, r.ReadDigest); isThere { // A file that cannot be read is set aside too.
		return next, ErrIdentical
	}
	aside, err := r.RenameChanged(name)
	if err != nil {
		return engine.SHA256{}, fmt.Errorf("%w, and renaming it to keep the changes failed: %w", ErrChanged, err)
	}
	log.Warn(Renamed, "file", name, "to", aside)
	return engine.SHA256{}, nil
}

// RenameChanged renames a file to the first unused name NAME.changed-N.
func (s *Receipts) RenameChanged(name string) (aside string, err error) {
	for n := 1; err == nil; n++ {
		suffix := fmt.Sprintf(".changed-%d", n)
		excess := max(0, len(path.Base(name))+len(suffix)-engine.MaxSegment)
		aside = strings.ToValidUTF8(name[:len(name)-excess], "") + suffix
		_, err = s.Lstat(aside)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if err := s.Put(Receipt{Name: aside}); err != nil { // A copy may have had that name.
		return "", err
	}
	return aside, s.root.Rename(filepath.FromSlash(name), filepath.FromSlash(aside))
}
