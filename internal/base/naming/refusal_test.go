package naming_test

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

func TestRefusedVerb(t *testing.T) {
	refusal := func(member string, verb access.Verb) string {
		return (&access.Refusal{Member: member, Verb: verb, Object: "door"}).Error()
	}
	for _, c := range []struct {
		code       int
		text, want string
	}{
		{403, refusal("gw", access.Call), "call"},
		{403, refusal("gw", access.Serve), "serve"},
		{403, refusal("gw", access.Write), ""},
		{500, refusal("gw", access.Call), ""},
		{403, refusal("a nested call failed: gw", access.Call), ""},
		{403, `gw may not call "door": it is locked`, ""},
	} {
		if got := naming.RefusedVerb(c.code, c.text); got != c.want {
			t.Errorf("%d %s: got %q, want %q", c.code, c.text, got, c.want)
		}
	}
}
