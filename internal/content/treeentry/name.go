package treeentry

import (
	"slices"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// Refusal is the result of a link or a hidden name at a receiver that does not accept them.
const Refusal = "refused: hidden files and links need zyre receive --archive"

// IsHidden reports whether a plain inbox rejects a slash-separated name because FILEMQ reserves it: a segment
// begins with a dot, or the name ends in .ln.
func IsHidden(name string) bool {
	return strings.HasPrefix(name, ".") || strings.Contains(name, "/.") || strings.HasSuffix(name, ".ln")
}

// stateNames are the names under which inboxes and mirrors keep their state.
var stateNames = []string{formats.StoreDir, formats.Senders, formats.Results, formats.Publications, formats.ChatReceipts}

// IsState reports whether a segment of a slash-separated name is one under which an inbox or a mirror keeps
// its state, on any file system. That includes their temporary and damaged copies, which have an extension.
func IsState(name string) bool {
	for segment := range strings.SplitSeq(Visible(name), "/") {
		rest, isDotted := strings.CutPrefix(segment, ".")
		stem, _, _ := strings.Cut(rest, ".")
		isStem := func(state string) bool { return strings.EqualFold(strings.TrimRight(stem, " "), state[1:]) }
		if isDotted && slices.ContainsFunc(stateNames, isStem) {
			return true
		}
	}
	return false
}

// Visible removes the invisible characters from a name, which HFS+ ignores when it compares names.
func Visible(name string) string {
	return strings.Map(func(r rune) rune {
		if r > unicode.MaxASCII && unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, name)
}

// TopOf returns the top directory of a name in an inbox, which includes the directory of its group.
func TopOf(name string) string {
	top, rest, _ := strings.Cut(name, "/")
	if !strings.HasPrefix(top, "@") || rest == "" {
		return top
	}
	second, _, _ := strings.Cut(rest, "/")
	return name[:len(top)+1+len(second)]
}
