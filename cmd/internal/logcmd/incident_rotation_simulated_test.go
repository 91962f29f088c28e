//go:build long

package logcmd

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zrelog/logfile"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestThePageKnowsTheLinksAfterARotationAndARestart(t *testing.T) {
	for name, rotate := range map[string]func(*incident){
		"while stopped": func(in *incident) {
			in.do(in.actors[0], stopped)
			check.NoError(in.t, in.store.Close())
			check.NoError(in.t, logfile.Rotate(in.t.Context(), in.db, in.db+".old", in.config.Logger))
			in.store = check.Must(sqlite.Open(in.t.Context(), in.db, sqlite.Options{}))
		},
		"while running": func(in *incident) {
			if err := os.Rename(in.db, in.db+".old"); err != nil {
				in.t.Skip("an open file cannot be moved: ", err)
			}
			time.Sleep(15 * time.Second)
			in.do(in.actors[0], stopped)
		},
	} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				in := newIncident(t, lan, timeouts[0], false)
				defer in.close()
				time.Sleep(70 * time.Second)
				in.do(in.actors[4], stopped)
				time.Sleep(5 * time.Second)
				rotate(in)
				for range 2 {
					time.Sleep(5 * time.Second)
					in.do(in.actors[0], running)
					time.Sleep(time.Second)
					for range 25 {
						time.Sleep(time.Second)
						in.checkRotatedMesh()
					}
					in.do(in.actors[0], stopped)
				}
			})
		})
	}
}

// checkRotatedMesh checks the page of a collector whose log began while it and three other nodes were connected.
func (in *incident) checkRotatedMesh() {
	var mesh struct {
		Verdict struct{ Title, Detail string }
		Nodes   []struct {
			Name, Is string
			Groups   []string
		}
	}
	in.get(&mesh, "mesh")
	var list struct{ Happenings []shownRow }
	in.get(&list, "happenings?from=%d&to=%d", in.began.UnixMilli(), time.Now().UnixMilli())
	wrong := func(what string) { in.t.Fatalf("%s: %s\n%+v\n%+v", in.clock(time.Now()), what, mesh, list) }
	if !strings.HasPrefix(mesh.Verdict.Detail, "4 nodes, and each sees all the others") || len(mesh.Nodes) != 4 {
		wrong("four nodes see each other")
	}
	for _, n := range mesh.Nodes {
		if n.Name != "collector" && !slices.Contains(n.Groups, "pumps") {
			wrong(n.Name + " is in a group")
		}
	}
	for _, row := range list.Happenings {
		isAboutPumps := slices.ContainsFunc(in.actors[1:], func(a *actor) bool { return slices.Contains(row.Nodes, a.id) })
		if isAboutPumps && row.What != " connected before the log begins" {
			wrong("only the collector has come and gone")
		}
		if row.Kind == "visits" && slices.Contains(row.Nodes, in.actors[0].phases[0].id) {
			wrong("the first collector has run for over a minute")
		}
	}
}
