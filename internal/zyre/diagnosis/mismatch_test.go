package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

func TestSetupOf(t *testing.T) {
	guard := func(p *access.Policy) *access.Guard { return access.NewGuard(zre.ID{1}, curve.Key{1}, p, nil) }
	for want, got := range map[Setup]Setup{
		{}:                               SetupOf(nil, false),
		{Secure: true, Passphrase: true}: SetupOf(guard(nil), true),
		{Secure: true, Roster: true}:     SetupOf(guard(access.OfRoster(nil, nil, nil)), false),
	} {
		if got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestOfTrouble(t *testing.T) {
	const address = "tcp://10.0.0.1:7: "
	mechanism := link.ErrMechanism.Error()
	for _, c := range []struct {
		secure     bool
		text, info string
		want       Mismatch
	}{
		{true, string(Unlisted), "", Unlisted},
		{true, "dial failed", address + (&link.PeerError{Reason: "403"}).Error(), RefusedKey},
		{true, "dial failed", address + mechanism, OnlyPeerPlain},
		{false, "dial failed", address + mechanism, OnlyPeerSecure},
		{true, "dial failed", address + "connection refused", ""},
		{true, "accept failed", mechanism, ""},
	} {
		if got := (Setup{Secure: c.secure}).OfTrouble(c.text, c.info); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// The file lists the explanation for a node with a key, and those of other setups where they differ.
func TestExplanations(t *testing.T) {
	var out strings.Builder
	for _, k := range Mismatches {
		explain := func(s Setup) string { return s.Reason(k) + "\n        " + s.Advice(k) }
		usual := explain(Setup{Secure: true})
		fmt.Fprintf(&out, "%s\n    %s\n", k, usual)
		if text := explain(Setup{Secure: true, Passphrase: true}); text != usual {
			fmt.Fprintf(&out, "    with a passphrase: %s\n", text)
		}
		if text := explain(Setup{Secure: true, Roster: true}); text != usual {
			fmt.Fprintf(&out, "    with a roster: %s\n", text)
		}
	}
	enginetest.File(t, "testdata/explanations.txt", out.String())
}
