package topic

import (
	"errors"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	longest := strings.Repeat("a", MaxLength)
	deepest := strings.Repeat("/", MaxLevels-1)
	for _, c := range []struct{ text, asTopic, asFilter string }{
		{"a", "", ""},
		{"home/Küche 2/°C", "", ""},
		{"/a//b/", "", ""},
		{"$SYS/a", "", ""},
		{longest, "", ""},
		{deepest, "", ""},
		{"+", "wildcards", ""},
		{"#", "wildcards", ""},
		{"+/a/+/#", "wildcards", ""},
		{"#/a", "wildcards", "last level"},
		{"a/#/", "wildcards", "last level"},
		{"a#", "wildcards", "whole level"},
		{"a/+b/c", "wildcards", "whole level"},
		{"a/++", "wildcards", "whole level"},
		{"", "empty", "empty"},
		{longest + "a", "1025 bytes", "1025 bytes"},
		{deepest + "/", "33 levels", "33 levels"},
		{"a\xff", "UTF-8", "UTF-8"},
		{"a\nb", "control", "control"},
		{"a\x00", "control", "control"},
	} {
		wantReason(t, CheckTopic(c.text), c.text, c.asTopic)
		wantReason(t, CheckFilter(c.text), c.text, c.asFilter)
	}
}

func wantReason(t *testing.T, err error, text, reason string) {
	t.Helper()
	switch {
	case reason == "":
		if err != nil {
			t.Errorf("%.40q: %v", text, err)
		}
	case !errors.Is(err, ErrInvalid), !strings.Contains(err.Error(), reason), len(err.Error()) > 200:
		t.Errorf("%.40q: got %v, want a short error with %q", text, err, reason)
	}
}
