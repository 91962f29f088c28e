package logsearch

import (
	"bytes"
	"iter"

	"github.com/zyremesh/go-zyre/internal/zrelog/jsonstring"
)

// Fields holds one record in the form in which it is searched. A field is the record's text, or one value of an
// attribute, and a phrase never spans two fields. The zero value is ready to use, and reuses its memory for the next
// record. It is not safe for concurrent use.
type Fields struct {
	folded []byte  // all fields
	list   []field // their positions in folded
	path   []byte  // the folded keys that lead to the current value, as in ".request.id."
	kept   int     // how much of path the last field has too
	folder folder
	// isPlain is true if the content has no escape sequences, and was folded as a whole, which is faster.
	isPlain bool

	lower, unquoted, unescaped []byte // scratch
}

// A field consists of its path, from start, and its value. The path differs from that of the previous field from fresh on.
type field struct {
	start, fresh, value, end int
	isLiteral                bool // not a string
}

// Set replaces the fields with those of a record. content is its text as a JSON string, followed by a comma and the
// result of store.AppendAttrs if it has attributes.
func (f *Fields) Set(content []byte) {
	f.folded = f.folded[:0]
	f.list = f.list[:0]
	f.path = append(f.path[:0], '.')
	f.kept = 0
	f.isPlain = bytes.IndexByte(content, '\\') < 0
	if f.isPlain {
		f.lower, f.isPlain = appendLower(f.lower[:0], content)
	}
	if f.isPlain {
		content = f.lower
	}
	if rest := f.addString(content); len(rest) > 0 {
		f.addValue(rest[1:])
	}
}

// Texts iterates over parts of the folded fields that contain all their words, and every sequence of up to three. It
// omits most of the keys that a field shares with the previous one. A word consists of the bytes for which IsWordByte is
// true.
func (f *Fields) Texts() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for _, each := range f.list {
			shared := withoutLastWord(withoutLastWord(f.folded[each.start:each.fresh]))
			if !yield(f.folded[each.start+len(shared) : each.end]) {
				return
			}
		}
	}
}

func withoutLastWord(text []byte) []byte {
	end := len(text)
	for end > 0 && !IsWordByte(text[end-1]) {
		end--
	}
	for end > 0 && IsWordByte(text[end-1]) {
		end--
	}
	return text[:end]
}

// addValue adds the fields of the value that json starts with, and returns what follows it.
func (f *Fields) addValue(json []byte) (rest []byte) {
	if len(json) == 0 {
		return nil
	}
	switch json[0] {
	case '"':
		return f.addString(json)
	case '{':
		return f.addMembers(json, '}', f.addPair)
	case '[':
		return f.addMembers(json, ']', f.addValue)
	}
	end := 0
	for end < len(json) && json[end] != ',' && json[end] != '}' && json[end] != ']' {
		end++
	}
	literal := bytes.TrimSuffix(json[:end], []byte(".0")) // It only marks a float64.
	if string(literal) == "null" {
		literal = nil
	}
	f.add(literal)
	f.list[len(f.list)-1].isLiteral = true
	return json[end:]
}

// addMembers adds an object or an array. An empty one is an empty field, so that a search for its key finds it.
func (f *Fields) addMembers(json []byte, closer byte, addMember func([]byte) []byte) (rest []byte) {
	rest = json[1:]
	if len(rest) > 0 && rest[0] == closer {
		f.add(nil)
	}
	for len(rest) > 0 && rest[0] != closer {
		rest = addMember(rest)
		if len(rest) == 0 || rest[0] != ',' {
			break
		}
		rest = rest[1:]
	}
	return rest[min(1, len(rest)):]
}

func (f *Fields) addPair(json []byte) (rest []byte) {
	key, rest := jsonstring.Cut(json)
	if len(rest) == 0 {
		return nil
	}
	if f.hasEscapes(key) {
		f.unquoted = jsonstring.AppendUnquoted(f.unquoted[:0], key)
		key = f.unquoted
	}
	outer := len(f.path)
	f.path = append(f.appendFolded(f.path, key), '.')
	rest = f.addValue(rest[1:])
	f.path = f.path[:outer]
	f.kept = min(f.kept, outer)
	return rest
}

// addString adds a string. A backslash in it may begin an escape sequence, as in a JSON line, or separate directories,
// so both readings are fields.
func (f *Fields) addString(json []byte) (rest []byte) {
	text, rest := jsonstring.Cut(json)
	if !f.hasEscapes(text) {
		f.add(text)
		return rest
	}
	f.unquoted = jsonstring.AppendUnquoted(f.unquoted[:0], text)
	f.add(f.unquoted)
	if bytes.IndexByte(f.unquoted, '\\') >= 0 {
		f.unescaped = jsonstring.AppendUnquoted(f.unescaped[:0], f.unquoted)
		f.add(f.unescaped)
	}
	return rest
}

func (f *Fields) hasEscapes(quoted []byte) bool {
	return !f.isPlain && bytes.IndexByte(quoted, '\\') >= 0
}

func (f *Fields) appendFolded(dst, text []byte) []byte {
	if f.isPlain {
		return append(dst, text...)
	}
	return f.folder.append(dst, text)
}

func (f *Fields) add(value []byte) {
	start := len(f.folded)
	f.folded = f.appendFolded(append(f.folded, f.path...), value)
	f.list = append(f.list, field{start, start + f.kept, start + len(f.path), len(f.folded), false})
	f.kept = len(f.path)
}
