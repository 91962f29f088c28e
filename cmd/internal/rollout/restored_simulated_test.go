package rollout

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An obstacle makes reviews fail until it is removed.
type obstacle func(t *testing.T, gw *publisher, lamp *device) (remove func())

func busyDevice(_ *testing.T, _ *publisher, lamp *device) func() {
	r, other := lamp.receiver, fairshare.OwnerAt(curve.Key{1}, "")
	r.listings.add(other, 100*maxListings, math.MaxInt32)
	return func() { r.listings.add(other, -100*maxListings, maxListings) }
}

func ledgerWith(text string) obstacle {
	return func(t *testing.T, gw *publisher, _ *device) func() {
		path := filepath.Join(gw.how.Dir, LedgerName)
		intact := check.Must(os.ReadFile(path))
		check.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return func() { check.NoError(t, os.WriteFile(path, intact, 0o600)) }
	}
}

func TestAReviewWithoutEvidenceIsReportedAndRepeated(t *testing.T) {
	for cause, block := range map[string]obstacle{
		"no inventory":             busyDevice,
		"is damaged":               ledgerWith("damaged"),
		"no longer has this offer": ledgerWith("{}"),
	} {
		t.Run(cause, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := (&device{command: succeed}).start(lan)
				gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
				gw.publish(t, "fw", "v1")
				gw.expectVerdicts(t, "CONFIRMED lamp")
				backup := check.Must(os.ReadFile(filepath.Join(gw.how.Dir, LedgerName)))
				gw.publish(t, "fw", "v2")
				gw.expectVerdicts(t, "CONFIRMED lamp")
				gw.Stop()
				check.NoError(t, os.WriteFile(filepath.Join(gw.how.Dir, LedgerName), backup, 0o600))
				var logged strings.Builder
				gw.how.Logger = slog.New(slog.NewTextHandler(&logged, nil))
				gw.Start()
				time.Sleep(2 * time.Second)
				gw.publish(t, "fw", "v1")
				files := check.Must(gw.numbers.refresh(t.Context(), false))
				target := func() engine.Target { return gw.numbers.targets(files)[0] }
				remove := block(t, gw, lamp)
				gw.expectVerdicts(t, "FAILED lamp fw: "+engine.ErrSuperseded.Error())
				check.Equal(t, "warnings", strings.Count(logged.String(), cause), 1)
				time.Sleep(2 * recheckBackoff.First)
				check.Equal(t, "unchecked", target().IsUnchecked, true)
				remove()
				time.Sleep(2 * recheckBackoff.First)
				check.Equal(t, "unchecked afterwards", target().IsUnchecked, false)
				check.Equal(t, "the restore is known", target().Account.Last != "", true)
				lamp.Stop()
				lamp.Start()
				gw.run(5 * time.Second)
				gw.expectVerdicts(t, "FAILED lamp fw: "+engine.ErrForgotten.Error())
			})
		})
	}
}

// The device starts with a stored sample, in which it has the second publication. The gateway knows only the first.
func TestARestoredGatewayDoesNotDowngradeAStoredInbox(t *testing.T) {
	for _, isDeleted := range []bool{false, true} {
		t.Run(fmt.Sprint("deleted=", isDeleted), func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := &device{command: succeed, prepare: func(dir string) error {
					err := os.CopyFS(dir, os.DirFS("testdata/ordered-1/inbox"))
					if isDeleted {
						err = errors.Join(err, os.Remove(filepath.Join(dir, "fw")))
					}
					return err
				}}
				lamp.start(lan)
				gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
				gw.numbers.ledger.update(t.Context(), func(l *engine.Ledger) {
					*l = engine.Ledger{Origin: "GEFJCSFU7X63"}
					l.Issue([]engine.OrderRequest{{Name: "fw", Source: "/fw", SHA256: "1"}})
					// This takes the device's number, so that only engine.Offer.Only protects the device.
					l.Issue([]engine.OrderRequest{{Name: "fw", Role: "door", SHA256: "2", IsExplicit: true}})
				})
				gw.publish(t, "fw", "from another backup")
				gw.expectVerdicts(t, "FAILED lamp fw: "+engine.ErrForgotten.Error())
				lamp.expectRuns(t, "")
			})
		})
	}
}

func TestADamagedTrailIsReportedEvenAfterARestart(t *testing.T) {
	const start = `{"file":".filemq/running","sha256":"` + engine.NoContent + `","past":`
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		version := filepath.Join(t.TempDir(), "version")
		check.NoError(t, os.WriteFile(version, []byte("1"), 0o600))
		for records, isLost := range map[string]bool{"": false, start + "\"{}\"}\n": false, start + "\"{\"}\n": true, start + "?\n": true} {
			lamp := &device{how: Receiving{VersionFile: version}}
			lamp.prepare = func(dir string) error {
				lamp.prepare = nil
				return os.WriteFile(filepath.Join(dir, RecordsName), []byte(records), 0o600)
			}
			lamp.start(lan).Stop()
			check.Equal(t, "a warning for "+records, strings.Contains(lamp.logged.String(), "--reinstall"), isLost)
			lamp.Start()
			time.Sleep(time.Second)
			_, lag := lamp.receiver.running()
			check.Equal(t, "a doubt for "+records, lag == engine.UnknownLag, isLost)
		}
	})
}
