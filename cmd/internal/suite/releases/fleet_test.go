//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// createRoster creates a roster whose owner is "office", and adds members. Each has a directory of its own name,
// with a roster that lacks the later members.
func (m *mesh) createRoster(program string, members ...string) {
	m.Helper()
	hosttest.Start(m.T, m.command(program, "roster", "init", "office", "--roster=office")).Finish()
	for _, name := range members {
		hosttest.Start(m.T, m.command(program, "roster", "add", name, "--out="+name, "--roster=office")).Finish()
	}
}

// TestFleetCodesBetweenReleases has an owner that starts with a, and devices that run b.
func TestFleetCodesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a)
		invite := []string{"roster", "invite", "lamp", "--count=2", "--role=sensor", "--roster=office"}
		inviter := m.start(a, invite...)
		code := fmt.Sprint(inviter.Expect(fields{"type": "INVITE"})["code"])
		join := func(serial string) {
			member := fields{"type": "MEMBER", "name": "lamp-" + serial, "roles": []string{"sensor"}}
			m.start(b, "roster", "join", code, "--serial="+serial, "--roster="+serial).Finish(member)
			inviter.Expect(member)
		}
		join("A1")
		if err := m.start(b, "roster", "join", code, "--serial=a1", "--roster=twin").Wait(); err == nil {
			m.Error("a second device has joined with the same serial")
		}

		// The other program resumes the invitation with the same code, and ends it after the last slot.
		inviter.Kill()
		inviter = m.start(b, invite...)
		inviter.Expect(fields{"type": "INVITE", "code": code})
		join("B2")
		inviter.Finish()
	})
}

func TestAReleasedDeviceJoinsWithAnExtendedCode(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		m.useBeacons()
		m.createRoster(old)
		var codes []string
		admit := func(dir, serial string, flags ...string) {
			inviter := m.start(current, append([]string{"roster", "invite", "lamp", "--roster=office"}, flags...)...)
			codes = append(codes, fmt.Sprint(inviter.Expect(fields{"type": "INVITE"})["code"]))
			m.start(old, "roster", "join", codes[0], "--serial="+serial, "--roster="+dir).Finish(fields{"type": "MEMBER", "name": "lamp-" + serial})
			inviter.Finish()
		}
		admit("first", "A1", "--count=1")
		admit("second", "B2", "--extend", "--count=2")
		m.start(old, "roster", "remove", "lamp-A1", "--roster=office").Finish()
		admit("reflashed", "A1", "--readmit=lamp-A1")
	})
}

// TestExtendedCodesBetweenReleases has an owner that uses up an invitation with a, and extends it with b.
func TestExtendedCodesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a)
		inviter := m.start(a, "roster", "invite", "lamp", "--count=1", "--roster=office")
		code := fmt.Sprint(inviter.Expect(fields{"type": "INVITE"})["code"])
		m.start(b, "roster", "join", code, "--serial=A1", "--roster=first").Finish()
		inviter.Finish()
		inviter = m.start(b, "roster", "invite", "lamp", "--extend", "--count=2", "--roster=office")
		inviter.Expect(fields{"type": "INVITE", "code": code})
		m.start(a, "roster", "join", code, "--serial=B2", "--roster=second").Finish(fields{"type": "MEMBER", "name": "lamp-B2"})
	})
}

// TestRunningVersionsBetweenReleases has a recorder and a publisher that run a, and a device and a reader that run b.
// Each install, and so each reinstall, adds a letter to the running version.
func TestRunningVersionsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "lamp")
		m.write("fw", []byte("x"))
		m.write("version", []byte("1."))
		lamp := m.keep(b, "receive", "inbox", "--version-file=version", "--roster=lamp", "--", "sh", "-c", "cat >>version")
		m.start(a, "publish", "fw", "--expect=lamp", "--roster=office", wait).Finish()
		m.start(a, "publish", "fw", "--reinstall", "--expect=lamp", "--roster=office", wait).Finish()
		m.keep(a, "inventory", "--keep=fleet.jsonl", "--roster=office")
		m.awaitText("fleet.jsonl", "1.xx")
		lamp.Signal(os.Interrupt)
		lamp.Finish()
		if row := m.recordedLamp(b); row["running"] != "1.xx" {
			m.Errorf("got %v, want the running version 1.xx", row)
		}
	})
}

