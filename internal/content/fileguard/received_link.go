package fileguard

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A sender chooses the target of a link, and a shell wildcard is enough to pass that link to a command. So no command
// follows a received link out of its top directory. A link is received if a directory above it has a receipt for it.

// ErrReceivedLink means that a path leads through a received link, and out of that link's top directory.
var ErrReceivedLink = errors.New("a received link is not followed out of its directory: if you trust its target, pass that instead")

const (
	// maxLinks limits the links in one path, like filepath.EvalSymlinks.
	maxLinks = 255
	// trackedReceipts are those of "zyre track", which may have copied its links from an inbox.
	trackedReceipts = formats.StoreDir + "/receipts"
)

// CheckPath returns the error of RealPath.
func CheckPath(path string) error {
	_, err := RealPath(path)
	return err
}

// RealPath is like disk.ResolveExisting, but fails with ErrReceivedLink. It is safe for concurrent use.
func RealPath(path string) (string, error) {
	if runtime.GOOS == "windows" || path == "" { // Windows receives no links.
		return disk.ResolveExisting(path), nil
	}
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return "", err
		}
		path = dir + "/" + path // Cleaning would drop "link/..".
	}
	return resolve("/", path, new(0))
}

// resolve looks up a path in dir, whose own path has no links. links counts those that it follows.
func resolve(dir, path string, links *int) (string, error) {
	if filepath.IsAbs(path) {
		dir = "/"
	}
	for segment := range strings.SplitSeq(path, "/") {
		next := filepath.Join(dir, segment)
		info, err := os.Lstat(next)
		switch {
		case err != nil && !isMissing(err) && !errors.Is(err, fs.ErrPermission):
			return "", err // The system can follow links to a path that is too long to be examined.
		case err == nil && info.Mode().Type() == fs.ModeSymlink:
			next, err = follow(next, info, links)
			if err != nil {
				return "", err
			}
		}
		dir = next
	}
	return dir, nil
}

// follow returns the final target of a link, which info describes.
func follow(link string, info fs.FileInfo, links *int) (string, error) {
	*links++
	if *links > maxLinks {
		return "", &fs.PathError{Op: "resolve", Path: link, Err: syscall.ELOOP}
	}
	target, err := os.Readlink(link)
	if err != nil {
		return "", err
	}
	to, err := resolve(filepath.Dir(link), target, links)
	if err != nil {
		return "", err
	}
	for dir := link; dir != "/"; {
		dir = filepath.Dir(dir)
		name, _ := filepath.Rel(dir, link) // dir contains it
		isReceived := func(receipts, top string) bool {
			return leaves(filepath.Join(dir, top), to) && hasReceipt(dir, receipts, name, target, info)
		}
		if isReceived(formats.Senders, treeentry.TopOf(name)) || isReceived(trackedReceipts, ".") {
			return "", fmt.Errorf("%s: %w", link, ErrReceivedLink)
		}
	}
	return to, nil
}

// leaves reports whether a path without links is outside the directory top, or in the state that is kept there.
func leaves(top, path string) bool {
	rel, err := filepath.Rel(top, path)
	return err != nil || !filepath.IsLocal(rel) || treeentry.IsState(rel)
}

// hasReceipt reports whether the file receipts in dir covers the link with this name and target, or might.
func hasReceipt(dir, receipts, name, target string, link fs.FileInfo) bool {
	info, err := os.Lstat(filepath.Join(dir, receipts))
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	byDigest, err := linkReceipts(dir, receipts, disk.VersionOf(info))
	now, nowErr := os.Lstat(filepath.Join(dir, name))
	hasChanged := nowErr != nil || disk.VersionOf(now) != disk.VersionOf(link) // Its receipt may have gone with it.
	isInState := treeentry.IsState(filepath.Dir(name))                         // What is moved aside loses its receipt.
	if err != nil || hasChanged || isInState {
		return true
	}
	names := byDigest[fmt.Sprintf("%x", treeentry.LinkDigest(target))]
	// The file system may accept another spelling of the name, and the user may have renamed a directory.
	return slices.Contains(names, name) || slices.ContainsFunc(names, func(name string) bool {
		other, err := os.Lstat(filepath.Join(dir, name))
		return err != nil || os.SameFile(other, link)
	})
}

// linkCache has a cachedLinks for the path of each receipts file, because a tree can have thousands of links.
var linkCache sync.Map

type cachedLinks struct {
	version  disk.Version
	byDigest map[string][]string
}

// linkReceipts returns the names of the links in a receipts file of at least that version, by their digests.
func linkReceipts(dir, receipts string, version disk.Version) (map[string][]string, error) {
	path := filepath.Join(dir, receipts)
	if cached, ok := linkCache.Load(path); ok && cached.(cachedLinks).version == version {
		return cached.(cachedLinks).byDigest, nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close() // it was only read
	all, err := appendfile.Read[Receipt](root, receipts)
	if err != nil {
		return nil, err
	}
	byDigest := map[string][]string{}
	for _, r := range all {
		for _, digest := range []string{r.SHA256, r.Before} {
			if treeentry.IsLinkHex(digest) {
				byDigest[digest] = append(byDigest[digest], r.Name)
			}
		}
	}
	linkCache.Store(path, cachedLinks{version, byDigest})
	return byDigest, nil
}
