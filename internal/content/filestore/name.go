package filestore

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// linkSuffix ends the name of a link file: NAME.ln is published as NAME.
const linkSuffix = ".ln"

// nameRules defines the valid file names in a store. The zero value is compatible with other FILEMQ
// implementations on Unix.
type nameRules struct {
	windows bool // reject names that Windows forbids or alters
	all     bool // accept hidden files and names that end in .ln: see Config.AllNames
}

// rules returns the rules of a store on this operating system.
func (c *Config) rules() nameRules {
	return nameRules{windows: runtime.GOOS == "windows", all: c.AllNames}
}

// published returns the name under which a file of the directory is published, and
// whether the file is a link file.
func (s nameRules) published(name string) (as string, isLink bool) {
	if s.all {
		return name, false
	}
	return strings.CutSuffix(name, linkSuffix)
}

// maxDepth is the maximum number of segments of a name: the store has to open a directory
// for each.
const maxDepth = 64

// check returns an error that matches engine.ErrName if no file of the store may have
// this name. The system must accept each segment unchanged. Without all, no segment may
// begin with a dot, since FILEMQ does not publish hidden files, and the name may not end
// in .ln, which would make it a link file.
func (s nameRules) check(name string) error {
	if err := engine.CheckName(name); err != nil {
		return err
	}
	switch {
	case strings.Count(name, "/") >= maxDepth:
		return badName(name, fmt.Sprintf("has more than %d segments", maxDepth))
	case !s.all && strings.HasSuffix(name, linkSuffix):
		return badName(name, "ends in .ln, which is reserved for link files")
	}
	for segment := range strings.SplitSeq(name, "/") {
		if why := s.checkSegment(segment); why != "" {
			return badName(name, why)
		}
	}
	return nil
}

func badName(name, why string) error { return fmt.Errorf("%w: %.80q %s", engine.ErrName, name, why) }

// checkSegment returns what is wrong with one segment, or "".
func (s nameRules) checkSegment(part string) string {
	switch {
	case strings.EqualFold(part, ownDir):
		return "is in the directory that the store keeps for internal use"
	case !s.all && part[0] == '.':
		return "has a segment that begins with a dot"
	case s.windows:
		return windowsProblem(part)
	}
	return ""
}

// reserved contains the characters that Windows and its file systems forbid in names.
const reserved = `<>:"\|?*`

// windowsProblem returns why Windows would reject a name or open something else instead: an
// alternate data stream, a device, or the name without its trailing dot or space.
func windowsProblem(part string) string {
	for _, r := range part {
		if r < ' ' || strings.ContainsRune(reserved, r) {
			return fmt.Sprintf("contains %q, which Windows does not allow", r)
		}
	}
	if strings.HasSuffix(part, ".") || strings.HasSuffix(part, " ") {
		return "has a segment that ends in a dot or a space, which Windows removes"
	}
	base, _, _ := strings.Cut(part, ".")
	if isDeviceName(strings.ToUpper(strings.TrimRight(base, " "))) {
		return "is a reserved device name on Windows"
	}
	return ""
}

// isDeviceName reports whether Windows reserves a name for a device. base is in upper case, without
// its extension.
func isDeviceName(base string) bool {
	switch base {
	case "CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$":
		return true
	}
	port, ok := strings.CutPrefix(base, "COM")
	if !ok {
		port, ok = strings.CutPrefix(base, "LPT")
	}
	isDigit := len(port) == 1 && port[0] >= '0' && port[0] <= '9'
	isNumber := isDigit || port == "¹" || port == "²" || port == "³"
	return ok && isNumber
}
