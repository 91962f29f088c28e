package pipe

import "bytes"

// Only the content of a message needs the room that maxLine gives it. The rest can take a hundred times the memory of
// its text when it is decoded, or quoted in an error.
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
	var previous []byte // the last string, unless a delimiter has followed it
	size, depth := 0, 0
	for size <= maxFieldBytes {
		next := bytes.IndexAny(line, `"{[,]}`)
		if next < 0 {
			return false
		}
		size += next + 1
		delimiter, key := line[next], previous
		line = line[next+1:]
		previous = nil
		switch delimiter {
		case '"':
			previous, line = cutString(line)
			if depth != contentDepth || !isContentKey(key) {
				size += len(previous) + len(`"`)
			}
		case '{', '[':
			depth++
			size += valueBytes
		case ',':
			size += valueBytes
		default:
			depth--
		}
	}
	return true
}

// isContentKey reports whether key names a field of body. It ignores case, as encoding/json does.
func isContentKey(key []byte) bool {
	return bytes.EqualFold(key, []byte("text")) || bytes.EqualFold(key, []byte("body64"))
}

// cutString splits text, which follows the opening quote of a JSON string, at the closing quote.
func cutString(text []byte) (content, rest []byte) {
	for rest = text; ; {
		before, after, isClosed := bytes.Cut(rest, []byte(`"`))
		if !isClosed {
			return text, nil
		}
		rest = after
		if backslashes := len(before) - len(bytes.TrimRight(before, `\`)); backslashes%2 == 0 {
			return text[:len(text)-len(rest)-1], rest
		}
	}
}
