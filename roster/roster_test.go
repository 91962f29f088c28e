package roster_test

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func TestAChangeReachesRunningNodes(t *testing.T) {
	t.Parallel()
	mesh := meshtest.NewRoster(t, "", "gw gateway", "s1 sensor")
	owner := zyretest.Start(t, mesh.Config("owner"))
	gw := zyretest.Start(t, mesh.Config("gw"), owner)
	s1 := zyretest.Start(t, mesh.Config("s1"), owner, gw)
	who, ok := gw.Identity(s1.ID())
	if !ok || who.Name != "s1" || !slices.Equal(who.Roles, []string{"sensor"}) || s1.Name() != "s1" {
		t.Fatalf("the node %q is %+v, %v", s1.Name(), who, ok)
	}
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "S1"))
	have, err := roster.Sync(t.Context(), owner)
	check.NoError(t, err)
	if !slices.Equal(have, []string{"gw", "owner"}) {
		t.Errorf("the members %q have the change", have)
	}
	if _, isPeer := gw.Peer(s1.ID()); isPeer {
		t.Error("the removed member is still a peer")
	}
	if who, ok := gw.Identity(s1.ID()); ok {
		t.Errorf("the removed member is %+v", who)
	}
	list, err := roster.Read(mesh.Dir("gw"))
	check.NoError(t, err)
	if len(list.Members) != 2 || list.Self != "gw" {
		t.Errorf("the folder has %+v", list)
	}
}

func TestStartErrors(t *testing.T) {
	t.Parallel()
	if _, err := roster.Start(t.Context(), t.TempDir(), zyre.Config{}); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an empty folder: %v", err)
	}
	dir := meshtest.NewRoster(t, "").Dir("owner")
	for _, own := range []*zyre.Security{{Allow: zyre.AllowAny}, {Secret: "a long enough passphrase"}, {Cert: new(curve.Cert)}} {
		_, err := roster.Start(t.Context(), dir, zyre.Config{Interface: "lo", BeaconPort: -1, Security: own})
		if err == nil || !strings.Contains(err.Error(), "the roster replaces") {
			t.Errorf("with security settings of its own: %v", err)
		}
	}
}
