package farm

import (
	"strings"
	"testing"
)

func TestJobListEncodings(t *testing.T) {
	const little = "\xff\xfea\x00\n\x00"
	const big = "\xfe\xff\x00a\x00\n"
	for list, want := range map[string]string{ // "?" is a rejected job, and "!" a rejected list.
		"\ufeffa\r\n\ufeff\r\n\ufeffé\r\n": "aé",
		little + little:                    "aa",
		big + big:                          "aa",
		little + "\x0a\x4e":                "a上",
		"\ufeffa\ufeffb\nc\n":              "?c",
		"caf\xe9\nb\n":                     "?b",
		"b\n" + little:                     "b!",
		little + big:                       "a!",
		little + "two\n":                   "a!",
		big + "two\n":                      "a!",
		little + "four\n":                  "a!",
		"\ufffd\n":                         "\ufffd",
		"a\x00\n\x00":                      "!",
		"\xff\xfe\x00\x00a\x00\x00\x00":    "!",
	} {
		got := ""
		err := readJobs(strings.NewReader(list), func(job *Job) bool {
			if job.invalid != nil {
				job.Input = "?"
			}
			got += job.Input
			return true
		})
		if err != nil {
			got += "!"
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}
