package access

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestShownNames(t *testing.T) {
	roster := OfRoster([]Member{{curve.Key{1}, "s1", []string{"sensor"}}, {curve.Key{2}, "Jos\u00e9", []string{"admin"}}}, []string{"old"}, nil)
	keyring := OfKeyring([]curve.Listed{
		{Key: curve.Key{1}, Name: "ann"}, {Key: curve.Key{2}, Name: "Ann"}, {Key: curve.Key{3}}, {Key: curve.Key{4}, Name: "ann"},
	})
	for _, c := range []struct {
		policy      *Policy
		key         byte
		claim, want string
	}{
		{nil, 1, "anybody", "anybody"},
		{roster, 1, "s1", "s1"},
		{roster, 1, "S1", "S1"},
		{roster, 1, "kitchen", "kitchen"},
		{roster, 1, "sensor", "sensor"},
		{roster, 1, "admin", "s1"},
		{roster, 1, "old", "s1"},
		{roster, 1, "JOSE\u0301", "s1"},
		{roster, 1, " jo\u200bs\u00e9\n", "s1"},
		{roster, 2, "\uff53\uff11", "Jos\u00e9"},
		{keyring, 1, "Ann", "ann"},
		{keyring, 4, "ann", "ann"},
		{keyring, 3, "ann", "key-03000000"},
		{keyring, 3, "", ""},
		{keyring, 9, "ANN", "key-09000000"},
	} {
		if got := c.policy.ShownName(curve.Key{c.key}, c.claim); got != c.want {
			t.Errorf("key %d claims %q and is shown as %q, want %q", c.key, c.claim, got, c.want)
		}
	}
}
