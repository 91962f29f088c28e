//go:build long && linux

package main

import (
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestStoredKeysOpen(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("ann*", "bob*", "keyring", "known")
		listen := func(name string, more ...string) []string {
			args := []string{"listen", "--name", name, "--id-file", s.path(name + ".id"), "--cert", s.path(name), "--allow", s.path("keyring")}
			return append(args, more...)
		}
		known := s.read("known")
		ann := s.start(nil, listen("ann", "--known", s.path("known"))...)
		s.start(nil, listen("bob")...)
		ann.Want(`"type":"ENTER"`)
		ann.Interrupt()
		s.wantSameNode(ann.Stdout.String(), "ann", "peer", "key", "member")
		s.wantSame(s.objects(ann.Stdout.String(), "ENTER")[:1], s.printed("ann", "ENTER")[:1], "endpoint", "headers")
		if got := s.read("known"); got != known {
			s.Errorf("bob was known already, but the file has changed to:\n%s", got)
		}
	})
}

func TestStoredRosterOpens(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("office", "gw")
		gateway := s.printed("gateway", "READY")[0]
		addresses, err := rosterfile.Dir(s.path("office")).Addresses()
		s.check(err)
		if len(addresses) != 1 {
			s.Fatalf("got the addresses %v, want one", addresses)
		}
		got := addresses[0]
		if got.Key.String() != gateway["key"] || got.Endpoint.String() != gateway["endpoint"] || got.BeaconPort != 5670 {
			s.Errorf("got the address %+v, want that of %v", got, gateway)
		}
		s.check(os.Remove(s.path("office/.addresses"))) // so that no node dials a port outside this test

		member := s.start(nil, "listen", "--roster", s.path("gw"))
		s.wantSameNode(member.Stdout.String(), "gateway", "key", "member", "roles")
		member.Interrupt()
		rules := s.run("", s.inMesh("roster", "rules", "--wait", "1ms", "--roster", s.path("office"))...)
		s.wantSame(s.objects(rules, "RULES"), s.printed("rules", "RULES"))
		s.run("", s.inMesh("roster", "roles", "gw", "relay", "--wait", "1ms", "--roster", s.path("office"))...) // needs the signing key
	})
}

func TestStoredLogOpens(t *testing.T) {
	t.Parallel()
	eachSample(t, func(s *sample) {
		s.unpack("mesh.db*")
		s.wantSame(s.objects(s.run("", "log", "query", "--db", s.path("mesh.db")), "LOG"), s.printed("log", "LOG"))
	})
}

// The collector was killed while its last lines were only in the spool.
func TestStoredSpoolIsReplayed(t *testing.T) {
	t.Parallel()
	const spool = "spool/mesh.db-spool"
	eachSampleWith(t, spool, func(s *sample) {
		s.unpack("spool")
		query := func() string { return s.run("", "log", "query", "--db", s.path("spool/mesh.db")) }
		s.check(os.Rename(s.path(spool), s.path("aside")))
		if committed := query(); !strings.Contains(committed, "pump started") || strings.Contains(committed, "valve") {
			s.Fatalf("without its spool, the log must have only the first line:\n%s", committed)
		}
		s.check(os.Rename(s.path("aside"), s.path(spool)))
		for range 2 { // The second query must not store the lines again.
			s.wantSame(s.objects(query(), "LOG"), s.printed("spool", "LOG"))
		}
	})
}

func TestStoredBlocksAndPageTokenOpen(t *testing.T) {
	t.Parallel()
	const tokenFile = "page/mesh.db-page.token"
	eachSampleWith(t, tokenFile, func(s *sample) {
		s.unpack("page")
		db := s.path("page/mesh.db")
		s.wantSame(s.objects(s.run("", "log", "query", "--db", db), "LOG"), s.printed("page", "LOG"))

		token := strings.TrimSpace(s.read(tokenFile))
		collector := s.start(nil, "log", "collect", "--db", db, "--http", "127.0.0.1:0")
		collector.Want(`"type":"PAGE"`)
		address := fmt.Sprint(s.objects(collector.Stdout.String(), "PAGE")[0]["url"])
		for token, want := range map[string]int{token: http.StatusOK, token + "x": http.StatusUnauthorized} {
			request, err := http.NewRequestWithContext(s.Context(), http.MethodGet, address, nil)
			s.check(err)
			request.Header.Set("Authorization", "Bearer "+token)
			request.Close = true
			response, err := http.DefaultClient.Do(request)
			s.check(err)
			s.check(response.Body.Close())
			if response.StatusCode != want {
				s.Errorf("with the token %q, the page answers %s, want %d", token, response.Status, want)
			}
		}
	})
}

func TestStoredMapOpens(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("lobby.map*")
		s.start(nil, "map", "keep", "lobby", "--file", s.path("lobby.map"))
		watcher := s.start(nil, "map", "watch", "lobby")
		watcher.Want(`"key":"color","value":"blue"`)
		watcher.Want(`"key":"größe","value":"42"`)
		if strings.Contains(watcher.Stdout.String(), "soon") {
			s.Errorf("a deleted entry is back:\n%s", watcher.Stdout)
		}
	})
}

