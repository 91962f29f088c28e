package logparse

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/zyremesh/go-zyre/zrelog"
)

// maxPrefix is the offset in a line beyond which no level word starts.
const maxPrefix = 512

// pattern compiles expr on first use, so that other commands do not pay for it when they start.
//
//go:noinline // saves space
func pattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}

var (
	initialHeader  = pattern(`^[IWEF]\d{4,8} \d\d:\d\d:\d\d|^[DIWEF], \[\d{4}-\d\d-\d\dT`)
	dotNETCategory = pattern(`^ \S+\[-?\d+\]`)
	isoTimeAlone   = pattern(`^\[?\d{4}-\d\d-\d\d[T ][\d:.,+Z-]+\]? $`)
)

// initials contains the levels with which klog and Ruby's Logger start a line, and those of MongoDB.
var initials = map[byte]zrelog.Level{'D': zrelog.Debug, 'I': zrelog.Info, 'W': zrelog.Warning, 'E': zrelog.Error, 'F': zrelog.Error}

// plainLevel returns the level that the prefix of a line of plain text states. It is certain after a time, or if it is
// in capitals and follows no label. Other lines, such as "error: none", may also be part of a list.
func plainLevel(line string) (_ zrelog.Level, isCertain bool) {
	if priority, _ := cutPriority(line); priority != "" {
		return syslogLevel(priority), false
	}
	hasInitial := len(line) > 1 && (isDigit(line[1]) || line[1] == ',') && initials[line[0]] != noLevel
	if hasInitial && initialHeader().MatchString(line) {
		return initials[line[0]], true
	}
	var p prefix
	for t := nextToken(line, 0); t.text != "" && len(t.before) < maxPrefix; t = nextToken(line, len(line)-len(t.after)) {
		if level := p.levelOf(t); level != noLevel {
			return level, p.hasTime || !p.hasTag && capitalLevel(t.text, ":[]") != noLevel
		}
		if !p.accept(t) {
			break
		}
	}
	return noLevel, false
}

// A prefix describes the tokens that precede a line's message: times, numbers, names, and anything in brackets.
// No syntax marks its end, so the message is taken to start at the first token that reads as prose.
type prefix struct {
	hasTime     bool
	hasWord     bool // it has used its one ordinary word, which may be a host or a logger
	hasTag      bool // it has a name with a colon, such as "sshd[7]:"
	isAfterName bool // only a space separates the next token from a name, so the two may be a phrase
}

// accept adds t to the prefix, or reports false if t starts the message.
func (p *prefix) accept(t token) bool {
	p.isAfterName = false
	name, isTag := strings.CutSuffix(t.text, ":")
	hasLetters := strings.ContainsFunc(name, unicode.IsLetter)
	switch {
	case t.isData():
		return false
	case t.isBracketed || !hasLetters || t.startsWithAny("0123456789") || isCalendarWord(name):
		p.hasTime = p.hasTime || hasTimeOrDate(name)
		return true
	case p.hasTag && !t.isColumn() && !strings.Contains(name, "."):
		return false
	case isTag:
		p.hasTag = true
		return !isProseWord(name)
	case t.isColumn():
		return true
	case isProseWord(name) || strings.TrimRight(name, ".,;!?") != name:
		return false
	}
	p.isAfterName = true
	if strings.ContainsAny(name, "0123456789._-/:@=") || isCamelCase(name) {
		return true
	}
	if isUpper(name) {
		return p.hasTime
	}
	isName := p.hasTime && !p.hasWord && (name == strings.ToLower(name) || !t.isBeforeLevelWord())
	p.hasWord = true
	return isName
}

// levelOf returns the level that t states if it follows p. Most level words are also ordinary words, so they
// count only if capitals, punctuation or their position set them apart.
func (p *prefix) levelOf(t token) zrelog.Level {
	if t.isBracketed {
		return bracketedLevel(t.text)
	}
	if t.text == "fail:" && dotNETCategory().MatchString(t.after) { // Elsewhere, the word is the result of a test.
		return zrelog.Error
	}
	endsPhrase := t.after == "" && (p.isAfterName || p.hasTag) // as in "status: ERROR"
	if endsPhrase || t.isData() {
		return noLevel
	}
	if level := capitalLevel(t.text, ":,;[]"); level != noLevel {
		return level
	}
	if p.isAfterName {
		return noLevel
	}
	if key, value, ok := strings.Cut(t.text, "="); ok && slices.Contains(levelKeys, key) {
		return namedLevel(strings.Trim(value, `"`))
	}
	if end := strings.IndexAny(t.text, ":["); end > 0 {
		word := t.text[:end]
		if _, last, _ := strings.Cut(word, "."); isUpper(last) { // as in "app.ERROR:"
			word = last
		}
		return namedLevel(word)
	}
	if t.isColumn() || t.text == strings.ToLower(t.text) && isoTimeAlone().MatchString(t.before) {
		return namedLevel(t.text)
	}
	return noLevel
}

// bracketedLevel returns the level in the text between brackets, such as "warn", "core:warn" or "main/WARN".
func bracketedLevel(text string) zrelog.Level {
	last := text[strings.LastIndexByte(text, ':')+1:]
	if level := namedLevel(strings.Trim(last, "[]()<> ")); level != noLevel && !strings.Contains(text, "::") {
		return level
	}
	return capitalLevel(text, "[]()<> :/|")
}

// capitalLevel splits text at any of the separators, and returns the first level word in capitals.
func capitalLevel(text, separators string) zrelog.Level {
	if !strings.ContainsFunc(text, unicode.IsUpper) {
		return noLevel
	}
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if level := namedLevel(word); level != noLevel && isUpper(word) {
			return level
		}
		if isProseWord(word) {
			break
		}
	}
	return noLevel
}
