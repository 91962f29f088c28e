package engine

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// ErrName means that a file name is invalid.
var ErrName = errors.New("filemq: invalid file name")

// ErrContent means that the content differs from what was announced. Clients send its text to the server.
var ErrContent = errors.New("filemq: content does not match the announcement")

// The maximum lengths of a name and of a segment, in bytes. The segment limit matches most file
// systems.
const (
	MaxName    = 4096
	MaxSegment = 255
)

// CheckName validates the name of a file in a store. A name is UTF-8 without control characters,
// and consists of slash-separated segments, none of which is empty, "." or "..". A store may also
// reject names that its operating system does not allow. The error matches ErrName.
func CheckName(name string) error {
	switch {
	case name == "":
		return fmt.Errorf("%w: it is empty", ErrName)
	case len(name) > MaxName:
		return fmt.Errorf("%w: %d bytes exceed the limit of %d", ErrName, len(name), MaxName)
	case !utf8.ValidString(name):
		return fmt.Errorf("%w: %.80q is not valid UTF-8", ErrName, name)
	case strings.IndexFunc(name, isControl) >= 0:
		return fmt.Errorf("%w: %.80q contains a control character", ErrName, name)
	}
	for segment := range strings.SplitSeq(name, "/") {
		switch {
		case segment == "" || segment == "." || segment == "..":
			return fmt.Errorf("%w: %.80q contains the segment %q", ErrName, name, segment)
		case len(segment) > MaxSegment:
			return fmt.Errorf("%w: a segment of %d bytes exceeds the limit of %d", ErrName, len(segment), MaxSegment)
		}
	}
	return nil
}

func isControl(r rune) bool { return r < ' ' || r == 0x7f }

// CheckPath validates a virtual path to publish or subscribe to. It must begin with a slash, and
// may be "/".
func CheckPath(path string) error {
	if path == "/" {
		return nil
	}
	name, ok := strings.CutPrefix(path, "/")
	if !ok {
		return fmt.Errorf("%w: %.80q does not begin with a slash", ErrName, path)
	}
	return CheckName(name)
}

// Below returns the name of a file relative to a directory: "a/b" for "/photos/a/b" and "/photos".
// ok is false if the file is not under the directory, such as "/photosets/a". If both paths are
// equal, the name is the last segment.
func Below(path, dir string) (name string, ok bool) {
	if path == dir {
		return path[strings.LastIndexByte(path, '/')+1:], path != "/"
	}
	rest, ok := strings.CutPrefix(path, strings.TrimSuffix(dir, "/"))
	if !ok || !strings.HasPrefix(rest, "/") {
		return "", false
	}
	return rest[1:], true
}

// Join returns the path of name in the given directory.
func Join(dir, name string) string {
	if dir == "/" {
		return "/" + name
	}
	return dir + "/" + name
}

// Overlap reports whether a file could be under both directories.
func Overlap(a, b string) bool {
	_, in := Below(a, b)
	_, out := Below(b, a)
	return in || out || a == "/" || b == "/"
}