// TestPresentedRostersBetweenReleases has a gateway that runs a, and a device that runs b. The device was added after
// the gateway, and the owner runs no node.
func TestPresentedRostersBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "gateway", "lamp")
		gateway := m.keep(a, "listen", "--roster=gateway")
		lamp := m.keep(b, "listen", "--roster=lamp")
		gateway.Expect(fields{"type": "ENTER", "peer": lamp.ID, "member": "lamp"})
		m.awaitSameRoster("office", "gateway")
	})
}

// TestRecordersBetweenReleases has a recorder and a publisher that run a, and a device and a reader that run b.
func TestRecordersBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "lamp")
		recorder := m.keep(a, "inventory", "--keep=fleet.jsonl", "--roster=office")
		lamp := m.keep(b, "receive", "inbox", "--roster=lamp", "--", "sh", "-c", `test "$ZYRE_FILE_LABEL" = 1.1`)
		publish := func(label string) *hosttest.Process {
			m.write("fw", []byte("version "+label))
			return m.start(a, "publish", "fw", "--label="+label, "--expect=lamp", "--roster=office", wait)
		}
		publish("1.1").Finish(fields{"type": "CONFIRMED", "device": "lamp"})
		if err := publish("1.2").Wait(fields{"type": "FAILED", "device": "lamp"}); err == nil {
			m.Error("a roll-out whose command failed has succeeded")
		}
		m.awaitText("fleet.jsonl", `"failed"`)
		lamp.Signal(os.Interrupt)
		lamp.Finish()
		m.expectRecordedLamp(b)

		// The recorder switches to the other program, and keeps its file.
		recorder.Signal(os.Interrupt)
		recorder.Finish()
		m.keep(b, "inventory", "--keep=fleet.jsonl", "--roster=office")
		m.expectRecordedLamp(a)
	})
}

// TestRefusedUpdatesBetweenReleases has a recorder that runs a, and a device that runs b, and then a.
func TestRefusedUpdatesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "lamp")
		m.keep(a, "inventory", "--keep=fleet.jsonl", "--roster=office")
		receive := []string{"receive", "inbox", "--max-file=100", "--roster=lamp", "--", "true"}
		lamp := m.keep(b, receive...)
		publish := func(content string) *hosttest.Process {
			m.write("fw", []byte(content))
			return m.start(a, "publish", "fw", "--expect=lamp", "--roster=office", wait)
		}
		if err := publish(strings.Repeat("large", 100)).Wait(); err == nil {
			m.Error("a roll-out that does not fit has succeeded")
		}
		m.awaitText("fleet.jsonl", `"refused"`)
		lamp.Signal(os.Interrupt)
		lamp.Finish()
		if row := m.recordedLamp(b); row["unknown"] != nil {
			m.Errorf("got %v, want a device whose state is known", row)
		}

		// The other program continues with the same inbox.
		m.keep(a, receive...)
		publish("small").Finish(fields{"type": "CONFIRMED", "device": "lamp"})
	})
}

// TestStandingOffersBetweenReleases has a recorder and a device that run a, and a publisher and a reader that run b.
// The device misses a version while it is offline.
func TestStandingOffersBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "lamp")
		m.keep(a, "inventory", "--keep=fleet.jsonl", "--roster=office")
		lamp := m.keep(a, "receive", "inbox", "--roster=lamp", "--", "true")
		m.write("fw", []byte("old"))
		m.start(b, "publish", "fw", "--label=old", "--expect=lamp", "--roster=office", wait).Finish()
		m.awaitText("fleet.jsonl", `"ok"`)
		lamp.Signal(os.Interrupt)
		lamp.Finish()

		m.write("fw", []byte("new"))
		m.keep(b, "publish", "fw", "--label=missed", "--stay", "--expect=lamp", "--roster=office")
		m.awaitText("fleet.jsonl", `"missed"`)
		if row := m.recordedLamp(b); !row.Has(fields{"behind": true, "behind_reason": "it lacks fw (missed)"}) {
			m.Errorf("got %v, want a device that lacks the offered version", row)
		}
	})
}

