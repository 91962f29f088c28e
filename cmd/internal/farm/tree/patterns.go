package tree

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"golang.org/x/text/unicode/norm"
)

const (
	maxPatterns = 100
	maxLength   = 1024
	// maxCommas limits the alternatives in braces, which multiply the time of a match.
	maxCommas = 12
)

// PatternAdvice is appended to warnings about a pattern that matches nothing.
const PatternAdvice = "patterns are relative to the --with directory, and **/ matches any subdirectory"

// Patterns is a list of valid patterns.
type Patterns []string

// ParsePatterns validates and normalizes patterns.
func ParsePatterns(patterns []string) (Patterns, error) {
	if len(patterns) > maxPatterns {
		return nil, fmt.Errorf("has more than %d patterns: use wildcards", maxPatterns)
	}
	var list Patterns
	for _, given := range patterns {
		pattern := filepath.ToSlash(given)
		if err := checkPattern(pattern); err != nil {
			return nil, fmt.Errorf("%.200q: %w", given, err)
		}
		pattern = path.Clean(pattern)
		if pattern == "." {
			pattern = "**"
		}
		list = append(list, norm.NFC.String(pattern))
	}
	return list, nil
}

func checkPattern(pattern string) error {
	isAbsolute := path.IsAbs(pattern) || filepath.IsAbs(pattern)
	switch {
	case pattern == "":
		return errors.New("the pattern is empty")
	case isAbsolute || slices.Contains(strings.Split(pattern, "/"), ".."):
		return errors.New("the pattern must be relative to the --with directory, and stay inside it")
	case len(pattern) > maxLength || strings.Count(pattern, ",") > maxCommas:
		return fmt.Errorf("the pattern has more than %d bytes or %d commas: split it into several", maxLength, maxCommas)
	case !doublestar.ValidatePattern(pattern):
		return errors.New("the pattern is malformed: check its brackets and braces")
	}
	return nil
}

// Matches reports whether a pattern matches name or one of its parent directories.
func (l Patterns) Matches(name string) bool {
	for _, pattern := range l {
		for at := norm.NFC.String(name); at != "." && at != "/"; at = path.Dir(at) {
			if doublestar.MatchUnvalidated(pattern, at) {
				return true
			}
		}
	}
	return false
}

// Names reports whether a pattern is exactly name, without any wildcard.
func (l Patterns) Names(name string) bool { return slices.Contains(l, norm.NFC.String(name)) }

// MayMatchBelow reports whether it is worth searching dir for matches.
func (l Patterns) MayMatchBelow(dir string) bool {
	prefix := norm.NFC.String(dir) + "/"
	for _, pattern := range l {
		base, _ := doublestar.SplitPattern(pattern)
		isOnPath := base == "." || strings.HasPrefix(base+"/", prefix) || strings.HasPrefix(prefix, base+"/")
		isDeeper := strings.Contains(pattern, "**") || strings.Count(pattern, "/") >= strings.Count(prefix, "/")
		if isOnPath && isDeeper {
			return true
		}
	}
	return l.Matches(dir)
}