func TestStoredLetterBoxesOpen(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("sender.db*", "printer.db*", "chat")
		for box, command := range map[string]string{"sender.db": "letters", "chat/open/letters.db": "whispers"} {
			released := s.printed(command, "LETTER")
			s.redateLetters(box, released)
			letters := s.run("", "letters", "ls", "--all", "--box", s.path(box))
			s.wantSame(s.objects(letters, "LETTER"), released, "reason") // which changes when a letter is overdue
		}
		printer := s.start(nil, "inbox", "--service", "print", "--box", s.path("printer.db"))
		s.wantSameNode(printer.Stdout.String(), "printer", "peer")
	})
}

// redateLetters moves the times in a box, and in the release's list of its letters, as if the first letter had been
// posted a day ago. Otherwise, the letters would expire 30 days after the release.
func (s *sample) redateLetters(box string, listed []object) {
	s.Helper()
	shift := (time.Since(s.timeOf(listed[0]["posted"])) - 24*time.Hour).Truncate(time.Millisecond)
	db, err := sql.Open("sqlite", s.path(box))
	s.check(err)
	_, err = db.ExecContext(s.Context(), "UPDATE letters SET posted = posted + ?1, expires = expires + ?1", shift.Milliseconds())
	s.check(errors.Join(err, db.Close()))
	for _, letter := range listed {
		for _, name := range []string{"posted", "expires"} {
			letter[name] = s.timeOf(letter[name]).Add(shift).UTC().Format(time.RFC3339Nano)
		}
	}
}

// The last holder got its promise from at least two of the three voters.
func TestStoredVotersOpen(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("?.lease*")
		epoch := s.printed("lease", "HOLD")[0]["epoch"]
		holder := s.printed("lease", "READY")[0]["peer"]
		promises := 0
		for _, name := range []string{"a", "b", "c"} {
			voter := s.start(nil, "lease", "vote", "backup", "--file", s.path(name+".lease"))
			s.wantSameNode(voter.Stdout.String(), "voter-"+name, "peer")
			answer := s.run("", s.inMesh("call", "lease/backup.show", "", "--wait", "1m")...)
			var highest, promised float64
			var promisedTo string
			_, err := fmt.Sscan(fmt.Sprint(s.objects(answer, "ANSWER")[0]["text"]), &highest, &promised, &promisedTo)
			s.check(err)
			if promised == epoch && promisedTo == holder {
				promises++
			}
			voter.Interrupt()
		}
		if promises < 2 {
			s.Errorf("%d voters remember epoch %v of %v", promises, epoch, holder)
		}
	})
}

func TestStoredPlanOpens(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"faults.plan", "version-2.plan", "version-3.plan"} {
		eachSampleWith(t, name, func(s *sample) {
			s.unpack(name)
			plan, err := apptest.ReadPlan(s.path(name), 0, 0)
			s.check(err)
			if want := s.read(name); plan.String() != want {
				s.Errorf("got\n%v\nwant\n%s", plan, want)
			}
		})
	}
}

// Only the write log tells a repeat which of the changed files the run has written, and which the user.
func TestStoredWriteLogSeparatesEditsFromResults(t *testing.T) {
	const snapshots = "repeat/.cache/zyre/snapshots"
	eachInOwnProcess(t, archivesWith(t, snapshots), func(s *sample) {
		s.unpack("repeat")
		// The log's name depends on the directory of the test, and its content on the path of the snapshot. That path
		// has a length prefix, so it is replaced with a relative one of the same length.
		logOf := func(home string) string {
			return fmt.Sprintf("%s/%.8x.writes-1", snapshots, sha256.Sum256([]byte(home+"/repeat/app")))
		}
		s.check(os.Rename(s.path(logOf(s.home())), s.path(logOf(s.dir))))
		here := "." + strings.Repeat("/", len(s.home())-1)
		s.replace(logOf(s.dir), s.home(), here)
		s.Chdir(s.dir)
		hosttest.SetHome(s, s.path("repeat"))
		found, err := filepath.Glob(snapshots + "/*/files")
		if len(found) != 1 {
			s.Fatalf("got the snapshots %q, want one: %v", found, err)
		}

		s.write("repeat/app/host-1/app.conf", "edited")
		repeat := apptest.Config{Dir: s.path("repeat/app"), From: here + "/" + found[0]}
		s.check(repeat.PrepareDir(s.Context()))
		host := filepath.Join(repeat.FilesDir(), "host-1")
		clitest.WantFile(s.T, filepath.Join(host, "app.conf"), "edited")
		clitest.WantFile(s.T, filepath.Join(host, "data"), "old\n")
		if _, err := os.Stat(filepath.Join(host, "result")); !errors.Is(err, fs.ErrNotExist) {
			s.Errorf("the repeat starts with a result of the first run: %v", err)
		}
	})
}

func TestStoredTraceOpens(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("sim.trace")
		lines := strings.Count(s.run("", "tester", "show", s.path("sim.trace")), "\n")
		if want := strings.TrimSpace(s.output("trace-lines")); strconv.Itoa(lines) != want {
			s.Errorf("got %d records, want %s", lines, want)
		}
	})
}
