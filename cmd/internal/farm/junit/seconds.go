package junit

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// maxSeconds limits a duration to what CI servers can parse.
const maxSeconds = 1e9

var (
	plainSeconds = regexp.MustCompile(`^[0-9]{1,9}(\.[0-9]{1,20})?$`)
	// ambiguousSeconds matches a number whose comma may separate either thousands or decimals.
	ambiguousSeconds = regexp.MustCompile(`^[1-9][0-9]{0,2},[0-9]{3}$`)
)

// decimalMark returns the decimal separator of a duration, or "" if it has none or is ambiguous.
func decimalMark(s string) string {
	at := strings.LastIndexAny(s, ".,")
	if at < 0 || ambiguousSeconds.MatchString(s) {
		return ""
	}
	return s[at : at+1]
}

// seconds converts a duration to a plain decimal number. Java's runners format durations for a locale,
// and CTest writes exponents. It returns "" for a duration that it cannot read.
func (r *reader) seconds(written string) string {
	s := strings.Join(strings.Fields(written), "")
	if s == "" || plainSeconds.MatchString(s) {
		return s
	}
	mark := decimalMark(s)
	if ambiguousSeconds.MatchString(s) {
		mark = r.decimalMark
		if mark == "" {
			mark = ","
			r.warn(`the comma in the duration "%s" is read as a decimal separator`, written)
		}
	}
	if mark == "," {
		s = strings.ReplaceAll(s, ".", "")
		s = strings.ReplaceAll(s, ",", ".")
	}
	for _, separator := range []string{",", "'", "’"} {
		s = strings.ReplaceAll(s, separator, "")
	}
	value, err := strconv.ParseFloat(s, 64)
	if withUnit, unitErr := time.ParseDuration(s); unitErr == nil {
		value = withUnit.Seconds()
		err = nil
	}
	if isValid := err == nil && value >= 0 && value < maxSeconds; !isValid {
		r.warn(`the duration "%s" is not a number of seconds, and is left out`, written)
		return ""
	}
	s = strconv.FormatFloat(value, 'f', 9, 64)
	return strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
}
