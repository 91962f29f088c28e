//go:build long

package rollout

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// expectStored checks the line in the file "fw", and the one whose publication is on the disk.
func (d *device) expectStored(t *testing.T, line, recorded string) {
	t.Helper()
	if got, err := os.ReadFile(filepath.Join(d.dir, "fw")); string(got) != line+"\n" {
		t.Errorf("the file contains %q, %v, want %q", got, err, line)
	}
	root, err := os.OpenRoot(d.dir)
	check.NoError(t, err)
	defer root.Close()
	records, err := appendfile.Read[engine.Record](root, RecordsName)
	if err != nil || len(records) != 1 || records[0].SHA256 != fileWith("fw", recorded).SHA256 {
		t.Errorf("the records are %+v, %v, want one for %q", records, err, recorded)
	}
}

func TestAFileIsNotReplacedUntilItsPublicationIsStored(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")

		check.NoError(t, lamp.receiver.records.Close()) // makes every write fail
		gw.publish(t, "fw", "v2")
		gw.run(5 * time.Second)
		lamp.expectStored(t, "v1", "v1")

		repaired, err := appendfile.Open[engine.Record](lamp.dir, RecordsName, nil)
		check.NoError(t, err)
		lamp.receiver.writing.Lock()
		lamp.receiver.records = repaired
		lamp.receiver.writing.Unlock()
		gw.run(time.Minute)
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectStored(t, "v2", "v2")
	})
}

func TestAFileDoesNotWaitUntilTheOthersAreHashed(t *testing.T) {
	late := filepath.Join(t.TempDir(), "late")
	check.NoError(t, os.WriteFile(late, nil, 0o600))
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.Stop()
		gw.quiet = time.Hour
		gw.Start()
		time.Sleep(2 * time.Second)
		check.NoError(t, gw.content.Publish(late, "late"))
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		lamp.expectStored(t, "v1", "v1")
	})
}

func TestARecordFromAFailedWriteDoesNotOverwriteANewerOne(t *testing.T) {
	var u unsaved[engine.Record]
	u.add([]engine.Record{{Path: "a", SHA256: "1"}, {Path: "b", SHA256: "1"}})
	failed := u.take()
	u.add([]engine.Record{{Path: "a", SHA256: "2"}})
	u.putBack(failed)
	want := []engine.Record{{Path: "a", SHA256: "2"}, {Path: "b", SHA256: "1"}}
	if got := u.take(); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// Without a roster, a name belongs to the key that delivered it first.
func TestAPublisherThatMayNotReplaceAFileDoesNotSupersedeIt(t *testing.T) {
	withKey := func(name string) zyre.Config {
		cert, err := curve.Generate()
		check.NoError(t, err)
		return zyre.Config{Name: name, Security: &zyre.Security{Cert: cert, Allow: zyre.AllowAny}}
	}
	lampConfig, gwConfig, deskConfig := withKey("lamp"), withKey("gw"), withKey("desk")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{cfg: lampConfig, command: succeed}).start(lan)
		gw := startPublisher(lan, gwConfig, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")

		desk := startPublisher(lan, deskConfig, Plan{})
		desk.publish(t, "fw", "v2")
		desk.finish(t)
		if got := desk.tracker.Verdicts(); len(got) != 1 || got[0].Type != Failed || strings.Contains(got[0].Why(), "conflict") {
			t.Errorf("the verdicts are %+v", got)
		}
		lamp.Stop()
		lamp.expectStored(t, "v1", "v1")
		lamp.expectRuns(t, "v1")
	})
}

// Without a new origin, the counter would need three attempts to pass the one that the device has seen.
func TestALedgerThatIsFarBehindCostsOnlyOneConflict(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		path := filepath.Join(gw.how.Dir, LedgerName)
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		backup, err := os.ReadFile(path)
		check.NoError(t, err)
		for _, line := range []string{"v2", "v3"} {
			gw.publish(t, "fw", line)
			gw.expectVerdicts(t, "CONFIRMED lamp")
		}
		gw.Stop()
		check.NoError(t, os.WriteFile(path, backup, 0o600))
		for _, want := range []string{"FAILED lamp fw: " + engine.ErrSuperseded.Error(), "CONFIRMED lamp"} {
			gw.Start()
			time.Sleep(2 * time.Second)
			gw.publish(t, "fw", "v4")
			gw.expectVerdicts(t, want)
			gw.Stop()
		}
		lamp.expectRuns(t, "v1 v2 v3 v4")
	})
}

func TestAFileWithAMalformedPublicationIsDeclined(t *testing.T) {
	for offer, runs := range map[string]string{
		`{"publication":"A:1"}`: "v1",
		`{"publication":"A:0"}`: "",
		`null`:                  "",
	} {
		t.Run(offer, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := (&device{command: succeed}).start(lan)
				gw := &host{order: NumbersGroup}
				gw.start(lan, zyre.Config{Name: "gw"}, AsksCommands, func(ctx context.Context) error {
					answer := func(context.Context, *service.Request) ([]byte, error) { return []byte(offer), nil }
					if _, err := gw.mesh.Serve(access.ResultsService, answer); err != nil {
						return err
					}
					c, err := content.Attach(gw.mesh.Node(), content.Options{})
					if err != nil {
						return err
					}
					defer c.Close(context.Background())
					err = c.PublishReader(strings.NewReader("v1\n"), "fw")
					<-ctx.Done()
					return err
				})
				time.Sleep(5 * time.Second)
				lamp.expectRuns(t, runs)
			})
		})
	}
}
