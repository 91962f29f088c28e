package access

import (
	"fmt"
	"strings"
	"unicode"
)

// quotes contains the characters with which people and word processors quote a name.
const quotes = "\"'`“”„‘’«»"

// onlyPrefixes explains an object such as Port:80 or map:settings.
const onlyPrefixes = "the only prefixes are port: for call and serve, and topic: for write, in lower case"

// hasUnknownPrefix reports whether an object begins with a word and a colon. The caller has ruled out the
// prefix that its verb accepts.
func hasUnknownPrefix(object string) bool {
	word, _, hasColon := strings.Cut(object, ":")
	isWord := !strings.ContainsFunc(strings.TrimSpace(word), func(r rune) bool { return !unicode.IsLetter(r) })
	return hasColon && isWord
}

// Malformed returns the reason why a rule's object is not a valid name or pattern, or "" if it is
// valid. Such mistakes usually come from using the syntax of another language. ParseRules accepts
// it, because signed rosters may contain it, so check it only in new rules.
func Malformed(verb Verb, object string) string {
	if why := unsupportedSyntax(object); why != "" {
		return why
	}
	switch {
	case verb == Any || strings.HasPrefix(object, TopicPrefix):
		return ""
	case verb == Publish:
		return malformedFile(object)
	case verb == Write:
		return malformedKey(object)
	case strings.HasPrefix(object, PortPrefix):
		return ""
	case verb == Call || verb == Serve:
		return malformedName(object, "/.")
	}
	return malformedName(object, "/")
}

// unsupportedSyntax detects quotes, separators and comment styles that the rule syntax does not support.
func unsupportedSyntax(object string) string {
	words := strings.Fields(object)
	name := strings.TrimPrefix(object, TopicPrefix)
	switch {
	case name == "" || strings.TrimSpace(name) != name:
		return "the topic must follow the colon directly"
	case strings.IndexAny(name, quotes) == 0:
		return "quotes count as part of the name"
	case strings.Contains(object, ";"):
		return "only commas separate names; use * to match a semicolon"
	case strings.Contains(object, Any+"#"):
		return "a comment needs a space before its #"
	}
	for i, word := range words[1:] {
		if strings.HasPrefix(word, "//") || strings.HasPrefix(word, "/*") || word == "--" {
			return "a comment begins with #"
		}
		if strings.HasSuffix(words[i], Any) && strings.Contains(word, "/") {
			return "only commas separate names"
		}
	}
	return ""
}

func malformedFile(object string) string {
	isPath := strings.HasPrefix(object, "/") || strings.HasPrefix(object, "./") || strings.Contains(object, `\`)
	switch {
	case isPath:
		return "a file is published under a relative name with forward slashes, such as firmware/app.bin"
	case strings.HasSuffix(object, "/"):
		return "a file name cannot end with a slash; add * to match the files in a directory"
	}
	return ""
}

func malformedKey(object string) string {
	name, key, hasKey := strings.Cut(object, "/")
	hasEmptyKey := hasKey && key == ""
	if name == "" || hasEmptyKey {
		return "it must have the form map, map/key or map/*"
	}
	// A wildcard can extend into the key, which may contain any character.
	name, _, _ = strings.Cut(name, Any)
	return malformedName(name, "")
}

// malformedName checks a pattern for the name of a service, map or lease. It may also contain the
// characters in extra.
func malformedName(pattern, extra string) string {
	if hasUnknownPrefix(pattern) {
		return onlyPrefixes
	}
	for _, r := range strings.ReplaceAll(pattern, ownName, "") {
		isAlphanumeric := r <= unicode.MaxASCII && unicode.In(r, unicode.Letter, unicode.Digit)
		if !isAlphanumeric && !strings.ContainsRune("-_"+Any+extra, r) {
			return fmt.Sprintf("such a name cannot contain %q: commas separate names, and only * is a wildcard", r)
		}
	}
	return ""
}

// Ineffective returns the reason why a rule with this verb and object can never match, or "" if it
// can. It also reports everything that Malformed does.
func Ineffective(verb Verb, object string) string {
	isNameAlone := verb == Keep || verb == Hold || verb == Vote
	isTopic := strings.HasPrefix(object, TopicPrefix)
	isPort := strings.HasPrefix(object, PortPrefix) && verb != Publish // a file may have any name
	isForServices := verb == Call || verb == Serve
	hasMQTTWildcard := strings.HasSuffix(object, "/#") || strings.Contains(object+"/", "/+/")
	switch {
	case isTopic && verb != Write && verb != Any:
		return "the verb for topics is write"
	case isTopic && strings.ContainsAny(object, "+#"):
		return "the wildcard in rules is *, and a topic already includes everything below it"
	case hasMQTTWildcard:
		return "the wildcard in rules is *"
	case isPort && !isForServices && verb != Any:
		return "the verbs for ports are call and serve"
	case isPort && !CanMatchPort(object):
		return "a port is a number from 1 to 65535 without leading zeros, and only * is a wildcard"
	case isNameAlone && strings.Contains(object, "/"):
		return fmt.Sprintf("%s requires a name without a slash", verb)
	case isForServices && strings.ContainsAny(object[:1]+object[len(object)-1:], "/."):
		return "the name of a service cannot begin or end with a slash or a dot"
	}
	return Malformed(verb, object)
}
