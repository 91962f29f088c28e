package logparse

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/go-logfmt/logfmt"
)

var (
	logfmtStart = pattern(`^[\pL_@][\pL\d_.@/-]*=`)
	quotedText  = pattern(`"(\\.|[^"\\])*"=?`)
)

// logfmtFields decodes a line that consists only of key=value pairs. If it does not, logfmtFields returns the
// pairs that it starts with.
func logfmtFields(line string) (all fields, ok bool) {
	if !firstWordHas(line, '=') || !logfmtStart().MatchString(line) {
		return nil, false
	}
	if strings.Contains(line, `\`) || strings.Contains(line, `"=`) {
		line = quotedText().ReplaceAllStringFunc(line, requote)
	}
	dec := logfmt.NewDecoderSize(strings.NewReader(line), len(line)+1)
	dec.ScanRecord()
	rest := line
	for dec.ScanKeyval() {
		// The decoder accepts any word as a key without a value, which would make logfmt of all prose.
		key := string(dec.Key())
		var isPair bool
		if _, rest, isPair = strings.Cut(rest, key+"="); !isPair {
			return all, false
		}
		all = append(all, field{key, string(dec.Value())})
	}
	isAssignment := len(all) == 1 && all.messageIndex() < 0 // such as PATH=/bin
	return all, dec.Err() == nil && !isAssignment
}

// requote rewrites what slog and logrus print, but the decoder rejects: quoted keys, and Go's escapes such as \x1b.
func requote(quoted string) string {
	if key, isKey := strings.CutSuffix(quoted[1:], `"=`); isKey {
		return strings.ReplaceAll(key, " ", "_") + "="
	}
	text, err := strconv.Unquote(quoted)
	if err != nil {
		return quoted
	}
	encoded, _ := json.Marshal(text) // Encoding a string cannot fail.
	return string(encoded)
}
