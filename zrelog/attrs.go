package zrelog

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode/utf8"
)

// valueBytes is the approximate encoded size of a value, excluding its string data.
const valueBytes = 9

// budget tracks how much of the attribute limits remains.
type budget struct{ values, bytes int }

func newBudget() budget { return budget{values: MaxValues, bytes: MaxText} }

// take charges one value with text bytes of string data, and reports whether it fits.
func (b *budget) take(text int) bool {
	b.values--
	b.bytes -= valueBytes + text
	return b.values >= 0 && b.bytes >= 0
}

// fits reports whether attrs has only the types, and is within the limits, documented for Record.
func fits(attrs map[string]any) bool {
	b := newBudget()
	return b.fitsMap(attrs, MaxDepth)
}

func (b *budget) fitsMap(attrs map[string]any, depth int) bool {
	if depth == 0 {
		return false
	}
	for key, v := range attrs {
		if len(key) > MaxKey || !clean(key) || !b.take(len(key)) || !b.fits(v, depth) {
			return false
		}
	}
	return true
}

// fits checks the contents of a value that take has already counted.
func (b *budget) fits(v any, depth int) bool {
	switch v := v.(type) {
	case nil, bool, int64:
		return true
	case uint64:
		return v > math.MaxInt64
	case float64:
		return !math.IsNaN(v) && !math.IsInf(v, 0)
	case string:
		b.bytes -= len(v)
		return b.bytes >= 0 && clean(v)
	case []any:
		if depth == 1 {
			return false
		}
		for _, e := range v {
			if !b.take(0) || !b.fits(e, depth-1) {
				return false
			}
		}
		return true
	case map[string]any:
		return b.fitsMap(v, depth-1)
	}
	return false
}

// clean reports whether s is valid in a record. NUL is invalid because databases reject it.
func clean(s string) bool { return utf8.ValidString(s) && strings.IndexByte(s, 0) < 0 }

// cleaned returns s without invalid bytes.
func cleaned(s string) string {
	if clean(s) {
		return s
	}
	return strings.ReplaceAll(strings.ToValidUTF8(s, "\uFFFD"), "\x00", "\uFFFD")
}

// trim replaces invalid bytes in s, and truncates it to limit bytes at a character boundary.
func trim(s string, limit int) (text string, cut bool) {
	if len(s) > limit {
		// Truncate first: the replacement for a split character may be longer than its remaining bytes.
		s = s[:limit]
		cut = true
		for n := 1; n < utf8.UTFMax && n < len(s); n++ {
			if c := s[len(s)-n]; utf8.RuneStart(c) {
				if !utf8.FullRuneInString(s[len(s)-n:]) {
					s = s[:len(s)-n]
				}
				break
			}
		}
	}
	if s = cleaned(s); len(s) > limit {
		s = s[:limit]
		cut = true
		for !utf8.ValidString(s) {
			s = s[:len(s)-1]
		}
	}
	if cut {
		s = strings.Clone(s) // so that the long text can be freed
	}
	return s, cut
}

// trimAttrs returns attrs reduced to the limits of Record, copying it if it has to change. Excess
// values are dropped in reverse order of their names.
func trimAttrs(attrs map[string]any) (fitting map[string]any, cut bool) {
	if len(attrs) == 0 || fits(attrs) {
		return attrs, false
	}
	f := fitter{budget: newBudget()}
	return f.group(attrs, MaxDepth), f.cut
}

type fitter struct {
	budget
	cut bool
}

func (f *fitter) group(attrs map[string]any, depth int) map[string]any {
	made := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(attrs)) {
		key, cut := trim(name, MaxKey)
		f.cut = f.cut || cut
		if !f.take(len(key)) {
			f.cut = true
			break
		}
		if v, ok := f.value(attrs[name], depth); ok {
			made[key] = v
		}
	}
	return made
}

// value converts v to a type of Record. It reports false if there is no room for it.
func (f *fitter) value(v any, depth int) (any, bool) {
	switch v := v.(type) {
	case nil, bool, int64:
		return v, true
	case int:
		return int64(v), true
	case uint64:
		if v <= math.MaxInt64 {
			return int64(v), true
		}
		return v, true
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return f.text(fmt.Sprint(v)), true
		}
		return v, true
	case string:
		return f.text(v), true
	case []any, map[string]any:
		if depth == 1 {
			f.cut = true
			return nil, false
		}
		return f.inside(v, depth-1), true
	}
	return f.text(fmt.Sprint(v)), true
}

func (f *fitter) inside(v any, depth int) any {
	if attrs, ok := v.(map[string]any); ok {
		return f.group(attrs, depth)
	}
	made := []any{}
	for _, e := range v.([]any) {
		if !f.take(0) {
			f.cut = true
			break
		}
		if e, ok := f.value(e, depth); ok {
			made = append(made, e)
		}
	}
	return made
}

// text returns s, truncated to the remaining budget.
func (f *fitter) text(s string) string {
	s, cut := trim(s, max(f.bytes, 0))
	f.bytes -= len(s)
	f.cut = f.cut || cut
	return s
}
