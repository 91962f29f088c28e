package logparse

import (
	"cmp"
	"strings"
	"time"
)

const (
	isoLayout    = "2006-01-02T15:04:05"
	syslogLayout = "Jan _2 15:04:05"
)

// timeLayouts are the forms of a timestamp, of which the first that fits applies. A fraction of a second and a zone
// may follow. None has a day and a month that could be confused.
var timeLayouts = []string{
	isoLayout, "2006-01-02 15:04:05", "2006-01-02T15:04", "2006-01-02 15:04", "20060102T150405",
	syslogLayout, "Jan 2 15:04:05",
	"2006/01/02 15:04:05",                          // Go and nginx
	"2006.01.02 15:04:05",                          // ClickHouse
	"02/Jan/2006:15:04:05", "02/Jan/2006 15:04:05", // access logs
	"02-Jan-2006 15:04:05",                        // PHP and Tomcat
	time.ANSIC, "Mon Jan _2 15:04:05.000000 2006", // Apache
}

var offsetLayouts = []string{"-07:00", "-0700", "-07", " -07:00", " -0700"}

// zoneHours contains the offsets of common zones. It leaves out ambiguous names, such as CST and IST.
var zoneHours = map[string]int{
	"Z": 0, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3, "HKT": 8, "JST": 9, "KST": 9, "AEST": 10, "AEDT": 11,
	"EST": -5, "EDT": -4, "CDT": -5, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7,
}

// layoutOf returns the first of the layouts whose shape text starts with, or "". It spares most lines the errors of
// time.Parse, which are expensive.
func layoutOf(text string, layouts []string) string {
	for _, layout := range layouts {
		i := 0
		for i < min(len(text), len(layout)) && fitsLayout(text[i], layout[i]) {
			i++
		}
		if i == len(layout) {
			return layout
		}
	}
	return ""
}

// fitsLayout reports whether c can be where a layout has the character want.
func fitsLayout(c, want byte) bool {
	switch {
	case isDigit(want):
		return isDigit(c)
	case want == '_':
		return isDigit(c) || c == ' '
	case want == '-':
		return c == '-' || c == '+'
	}
	return c == want || isLetter(c) && isLetter(want)
}

// fractionLength returns the length of the fraction of a second that text starts with, including its separator.
func fractionLength(text string) int {
	if len(text) < 2 || text[0] != '.' && text[0] != ',' || !isDigit(text[1]) {
		return 0
	}
	return len(text) - len(strings.TrimLeft(text[1:], "0123456789"))
}

// leadingTime returns the timestamp that text starts with, or the zero time. now supplies a missing zone or year.
func leadingTime(text string, now time.Time) (_ time.Time, hasZone bool) {
	layout := layoutOf(text, timeLayouts)
	if layout == "" {
		return time.Time{}, false
	}
	end := len(layout) + fractionLength(text[len(layout):])
	suffix, zone := zoneOf(text[end:], now)
	at, err := time.ParseInLocation(layout+suffix, text[:end+len(suffix)], cmp.Or(zone, now.Location()))
	if err == nil && !strings.Contains(layout, "2006") {
		at = inNearestYear(at, now)
	}
	if err != nil || at.Unix() <= 0 {
		return time.Time{}, false
	}
	for _, other := range [...]time.Time{at.Add(-time.Hour), at, at.Add(time.Hour)} {
		if zone == nil && other.Hour() == at.Hour() && !other.After(now) {
			at = other // When the clocks are set back, a local time occurs twice. The latest one so far applies.
		}
	}
	return at, zone != nil
}

// zoneOf examines the text after a timestamp. It returns the layout of the part that belongs to the timestamp, and
// the zone that applies unless that part has an offset. The zone is nil for local time.
func zoneOf(text string, now time.Time) (layout string, zone *time.Location) {
	name, _, _ := strings.Cut(strings.TrimPrefix(text, " "), " ")
	hours, isKnown := zoneHours[strings.TrimSuffix(name, "]")]
	switch layout = layoutOf(text, offsetLayouts); {
	case layout != "", strings.HasPrefix(text, "Z"):
		return layout, time.UTC
	case hasAnyPrefix(text, " UTC", " GMT"):
		return text[:len(" UTC")] + layoutOf(text[len(" UTC"):], offsetLayouts), time.UTC
	case hasAnyPrefix(text, " AM ", " PM "):
		return " PM", nil
	case isKnown && name != now.Format("MST"): // In Manila, PST is local time.
		return "", time.FixedZone("", hours*60*60)
	}
	return "", nil
}

// inNearestYear moves at from the year 0 to within half a year of now. It returns the zero time for a leap day that
// is not that near.
func inNearestYear(at, now time.Time) time.Time {
	const halfYear = 183 * 24 * time.Hour
	for year := now.Year() - 1; year <= now.Year()+1; year++ {
		if moved := at.AddDate(year, 0, 0); moved.Sub(now).Abs() <= halfYear && moved.Day() == at.Day() {
			return moved
		}
	}
	return time.Time{}
}
