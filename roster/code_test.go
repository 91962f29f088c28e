package roster

import (
	"errors"
	"strings"
	"testing"
)

func TestCodesAsPeopleTypeThem(t *testing.T) {
	const secret = "01ABCDEFGHJKMNPQRSTV"
	code := secret + checksumOf(secret)
	for _, typed := range []string{
		code, strings.ToLower(code), " oI" + code[2:] + "\r\n", "Ol-" + code[2:8] + "\u2013" + code[8:12] + "\u00a0" + code[12:], "\u201c" + code + "\u201d",
	} {
		if got, err := parseCode(typed); got != secret || err != nil {
			t.Errorf("%q is %q, %v", typed, got, err)
		}
	}
	if _, err := parseCode("U" + code[1:]); err == nil || !strings.Contains(err.Error(), "'U'") {
		t.Errorf("a character that no code has gives %v", err)
	}
	mistyped := []string{"", code[1:], code + "0", "U" + code[1:], "10" + code[2:]}
	for i := range code {
		for _, other := range strings.ReplaceAll(alphabet, code[i:i+1], "") {
			mistyped = append(mistyped, code[:i]+string(other)+code[i+1:])
		}
	}
	for _, typed := range mistyped {
		if _, err := parseCode(typed); !errors.Is(err, ErrCode) {
			t.Errorf("%q gives %v", typed, err)
		}
	}
}

func TestNewCodesDiffer(t *testing.T) {
	first, secret := newCode()
	if got, err := parseCode(first); got != secret || err != nil || len(secret) != secretChars {
		t.Errorf("%q is %q, %v", first, got, err)
	}
	if second, _ := newCode(); second == first {
		t.Errorf("%q twice", first)
	}
}
