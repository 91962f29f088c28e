package pipe

import (
	"bytes"

	"github.com/zyremesh/go-zyre/internal/zrelog/jsonstring"
)

// Only the content of a message needs the room that maxLine gives it: its body, and the strings in the attributes of a
// log line or in an error. The rest can take a hundred times the memory of its text when it is decoded, or quoted.
const (
	// maxFieldBytes limits a line without its content.
	maxFieldBytes = 4 << 20
	// valueBytes is added for each element of an array, and each field of an object.
	valueBytes = 64
	// contentDepth is the nesting of the fields of params and result.
	contentDepth = 2
)

// isOversized reports whether a line of valid JSON exceeds maxFieldBytes, without decoding it.
func isOversized(line []byte) bool {
	delimiters := bytes.Count(line, []byte("{")) + bytes.Count(line, []byte("[")) + bytes.Count(line, []byte(","))
	if len(line)+delimiters*valueBytes <= maxFieldBytes {
		return false // This upper bound is much faster, and decides for most lines.
	}
	var previous []byte // the last string, unless a delimiter has followed it
	size, depth := 0, 0
	contentFrom := 0 // the depth of the open object whose strings are content, if any
	arrays := 0      // the open ones; their strings are not content, because an array is encoded again
	for size <= maxFieldBytes {
		next := bytes.IndexAny(line, `"{[,]}`)
		if next < 0 {
			return false
		}
		size += next + 1
		token, key := line[next:], previous
		line = token[1:]
		previous = nil
		switch token[0] {
		case '"':
			previous, line = jsonstring.Cut(token)
			isBody := depth == contentDepth && (isKey(key, "text") || isKey(key, "body64"))
			if isContent := isBody || contentFrom > 0 && arrays == 0; !isContent {
				size += len(previous) + len(`"`)
			}
		case '[':
			arrays++
			depth++
			size += valueBytes
		case ']':
			arrays--
			depth--
		case '{':
			hasContent := depth == contentDepth && isKey(key, "attrs") || depth == 1 && isKey(key, "error")
			depth++
			if hasContent && contentFrom == 0 {
				contentFrom = depth
			}
			size += valueBytes
		case ',':
			size += valueBytes
		case '}':
			if depth == contentFrom {
				contentFrom = 0
			}
			depth--
		}
	}
	return true
}

// isKey reports whether key names a field. It ignores case, as the decoder does.
func isKey(key []byte, name string) bool { return bytes.EqualFold(key, []byte(name)) }
