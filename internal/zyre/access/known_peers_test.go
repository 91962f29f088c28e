package access

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestKnownPeersAreBounded(t *testing.T) {
	k, err := OpenKnownPeers(filepath.Join(t.TempDir(), "known"))
	check.NoError(t, err)
	key := newCert(t).PublicKey()
	for i := range maxKnown {
		id := zre.ID{byte(i), byte(i >> 8), 1}
		check.NoError(t, k.Claim(id, key))
		k.Entered(id, strings.Repeat("ü", 100))
	}
	check.NoError(t, k.Claim(zre.ID{0, 0, 1}, key))
	if err := k.Claim(zre.ID{1}, key); !errors.Is(err, errKnownFull) {
		t.Errorf("one more: %v", err)
	}
	check.NoError(t, k.Save())
	again, err := OpenKnownPeers(k.path)
	check.NoError(t, err)
	if len(again.peers) != maxKnown || again.peers[zre.ID{5, 1, 1}] != (knownPeer{key: key, name: strings.Repeat("ü", maxKnownName/2)}) {
		t.Errorf("%d peers, %v", len(again.peers), again.peers[zre.ID{5, 1, 1}])
	}
}

// The claim of a connection that never becomes a peer ends with it.
func TestClaimsEndWithTheirConnections(t *testing.T) {
	k, err := OpenKnownPeers(filepath.Join(t.TempDir(), "known"))
	check.NoError(t, err)
	one, other := newCert(t).PublicKey(), newCert(t).PublicKey()
	for i := range 2 * maxKnown {
		id := zre.ID{byte(i), byte(i >> 8), 1}
		check.NoError(t, k.Claim(id, one))
		k.Release(id, one)
	}
	if len(k.unsaved) > 0 {
		t.Errorf("%d claims are left", len(k.unsaved))
	}
	check.NoError(t, k.Claim(zre.ID{1}, one))
	check.NoError(t, k.Claim(zre.ID{1}, one))
	k.Release(zre.ID{1}, one)
	k.Release(zre.ID{1}, other)
	err = k.Claim(zre.ID{1}, other)
	if !errors.Is(err, ErrOtherKey) || strings.Contains(err.Error(), k.path) {
		t.Errorf("an ID in use: %v", err)
	}
	k.Release(zre.ID{1}, one)
	check.NoError(t, k.Claim(zre.ID{1}, other))
}

func newCert(t testing.TB) *curve.Cert {
	t.Helper()
	c, err := curve.Generate()
	if err != nil {
		t.Fatal(err)
	}
	return c
}