// TestFallbacksBetweenReleases has a recorder that runs a, and a device that runs b. The recorder starts after the
// fallback, so it depends on the device's report.
func TestFallbacksBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "lamp")
		m.write("fw", []byte("update"))
		m.write("version", []byte("factory"))
		receive := []string{"receive", "inbox", "--version-file=version", "--roster=lamp", "--", "sh", "-c", "cat >version"}
		lamp := m.keep(b, receive...)
		m.start(a, "publish", "fw", "--expect=lamp", "--roster=office", wait).Finish()
		lamp.Signal(os.Interrupt)
		lamp.Finish()

		m.write("version", []byte("factory"))
		m.keep(b, receive...)
		m.keep(a, "inventory", "--keep=fleet.jsonl", "--roster=office")
		m.awaitText("fleet.jsonl", `"fallback":2`) // 1 would be a possible fallback
	})
}

// TestRestoredGatewaysBetweenReleases has a device and a recorder that run a, and a publisher that runs b.
func TestRestoredGatewaysBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.useBeacons()
		m.createRoster(a, "lamp")
		m.keep(a, "receive", "inbox", "--roster=lamp", "--", "true")
		publish := []string{"publish", "fw", "--expect=lamp", "--roster=office", wait}
		m.write("fw", []byte("old"))
		m.start(b, publish...).Finish()
		ledger := ".config/zyre/publications-1.json"
		if runtime.GOOS == "darwin" {
			ledger = "Library/Application Support/zyre/publications-1.json"
		}
		backup := check.Must(os.ReadFile(filepath.Join(m.dir, ledger)))
		m.write("fw", []byte("forgotten"))
		m.start(b, publish...).Finish()

		m.write(ledger, backup)
		m.write("fw", []byte("old"))
		m.keep(a, "inventory", "--keep=fleet.jsonl", "--roster=office")
		m.keep(b, append(publish, "--stay")...)
		m.awaitText("fleet.jsonl", `"account"`)
		m.expectFile("inbox/fw", "forgotten")
	})
}

// recordedLamp returns the row of the offline lamp. It retries, because discovering the recorder may take
// longer than --wait on a busy machine.
func (m *mesh) recordedLamp(program string) (lamp fields) {
	m.Helper()
	zyretest.Wait(m, func() bool {
		reader := m.start(program, "inventory", "--all", "--wait=3s", "--roster=office")
		lamp = reader.Expect(fields{"type": "INVENTORY", "device": "lamp"})
		return reader.Wait() == nil
	}, "no recorder has answered")
	if !lamp.Has(fields{"missing": true, "recorded": true}) {
		m.Fatalf("got %v, want a recorded device that is missing", lamp)
	}
	return lamp
}

// expectRecordedLamp checks what a recorder reports about the offline lamp: 1.2 has failed after 1.1.
func (m *mesh) expectRecordedLamp(program string) {
	m.Helper()
	lamp := m.recordedLamp(program)
	if lamp["last_seen"] == nil {
		m.Errorf("the record lacks the time at which the lamp was last seen: %v", lamp)
	}
	files, _ := lamp["files"].([]any)
	if len(files) != 1 {
		m.Fatalf("got the files %v, want one", files)
	}
	file, _ := files[0].(map[string]any)
	if !fields(file).Has(fields{"file": "fw", "label": "1.2", "result": "failed"}) {
		m.Errorf("got %v, want the failed version 1.2", file)
	}
	if installed, _ := file["installed"].(map[string]any); installed["label"] != "1.1" {
		m.Errorf("the last installed version is %v, want 1.1", installed)
	}
}

// awaitText waits until a file in the working directory contains a text.
func (m *mesh) awaitText(name, text string) {
	m.Helper()
	zyretest.Wait(m, func() bool {
		content, _ := os.ReadFile(filepath.Join(m.dir, name)) // it may not exist yet
		return strings.Contains(string(content), text)
	}, "%s does not contain %s", name, text)
}
