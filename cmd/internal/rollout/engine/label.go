package engine

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxLabel is the length limit of a label, in bytes.
const MaxLabel = 100

// CleanLabel returns text as valid UTF-8 of at most MaxLabel bytes, with a question mark in place of
// each character that is not printable. Labels come from peers, and end up in terminals and in the
// environment of commands.
func CleanLabel(text string) string {
	var label []byte
	for _, r := range text {
		if r == utf8.RuneError || !unicode.IsGraphic(r) {
			r = '?'
		}
		if len(label)+utf8.RuneLen(r) > MaxLabel {
			break
		}
		label = utf8.AppendRune(label, r)
	}
	return string(label)
}

// Labels contains the labels of the latest versions of a file, oldest first. Each line has the Tag of a
// digest, a space and a label. It is a string so that records are comparable.
type Labels string

// Of returns the label of the content with that digest, or "" if it has none.
func (l Labels) Of(digest string) string {
	for line := range strings.SplitSeq(string(l), "\n") {
		if label, ok := strings.CutPrefix(line, Tag(digest)+" "); ok {
			return CleanLabel(label)
		}
	}
	return ""
}

// namesOnlyOthers reports whether a label was given to some other content, and not to that with this digest.
func (l Labels) namesOnlyOthers(digest, label string) bool {
	isListed := func(line string) bool {
		_, text, _ := strings.Cut(line, " ")
		return text == label
	}
	return label != "" && l.Of(digest) != label && slices.ContainsFunc(strings.Split(string(l), "\n"), isListed)
}

// with returns l with a label for some content. An empty label leaves the content's earlier one.
func (l Labels) with(digest, label string) Labels {
	if label == "" {
		return l
	}
	return l.withTag(Tag(digest), label)
}

// merge returns l with the labels of later.
func (l Labels) merge(later Labels) Labels {
	for line := range strings.SplitSeq(string(later), "\n") {
		if tag, label, ok := strings.Cut(line, " "); ok {
			l = l.withTag(tag, label)
		}
	}
	return l
}

func (l Labels) withTag(tag, label string) Labels {
	prefix := tag + " "
	lines := slices.DeleteFunc(strings.Split(string(l), "\n"), func(line string) bool { return line == "" || strings.HasPrefix(line, prefix) })
	lines = append(lines, prefix+CleanLabel(label))
	return Labels(strings.Join(lines[max(0, len(lines)-maxPast):], "\n"))
}

// Label returns the label of a version that the receiver has accepted, or "" if it has none.
func (e *Queue) Label(f File) string { return e.recordOf(f).Labels.Of(f.SHA256) }
