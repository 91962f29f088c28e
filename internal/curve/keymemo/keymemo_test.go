package keymemo

import "testing"

func TestKeysAreRememberedOnlyAfterEnable(t *testing.T) {
	t.Cleanup(func() { keys = nil })
	want := func(passphrase string, wantDerived bool) {
		t.Helper()
		isDerived := false
		key := Derive(passphrase, func() []byte {
			isDerived = true
			return []byte("key of " + passphrase)
		})
		if string(key) != "key of "+passphrase || isDerived != wantDerived {
			t.Errorf("%s has the key %q; derived: %v, want %v", passphrase, key, isDerived, wantDerived)
		}
		clear(key) // as its owner may
	}
	want("a", true)
	want("a", true)
	Enable()
	want("a", true)
	want("b", true)
	want("a", false)
}
