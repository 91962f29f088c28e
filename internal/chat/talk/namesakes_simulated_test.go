package talk

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestANameRefersToThePersonWhoseNodeIsAlive(t *testing.T) {
	long.ParallelIfQuick(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		first := addDesk(t, lan, "bob")
		second := addDesk(t, lan, "laptop", func(d *desk) { d.cfg.Name = "bob" })
		if _, err := ann.seat().Find("bob"); err == nil || !strings.Contains(err.Error(), "matches 2 peers") {
			t.Errorf("with two live nodes: %v", err)
		}
		time.Sleep(time.Second)
		first.PowerOff()
		found, err := ann.seat().Find("bob")
		if err != nil || found[0].Node != second.current().Node().ID() {
			t.Errorf("after a power cut: %v, %v", found, err)
		}
	})
}
