package attachments

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// The lengths to which a name is cut if it exceeds MaxNameBytes. They leave room for a number.
const (
	maxStem      = 200
	maxExtension = 20
)

// maxPathBytes limits the path of a file that is being sent, before cleanPath shortens it.
const maxPathBytes = 4096

// deviceName matches the names that Windows reserves for devices.
var deviceName = regexp.MustCompile(`(?i)^(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(COM|LPT)[0-9¹²³]) *(\.|$)`)

// hiddenPrefix matches what would hide a file, or make it a flag of other commands. Some file systems
// ignore invisible characters before the dot.
var hiddenPrefix = regexp.MustCompile(`^(\p{Cf}*[. -])+`)

// pathElements splits a path at the given separators, and drops empty elements, "." and "..". It returns at
// least one element.
func pathElements(name, separators string) []string {
	elements := strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune(separators, r) })
	elements = slices.DeleteFunc(elements, func(e string) bool { return e == "." || e == ".." })
	if len(elements) == 0 {
		return []string{"file"}
	}
	return elements
}

// cleanPath returns the File.Name for a relative path. If the path is too long, it drops the innermost
// directories first, and then shortens the name but keeps its extension.
func cleanPath(name string) string {
	elements := pathElements(strings.ToValidUTF8(name, "\uFFFD"), "/")
	base := elements[len(elements)-1]
	if len(base) > model.MaxNameBytes {
		return shortName(base)
	}
	dirs := ""
	for _, dir := range elements[:len(elements)-1] {
		if len(dirs)+len(dir)+len("/")+len(base) > model.MaxNameBytes {
			break
		}
		dirs += dir + "/"
	}
	return dirs + base
}

func shortName(name string) string {
	extension := path.Ext(name)
	if len(extension) > maxExtension {
		extension = ""
	}
	return usertext.Truncate(strings.TrimSuffix(name, extension), maxStem) + extension
}

// SafePath converts a File.Name to a slash-separated relative path that stays inside its directory, and
// names an ordinary, visible file on every system.
func SafePath(name string) string {
	elements := pathElements(name, `/\`)
	for i, element := range elements {
		elements[i] = safeElement(element)
	}
	return path.Join(elements...)
}

func safeElement(name string) string {
	name = strings.Map(func(r rune) rune {
		if IsUnsafeInName(r) || strings.ContainsRune(`<>:"|?*`, r) {
			return '_'
		}
		return r
	}, name)
	if name = hiddenPrefix.ReplaceAllString(name, ""); len(name) > model.MaxNameBytes {
		name = shortName(name)
	}
	name = cmp.Or(strings.TrimRight(name, ". "), "file")
	if deviceName.MatchString(name) {
		return "_" + shortName(name)
	}
	return name
}

// IsUnsafeInName reports whether r breaks a line, controls a terminal, or can disguise an extension by
// reordering text. Other invisible characters, such as joiners and no-break spaces, are ordinary spelling.
func IsUnsafeInName(r rune) bool {
	isDirectionMark := r == '\u200e' || r == '\u200f' || r == '\u061c' // no stronger than a letter
	return !isDirectionMark && unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
}

// Numbered returns the name of the nth file of one name, such as "plan (2).txt".
func Numbered(name string, n int) string {
	if n == 1 {
		return name
	}
	number := fmt.Sprintf(" (%d)", n)
	if len(name)+len(number) > model.MaxNameBytes {
		name = shortName(name)
	}
	extension := path.Ext(name)
	return strings.TrimSuffix(name, extension) + number + extension
}
