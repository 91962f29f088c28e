package usertext

import (
	"strings"
	"testing"
	"time"
)

func TestDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"10": 10 * time.Second, "10 s": 10 * time.Second, "5sec": 5 * time.Second, "1m 30s": 90 * time.Second, "1m30s": 90 * time.Second,
		"2d": 48 * time.Hour, "1.5h": 90 * time.Minute, "1,5s": 1500 * time.Millisecond, "1min": time.Minute, "0": 0, "0s": 0,
		" 3 Minutes ": 3 * time.Minute, "250ms": 250 * time.Millisecond, "1us": time.Microsecond, "1µs": time.Microsecond,
		"-3s": -3 * time.Second, "2w": 14 * 24 * time.Hour, "0.5": 500 * time.Millisecond, "1h0m0.25s": time.Hour + 250*time.Millisecond,
	} {
		if got, err := ParseDuration(text); err != nil || got != want {
			t.Errorf("%q: %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", " ", "-", "soon", "10x", "1 30s", "1m 30", "1..5s", "s", "12:30", "1e400s", "NaN", "inf", "2026-03-01"} {
		if got, err := ParseDuration(text); err == nil || !strings.Contains(err.Error(), "such as 10s") {
			t.Errorf("%q: %v, %v; want an error with an example", text, got, err)
		}
	}
	if _, err := ParseDuration("200000w"); err == nil {
		t.Error("more than a hundred years")
	}
}

// ParseDuration parses what time.Duration prints.
func FuzzDuration(f *testing.F) {
	f.Add(int64(90e9))
	f.Fuzz(func(t *testing.T, n int64) {
		d := time.Duration(n % int64(24*time.Hour))
		if got, err := ParseDuration(d.String()); err != nil || got != d {
			t.Errorf("%v: %v, %v", d, got, err)
		}
	})
}

func TestSize(t *testing.T) {
	for text, want := range map[string]int64{"500M": 500 << 20, "20GB": 20 << 30, "1.5GiB": 3 << 29, "1,5k": 1536, "7": 7, "7b": 7, "1k": 1024, "2 T": 2 << 40, " 2 MB ": 2 << 20} {
		if got, err := ParseSize(text); err != nil || got != want {
			t.Errorf("%q: %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "B", "GB", "many", "-1", "1e30G", "NaN", "G"} {
		if got, err := ParseSize(text); err == nil {
			t.Errorf("%q: %d", text, got)
		}
	}
}

func TestSizesAreFormattedWithTheirUnit(t *testing.T) {
	for n, want := range map[int64]string{0: "0 bytes", 1: "1 byte", 2: "2 bytes", 1536: "1.5 KiB"} {
		if got := Size(n); got != want {
			t.Errorf("Size(%d) = %q, want %q", n, got, want)
		}
		if got := PreciseSize(n); got != want {
			t.Errorf("PreciseSize(%d) = %q, want %q", n, got, want)
		}
	}
}
