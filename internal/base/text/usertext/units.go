package usertext

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// maxDuration is the longest duration that ParseDuration accepts: 100 years.
const maxDuration = 100 * 365 * 24 * time.Hour

var timeUnits = map[string]time.Duration{
	"":   time.Second,
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond,
	"ms": time.Millisecond, "msec": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hrs": time.Hour, "hour": time.Hour, "hours": time.Hour,
	"d": 24 * time.Hour, "day": 24 * time.Hour, "days": 24 * time.Hour,
	"w": 7 * 24 * time.Hour, "week": 7 * 24 * time.Hour, "weeks": 7 * 24 * time.Hour,
}

// ParseDuration parses a duration such as 10s, 500ms, 1m30s, "1m 30s", 1.5h, 2d or 5sec. A number
// without a unit is in seconds, and a comma may stand for the decimal point.
func ParseDuration(text string) (time.Duration, error) {
	fail := fmt.Errorf("%q: expected a duration such as 10s, 500ms, 1m30s or 2d", text)
	rest, negative := strings.CutPrefix(strings.TrimSpace(text), "-")
	rest = strings.TrimPrefix(rest, "+")
	if rest == "" {
		return 0, fail
	}
	sum, bare := 0.0, false
	for rest != "" {
		var number, unit string
		number, rest = cutFunc(rest, func(r rune) bool { return strings.ContainsRune("0123456789.,", r) })
		unit, rest = cutFunc(strings.TrimLeft(rest, " "), unicode.IsLetter)
		rest = strings.TrimLeft(rest, " ")
		n, err := strconv.ParseFloat(strings.Replace(number, ",", ".", 1), 64)
		of, known := timeUnits[strings.ToLower(unit)]
		if err != nil || !known || bare {
			return 0, fail
		}
		bare = unit == "" // 1 30s could mean two things
		sum += n * float64(of)
		hasOtherParts := rest != "" || sum != n*float64(of)
		if bare && hasOtherParts {
			return 0, fail
		}
	}
	if sum > float64(maxDuration) {
		return 0, fmt.Errorf("%q: must be at most 100 years", text)
	}
	if negative {
		sum = -sum
	}
	return time.Duration(math.Round(sum)), nil
}

// ParseSize reads a number of bytes such as 500M, 20GB or 1.5GiB. Units are powers of 1024.
func ParseSize(text string) (int64, error) {
	digits := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(strings.TrimSpace(text)), "b"), "i")
	shift := 0
	for i, unit := range []string{"k", "m", "g", "t"} {
		if rest, ok := strings.CutSuffix(digits, unit); ok {
			digits = rest
			shift = 10 * (i + 1)
			break
		}
	}
	n, err := strconv.ParseFloat(strings.Replace(strings.TrimSpace(digits), ",", ".", 1), 64)
	if err != nil || !(n >= 0) || n*float64(int64(1)<<shift) > 1<<62 {
		return 0, fmt.Errorf("expected a size like 500M or 20GB, not %q", text)
	}
	return int64(n * float64(int64(1)<<shift)), nil
}

// cutFunc splits s before the first character that does not match.
func cutFunc(s string, match func(rune) bool) (head, tail string) {
	i := strings.IndexFunc(s, func(r rune) bool { return !match(r) })
	if i < 0 {
		return s, ""
	}
	return s[:i], s[i:]
}
