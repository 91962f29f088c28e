package topic

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The limits of the protocol. They apply to this node and to its peers.
const (
	MaxLength        = 1024  // bytes of a topic or filter
	MaxLevels        = 32    // levels of a topic or filter
	MaxSubscriptions = 16384 // subscriptions of one node
)

const (
	separator = "/"
	anyLevel  = "+" // matches exactly one level
	anyRest   = "#" // matches all remaining levels, including none
)

// ErrInvalid is matched by the errors of CheckTopic and CheckFilter.
var ErrInvalid = errors.New("zyre: invalid topic")

// CheckTopic returns the reason why messages cannot be published to topic, or nil.
func CheckTopic(topic string) error {
	reason := checkText(topic)
	if reason == "" && strings.ContainsAny(topic, anyLevel+anyRest) {
		reason = `"+" and "#" are wildcards, which only filters may contain`
	}
	if reason != "" {
		return fmt.Errorf("%w %.64q: %s", ErrInvalid, topic, reason)
	}
	return nil
}

// CheckFilter returns the reason why filter cannot be subscribed to, or nil.
func CheckFilter(filter string) error {
	reason := checkText(filter)
	if reason == "" {
		reason = checkWildcards(filter)
	}
	if reason != "" {
		return fmt.Errorf("%w filter %.64q: %s", ErrInvalid, filter, reason)
	}
	return nil
}

// checkText describes the problem with a topic or filter, ignoring its wildcards, or returns "".
func checkText(text string) string {
	levels := strings.Count(text, separator) + 1
	switch {
	case text == "":
		return `it is empty; use levels separated by "/", such as home/kitchen/temperature`
	case len(text) > MaxLength:
		return fmt.Sprintf("it is %d bytes long, and the limit is %d", len(text), MaxLength)
	case levels > MaxLevels:
		return fmt.Sprintf("it has %d levels, and the limit is %d", levels, MaxLevels)
	case !utf8.ValidString(text):
		return "it is not valid UTF-8"
	case strings.ContainsFunc(text, unicode.IsControl):
		return "it contains a control character"
	}
	return ""
}

// checkWildcards describes the problem with the wildcards of a filter, or returns "".
func checkWildcards(filter string) string {
	levels := strings.Split(filter, separator)
	for i, level := range levels {
		isWildcard := level == anyLevel || level == anyRest
		switch {
		case level == anyRest && i < len(levels)-1:
			return `"#" must be the last level, as in home/#`
		case !isWildcard && strings.ContainsAny(level, anyLevel+anyRest):
			return `a wildcard must be a whole level, as in home/+/temperature or home/#`
		}
	}
	return ""
}
