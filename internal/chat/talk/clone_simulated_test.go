package talk

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (d *desk) hasYielded() bool {
	select {
	case <-d.current().Cloned():
		return true
	default:
		return false
	}
}

// cloneSecurity returns the settings of an encrypted mesh. Only a long run uses a passphrase, because each
// probe derives its key again.
func cloneSecurity() *zyre.Security {
	return long.Pick(&zyre.Security{Allow: zyre.AllowAny}, &zyre.Security{Secret: "seven green ladders by the river"})
}

func TestTheLaterCloneGetsANewIdentity(t *testing.T) {
	long.ParallelIfQuick(t)
	for name, tt := range map[string]struct {
		setUp         func(*desk)
		needsATeacher bool
	}{
		"alone":     {setUp: func(*desk) {}},
		"encrypted": {setUp: func(d *desk) { d.cfg.Security = cloneSecurity() }},
		"without beacons": {setUp: func(d *desk) {
			d.cfg.BeaconPort = -1
			d.cfg.Peers = []string{"tcp://10.0.0.1:4000"}
		}, needsATeacher: true},
		"firewalled": {setUp: func(d *desk) { d.firewalled = true }, needsATeacher: true},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				if tt.needsATeacher {
					addDesk(t, lan, "teacher", func(d *desk) { d.cfg.Listen = "4000" })
				}
				lena := addDesk(t, lan, "lena", tt.setUp)
				lena.restart()
				image := t.TempDir()
				lena.must(os.CopyFS(filepath.Join(image, filepath.Base(lena.current().Dir())), os.DirFS(lena.current().Dir())))
				omar := addDesk(t, lan, "omar", tt.setUp, func(d *desk) {
					d.stateless = true
					d.opt.Dir = image
				})
				time.Sleep(30 * time.Second)
				check.Equal(t, "lena has yielded", lena.hasYielded(), false)
				check.Equal(t, "omar has yielded", omar.hasYielded(), true)
				check.Equal(t, "Close explains it", errors.Is(omar.current().Close(context.Background()), ErrCloned), true)
				omar.restart()
				check.Equal(t, "same ID", omar.current().node.ID() == lena.current().node.ID(), false)
				omar.Stop()
			})
		})
	}
}

func TestTheSameIDWithAnotherKeyIsNotAClone(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		addDesk(t, lan, "teacher")
		lena := addDesk(t, lan, "lena")
		other := addDesk(t, lan, "other", func(d *desk) { d.cfg.ID = lena.current().node.ID() })
		lena.restart()
		time.Sleep(30 * time.Second)
		check.Equal(t, "lena has yielded", lena.hasYielded(), false)
		check.Equal(t, "the other has yielded", other.hasYielded(), false)
	})
}

func TestACloneIsFoundOverASlowLink(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		encrypted := func(d *desk) { d.cfg.Security = &zyre.Security{Secret: "seven green ladders by the river"} }
		lena := addDesk(t, lan, "lena", encrypted)
		lena.restart()
		image := t.TempDir()
		lena.must(os.CopyFS(filepath.Join(image, filepath.Base(lena.current().Dir())), os.DirFS(lena.current().Dir())))
		omar := addDesk(t, lan, "omar", encrypted)
		slow := zyretest.Link{Rate: 8000, Delay: 500 * time.Millisecond}
		lan.SetLink(lena.Host, omar.Host, slow)
		lan.SetLink(omar.Host, lena.Host, slow)
		omar.stateless = true
		omar.opt.Dir = image
		omar.restart()
		check.Equal(t, "same ID", omar.current().node.ID(), lena.current().node.ID())
		time.Sleep(2 * time.Minute)
		check.Equal(t, "lena has yielded", lena.hasYielded(), false)
		check.Equal(t, "omar has yielded", omar.hasYielded(), true)
		check.Equal(t, "Close explains it", errors.Is(omar.current().Close(context.Background()), ErrCloned), true)
		omar.Stop()
	})
}
