package outfile

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// A Kind is a type of stored file. Its value describes it to users.
type Kind string

// The kinds that are both stored data and the output of a command, and Other for every file that is not stored data.
const (
	Other  Kind = ""
	JobLog Kind = formats.JobLog
	Trace  Kind = formats.Trace
	Plan   Kind = formats.Plan
)

// headSize is how much of a file is read to recognize it, in bytes. A keyring may begin with comments.
const headSize = 64 << 10

// kindOfContent returns the kind of the file at path by its content. A missing file is Other, and so are
// devices and pipes, which it does not open.
func kindOfContent(path string) (Kind, error) {
	if !disk.IsRegular(path) {
		return Other, nil
	}
	head, err := disk.ReadHead(path, headSize)
	if err != nil {
		return Other, err
	}
	defer clear(head)
	text, err := textfile.DecodeStored(head)
	if err != nil {
		text = string(head) // It may be cut within a character, or end with zeros after a power cut.
	}
	hasMagic := func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }
	starts := func(pattern string) bool { return regexp.MustCompile("^" + pattern).MatchString(text) }
	for _, f := range formats.All() {
		if slices.ContainsFunc(f.Magics, hasMagic) || slices.ContainsFunc(f.Starts, starts) {
			return Kind(f.Kind), nil
		}
	}
	if _, err := curve.ParseCert([]byte(text)); err == nil || beginsWithKey(text) {
		return formats.Key, nil
	}
	return Other, nil
}

// beginsWithKey reports whether the first line that is not blank or a comment is an entry of a keyring.
func beginsWithKey(text string) bool {
	for line := range strings.Lines(text) {
		if keys, err := curve.ParseKeys([]byte(line)); err != nil || len(keys) > 0 {
			return err == nil
		}
	}
	return false
}
