package roster

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// InviterOf saves an invitation for one device with the prefix s, and calls inviterOf.
func InviterOf(t *testing.T, dir string) (string, zyre.Config) {
	t.Helper()
	in, err := rosterfile.Dir(dir).OpenInvitation(rosterfile.Terms{Prefix: "s", Count: 1}, InviteTime, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	code, cfg, err := inviterOf(rosterfile.Dir(dir), in)
	if err != nil {
		t.Fatal(err)
	}
	return code, cfg
}

func TestFleetCodesAreChecked(t *testing.T) {
	dir := t.TempDir()
	if err := Init(dir, "owner"); err != nil {
		t.Fatal(err)
	}
	code, _ := InviterOf(t, dir)
	if content, err := parseCode(strings.ToLower(code)); len(content) != secretChars+ownerChars || err != nil {
		t.Errorf("%q is %q, %v", code, content, err)
	}
	if _, err := parseCode(code[1:]); !errors.Is(err, ErrCode) || !strings.Contains(err.Error(), "51 letters and digits instead of 52") {
		t.Errorf("a short code gives %v", err)
	}
	ordinary, _ := newCode()
	if _, err := JoinFleet(t.Context(), t.TempDir(), ordinary, "1", zyre.Config{}); !errors.Is(err, ErrCode) {
		t.Errorf("a serial with a code for one device gives %v", err)
	}
}
