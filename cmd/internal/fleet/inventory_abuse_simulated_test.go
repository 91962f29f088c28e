//go:build long && linux

package fleet

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// withExcludedMember runs a test on a device that has installed version 1, and whose --from excludes the
// member on whose behalf ask sends a query.
func withExcludedMember(t *testing.T, test func(r *trial, ask func(files ...string))) {
	simulateFleet(t, "gateway serve zyre-inventory\n* publish *\n", func(t *testing.T, f *fleet) {
		r := &trial{fleet: f, gw: f.riggedRecorder("gw1"), lamp: f.riggedDevice("lamp", deviceOptions{from: []string{"owner"}})}
		r.send("1", nil)
		test(r, func(files ...string) {
			request := `{"run":"r","expected":true,"reinstall":true,"files":[` + strings.Join(files, ",") + `]}`
			check.Must(f.callAs("ann", r.lamp.fleetHost, access.ResultsService, request))
		})
	})
}

func askedVersion(label string) string {
	return fmt.Sprintf(`{"name":"fw","sha256":"%x"}`, sha256.Sum256(imageOf(label)))
}

// askedNames returns 40 files without a digest, whose names have at least that length.
func askedNames(length int) (files []string) {
	for i := range 40 {
		files = append(files, fmt.Sprintf(`{"name":"%0*d"}`, length, i))
	}
	return files
}

func TestAnExcludedMemberCannotWriteToTheFlash(t *testing.T) {
	withExcludedMember(t, func(r *trial, ask func(...string)) {
		r.send("big", nil)
		records := func() string { return string(check.Must(os.ReadFile(r.lamp.path("inbox/" + rollout.RecordsName)))) }
		before := records()
		ask(append(askedNames(1), askedVersion("big"))...)
		ask(askedVersion("1"))
		check.Equal(r.t, "the stored publications are unchanged", records() == before, true)
		r.reboot()
		r.wantFiles("owner", "lamp", "fw=1:ok fw=big:refused")
	})
}

func TestAnExcludedMemberCannotChangeAResult(t *testing.T) {
	withExcludedMember(t, func(r *trial, ask func(...string)) {
		ask(askedVersion("1"))
		r.wantFiles("owner", "lamp", "fw=1:ok fw=:refused")
		r.send("2", nil)
		r.wantFiles("owner", "lamp", "fw=2:ok")
	})
}

func TestAnExcludedMemberCannotDisplaceFilesFromTheRecord(t *testing.T) {
	withExcludedMember(t, func(r *trial, ask func(...string)) {
		for length := 7; length < 4096; length *= 2 { // the short ones fill the gap that the long ones leave
			ask(askedNames(length)[:3]...)
		}
		check.NoError(r.t, os.WriteFile(r.lamp.path("inbox/fw"), []byte("edited"), 0o666))
		r.send("2", nil)
		time.Sleep(time.Minute)
		r.lamp.halt(r.lamp.Stop)
		var states []engine.State
		for _, f := range r.show(r.Config("owner"), "lamp").Files {
			if f.File == "fw" {
				states = append(states, f.Result)
			}
		}
		check.Equal(r.t, "the recorded versions", states, []engine.State{engine.OK, engine.Refused})
	})
}

func TestOneDeviceCannotWidenTheSummary(t *testing.T) {
	long := strings.Repeat("x", 100_000)
	rows := summarize([]device{{Files: []file{{Group: long, File: long, SHA256: "00", Label: "1.2", Result: engine.OK}}}})
	isLong := func(row summaryRow) bool {
		return len(row.Installed) > 300 || !strings.HasSuffix(row.Installed, "… (1.2)")
	}
	check.Equal(t, "a cell is long, or lacks its label", slices.ContainsFunc(rows, isLong), false)
}
