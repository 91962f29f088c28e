package access

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestReloadReturnsOnlyChangedLists(t *testing.T) {
	cert, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "friends")
	list := KeyringAt(path)
	if _, err := list.Reload(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing list: %v", err)
	}
	if err := os.WriteFile(path, []byte(cert.String()+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	policy, err := list.Reload()
	if err != nil {
		t.Fatal(err)
	}
	if _, listed := policy.Member(cert.PublicKey()); !listed {
		t.Error("the key is not listed")
	}
	if policy, err = list.Reload(); policy != nil || err != nil {
		t.Errorf("an unchanged list: %v, %v", policy, err)
	}
}

func TestAnInvalidKeyringStillRevokesKeysButAddsNone(t *testing.T) {
	newKey := func() curve.Key { return check.Must(curve.Generate()).PublicKey() }
	ann, bob, eve := newKey(), newKey(), newKey()
	line := func(key curve.Key) string { return key.String() + " somebody\n" }
	for name, tt := range map[string]struct {
		team, stray string // the files after the edit
		revokesBob  bool
	}{
		"a typo":              {team: line(ann) + "oops\n" + line(eve), revokesBob: true},
		"a comment":           {team: line(ann) + "oops\n# " + line(bob), revokesBob: true},
		"a stray file":        {team: line(ann) + line(eve), stray: "\x00\xff", revokesBob: true},
		"nothing was removed": {team: line(ann) + "oops\n" + line(bob) + line(eve)},
		"nothing is left":     {team: "oops\n"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(team, stray string) {
				check.NoError(t, os.WriteFile(filepath.Join(dir, "team"), []byte(team), 0o600))
				check.NoError(t, os.WriteFile(filepath.Join(dir, "stray"), []byte(stray), 0o600))
			}
			keyring := KeyringAt(dir)
			var policy *Policy
			reload := func(isValid, hasBob bool) {
				t.Helper()
				next, err := keyring.Reload()
				check.Equal(t, "the keyring is valid", err == nil, isValid)
				policy = cmp.Or(next, policy)
				for key, want := range map[curve.Key]bool{ann: true, bob: hasBob, eve: false} {
					_, isListed := policy.Member(key)
					check.Equal(t, key.String()+" is listed", isListed, want)
				}
			}
			write(line(ann)+line(bob), "")
			reload(true, true)
			write(tt.team, tt.stray)
			reload(false, !tt.revokesBob)
			write(line(ann)+line(bob), "")
			reload(true, true)
		})
	}
}
