package logparse

import (
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// stampOf returns the stamp, in UTC, of a line that is read at now.
func stampOf(line string, now time.Time) (stamp string) {
	p := Parser{ReadsStamps: true, Emit: func(r Record) {
		if !r.Stamp.IsZero() {
			stamp = r.Stamp.UTC().Format("2006-01-02 15:04:05.999")
		}
	}}
	p.Add(line, now)
	p.Release()
	return stamp
}

func TestTimestampsOfPlainText(t *testing.T) {
	now := readAt.In(time.FixedZone("", 2*60*60))
	const whole, fraction, none = "2026-03-01 08:00:00", "2026-03-01 08:00:00.25", ""
	for line, want := range map[string]string{
		"2026-03-01T08:00:00Z RFC 3339":                                    whole,
		"2026-03-01T09:00:00.250000+01:00 gw pump[7]: rsyslog":             fraction,
		"2026-03-01T03:00:00-0500 gw pump[7]: journalctl":                  whole,
		"2026-03-01 09:00:00+01 hours only":                                whole,
		"2026-03-01 13:30:00.250 +05:30 [INF] Serilog":                     fraction,
		"2026-03-01 09:00:00.25 +0100 CET m=+0.1 Go's String":              fraction,
		"2026-03-01 08:00:00.250 UTC [7] LOG:  PostgreSQL":                 fraction,
		"2026-03-01 10:00:00.250 EET [7] LOG:  a local name":               fraction,
		"2026-03-01 10:00:00 CEST [7] LOG:  another zone":                  whole,
		"[01-Mar-2026 03:00:00 EST] PHP":                                   whole,
		"2026-03-01 10:00:00 CST is ambiguous":                             whole,
		"2026-03-01 10:00:00 GET /":                                        whole,
		"2026-03-01 10:00:00 Z-Wave":                                       whole,
		"2026-03-01 08:00:00 Z":                                            whole,
		"2026-03-01 09:00:00 GMT+0100":                                     whole,
		"2026-03-01 05:00:00 UTC-03:00":                                    whole,
		"2026-03-01 08:00:00 GMT":                                          whole,
		"2026-03-01 10:00:00,250 INFO Python":                              fraction,
		"2026-03-01 10:00:00, Info a comma":                                whole,
		"2026-03-01 10:00:00.":                                             whole,
		"2026-03-01 10:00:00 -10 dBm":                                      whole,
		"2026-03-01 10:00:00 Zone 3 is dry":                                whole,
		"2026-02-28 10:00:00 PM twelve hours":                              "2026-02-28 20:00:00",
		"2026-03-01T08:00Z minutes":                                        whole,
		"2026-03-01 10:00 minutes":                                         whole,
		"20260301T080000Z basic":                                           whole,
		"[2026-03-01 10:00:00] local.INFO: Laravel":                        whole,
		" 2026-03-01T08:00:00Z INFO padded":                                whole,
		"\x1b[2m2026-03-01T08:00:00Z\x1b[0m color":                         whole,
		"Mar  1 10:00:00 gw pump[7]: syslog":                               whole,
		"Mar 1 10:00:00.25 gw pump: one space":                             fraction,
		"<30>Mar  1 10:00:00 gw pump: RFC 3164":                            whole,
		"<30>1 2026-03-01T08:00:00Z gw pump - - - RFC 5424":                whole,
		"2026/03/01 10:00:00.250000 Go":                                    fraction,
		"2026.03.01 10:00:00.250000 [ 7 ] {} <Debug> ClickHouse":           fraction,
		"[01-Mar-2026 08:00:00 UTC] PHP":                                   whole,
		"[Sun Mar 01 10:00:00.250000 2026] [core:notice] Apache":           fraction,
		"Sun Mar  1 10:00:00 2026 daemon.info pump: OpenWrt":               whole,
		`10.0.0.7 - ann [01/Mar/2026:09:00:00 +0100] "GET / HTTP/2" 200`:   whole,
		`[::1]:80 - - [01/Mar/2026 10:00:00] "GET / HTTP/1.1" 200 -`:       whole,
		`web-1  | ::1 - - [01/Mar/2026:08:00:00 +0000] "GET / HTTP/2" 200`: whole,
		"[pod/web-0/app] 2026-03-01 10:00:00,250 INFO after a prefix":      fraction,
		"2026-03-01T08:00:00Z stdout F 2026-03-01 07:00:00 CRI wins":       whole,
		"Mar  1 10:00:00 gw pump[7]: 2020-01-01 00:00:00 is the oldest":    whole,
		"2026-03-01 14:00:01 the future":                                   none,
		"01/02/2026 10:00:00 ambiguous":                                    none,
		"01.02.2026 10:00:00 ambiguous":                                    none,
		"26/02/01 10:00:00 ambiguous":                                      none,
		"2026-02-30 10:00:00 no such day":                                  none,
		"Max  1 10:00:00 no such month":                                    none,
		"1969-12-31 10:00:00 out of range":                                 none,
		"10:00:00 no date":                                                 none,
		"2026-03-01":                                                       none,
		"1 2026-03-01T08:00:00Z is no version":                             none,
		"expired at 2026-03-01T08:00:00Z":                                  none,
		"last seen [01/Mar/2026:08:00:00 +0000]":                           none,
	} {
		check.Equal(t, line, stampOf(line, now), want)
	}
}

func TestLocalTime(t *testing.T) {
	for _, c := range []struct{ zone, now, line, want string }{
		{"America/New_York", "2026-11-01 05:31:00", "Nov  1 01:30:00", "2026-11-01 05:30:00"}, // The hour is repeated.
		{"America/New_York", "2026-11-01 06:31:00", "Nov  1 01:30:00", "2026-11-01 06:30:00"},
		{"America/New_York", "2026-11-01 06:31:00", "2026-11-01 01:30:00 EDT", "2026-11-01 05:30:00"},
		{"America/New_York", "2026-11-01 06:31:00", "2026-11-01T01:30:00-04:00", "2026-11-01 05:30:00"},
		{"America/New_York", "2026-11-01 06:31:00", "Nov  1 00:30:00", "2026-11-01 04:30:00"},
		{"Europe/Berlin", "2026-10-25 00:31:00", "Oct 25 02:30:00", "2026-10-25 00:30:00"},
		{"Europe/Berlin", "2026-10-25 01:31:00", "Oct 25 02:30:00", "2026-10-25 01:30:00"},
		{"Europe/Berlin", "2026-03-29 01:31:00", "Mar 29 01:30:00", "2026-03-29 00:30:00"}, // The next hour is skipped.
		{"Europe/Berlin", "2026-12-31 23:31:00", "Jan  1 00:30:00", "2026-12-31 23:30:00"},
		{"Asia/Manila", "2026-03-01 12:00:00", "2026-03-01 10:00:00 PST", "2026-03-01 02:00:00"},
	} {
		now := check.Must(time.Parse(time.DateTime, c.now)).In(check.Must(time.LoadLocation(c.zone)))
		check.Equal(t, c.line+" at "+now.String(), stampOf(c.line, now), c.want)
	}
}

func TestAMissingYearIsTheNearest(t *testing.T) {
	for _, c := range []struct{ today, line, want string }{
		{"2027-01-01", "Dec 31 23:59:59", "2026-12-31 23:59:59"},
		{"2027-01-01", "Jul  3 00:00:00", "2026-07-03 00:00:00"},
		{"2027-01-01", "Jul  1 00:00:00", ""}, // The nearest one is in the future.
		{"2026-12-31", "Jan  1 00:00:00", ""},
		{"2026-12-31", "Dec  1 00:00:00", "2026-12-01 00:00:00"},
		{"2028-03-05", "Feb 29 00:00:00", "2028-02-29 00:00:00"},
		{"2027-03-05", "Feb 29 00:00:00", ""},
	} {
		check.Equal(t, c.line+" on "+c.today, stampOf(c.line, check.Must(time.Parse(time.DateOnly, c.today))), c.want)
	}
}
