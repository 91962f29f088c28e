//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// TestFarmBetweenReleases has a worker that runs a, and a caller that runs b.
func TestFarmBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "book"), 0o700))
		m.write("book/one", []byte("first"))
		job := `cat "$(cat)" 2>/dev/null || cat '` + filepath.Join(m.dir, "appendix") + `' 2>/dev/null || { printf unreadable >&2; exit 3; }`
		worker := m.join(a, "serve", "read", "--workspace=jobs", "--", "sh", "-c", job)
		call := []string{"call", "read", "--each", "--with=book", "--joblog=run.tsv", wait}

		first := m.start(b, call...)
		fmt.Fprintln(first.In, "one")
		m.endInput(first, fields{"type": "ANSWER", "input": "one", "text": "first", "peer": worker.ID})

		// The worker updates its copy of the tree, and reports the exit code of a failed job.
		m.write("book/one", []byte("second edition"))
		second := m.start(b, call...)
		fmt.Fprintln(second.In, "one")
		second.Expect(fields{"type": "ANSWER", "input": "one", "text": "second edition"})
		fmt.Fprintln(second.In, "two")
		second.Expect(fields{"type": "FAILED", "input": "two", "result": "failed", "exit": 3, "stderr": "unreadable"})
		m.closeInput(second)
		if err := second.Wait(fields{"type": "SUMMARY", "ok": 1, "failed": 1}); err == nil {
			m.Error("a run with a failed job has succeeded")
		}

		// The other program resumes from the job log, and repeats only the failed job. The files of the tree must stay the same.
		m.write("appendix", []byte("appendix"))
		third := m.start(a, append(call, "--resume", "--idempotent")...)
		fmt.Fprint(third.In, "one\ntwo\n")
		m.endInput(third, fields{"type": "ANSWER", "input": "two", "text": "appendix"}, fields{"type": "SUMMARY", "earlier": 1})
	})
}

// TestJobOptionsBetweenReleases has a worker that runs a, and a caller that runs b.
func TestJobOptionsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "src"), 0o700))
		m.write("src/greeting", []byte("hello "))
		m.join(a, "serve", "greet", "--workspace=jobs", "--allow-setup", "--", "sh", "-c", `{ cat prepared; printf %s "$WHO"; } > out`)
		call := m.start(b, "call", "greet", "--each", "--with=src", "--setup=cp greeting prepared", "--env=WHO=ann", "--return=out", wait)
		fmt.Fprintln(call.In, "one")
		m.endInput(call, fields{"type": "SUMMARY", "ok": 1})
		m.expectFile("zyre-results/1/out", "hello ann")
	})
}

// TestRollOutBetweenReleases has a device that runs a, and a publisher that runs b.
func TestRollOutBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		install := `test ! -e locked || { echo flash is locked >&2; exit 3; }; cat >> installed`
		receive := []string{"receive", "inbox", "--name=lamp", "--", "sh", "-c", install}
		publish := []string{"publish", "fw.bin", "--expect=lamp", "--name=desk", "--id-file=desk.id", wait}
		device := m.join(a, receive...)
		m.write("fw.bin", []byte("version 1;"))
		m.write("locked", nil)

		failure := fields{"type": "FAILED", "device": "lamp", "file": "fw.bin", "exit": 3}
		if err := m.start(b, publish...).Wait(failure, fields{"type": "RESULTS", "ok": false}); err == nil {
			m.Error("a roll-out whose command failed has succeeded")
		}
		check.NoError(m.T, os.Remove(filepath.Join(m.dir, "locked")))
		m.start(b, publish...).Finish(fields{"type": "CONFIRMED", "peer": device.ID, "command": true})
		m.expectFile("installed", "version 1;")

		// The device switches to the other program, which must not install that version again.
		device.Signal(os.Interrupt)
		device.Finish()
		m.flags = nil
		m.join(b, receive...)
		m.start(a, publish...).Finish(fields{"type": "CONFIRMED", "device": "lamp", "earlier": 1})
		m.write("fw.bin", []byte("version 2;"))
		m.start(a, publish...).Finish(fields{"type": "RESULTS", "ok": true})
		m.expectFile("installed", "version 1;version 2;")

		// An explicit rollback works in both directions.
		m.write("fw.bin", []byte("version 1;"))
		m.start(a, publish...).Finish(fields{"type": "RESULTS", "ok": true})
		m.expectFile("installed", "version 1;version 2;version 1;")

		// So does a standing offer with changed content.
		m.write("fw.bin", []byte("version 3;"))
		m.start(a, append(publish, "--stay")...).Expect(fields{"type": "CONFIRMED", "device": "lamp", "command": true})
		m.expectFile("installed", "version 1;version 2;version 1;version 3;")
	})
}

// TestStoppedWorkersBetweenReleases has workers that run a, and a caller that runs b. The first attempt exits with 0
// when its worker stops it, which must not count as a result.
func TestStoppedWorkersBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		const job = `if mkdir taken; then trap 'exit 0' TERM; echo "$0 is busy" >first; sleep 60 & wait; fi; printf moved`
		workers := map[string]*hosttest.Process{}
		for _, name := range []string{"ann", "bob"} {
			workers[name] = m.join(a, "serve", "job", "--drain=200ms", "--", "sh", "-c", job, name)
		}
		caller := m.start(b, "call", "job", "--each", "--idempotent", wait)
		fmt.Fprintln(caller.In, "input")
		m.awaitText("first", "is busy")
		first := strings.Fields(string(check.Must(os.ReadFile(filepath.Join(m.dir, "first")))))[0]
		workers[first].Signal(os.Interrupt)
		m.endInput(caller, fields{"type": "ANSWER", "text": "moved"})
	})
}
