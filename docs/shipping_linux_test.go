//go:build long

package docs

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// victoriaLogs imitates that server. It answers "200 OK" whichever lines it discards, and its retention is a week.
type victoriaLogs struct {
	mu      sync.Mutex
	room    int           // number of further lines that it stores
	lag     int           // number of further queries that find nothing
	stall   chan struct{} // if set, it is closed after the next upload, which gets no answer
	refuses string        // text of a line that it discards, with the rest of the upload
	rows    []victoriaRow
}

type victoriaRow struct {
	Time     time.Time `json:"_time"`
	Received time.Time `json:"received"`
	Text     string    `json:"text"`
	Shipment string    `json:"shipment"`
	Line     int       `json:"shipment_line"`
}

var shipmentQuery = regexp.MustCompile(`^_time:>=(\S+) shipment:="(\w+)" \| fields shipment_line$`)

func (v *victoriaLogs) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/insert/jsonline" {
		if stall := v.insert(r); stall != nil {
			close(stall)
			<-r.Context().Done()
		}
		return
	}
	m := shipmentQuery.FindStringSubmatch(r.FormValue("query"))
	if r.URL.Path != "/select/logsql/query" || m == nil {
		http.Error(w, "unsupported request", http.StatusBadRequest)
		return
	}
	since, err := time.Parse(time.RFC3339, m[1])
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.lag > 0 {
		v.lag--
		return
	}
	for _, row := range slices.Backward(v.rows) {
		if row.Shipment == m[2] && !row.Time.Before(since) {
			fmt.Fprintf(w, "{\"shipment_line\":\"%d\"}\n", row.Line)
		}
	}
}

func (v *victoriaLogs) insert(r *http.Request) (stall chan struct{}) {
	v.mu.Lock()
	defer v.mu.Unlock()
	isRefused := false
	for lines := bufio.NewScanner(r.Body); lines.Scan(); {
		row := victoriaRow{Time: time.Now()}
		err := json.Unmarshal(lines.Bytes(), &row)
		inRange := time.Since(row.Time) < 7*24*time.Hour && time.Until(row.Time) < 48*time.Hour
		isRefused = isRefused || row.Text == v.refuses
		if err == nil && inRange && v.room > 0 && !isRefused {
			v.room--
			v.rows = append(v.rows, row)
		}
	}
	stall = v.stall
	v.stall = nil
	return stall
}

// shipping is the directory of a collector. Its databases are plain exports, which a stand-in for zyre handles.
type shipping struct {
	t           *testing.T
	server      *victoriaLogs
	url, script string
	bin, dir    string
}

func newShipping(t *testing.T) *shipping {
	t.Helper()
	t.Parallel()
	needPrograms(t, "curl", "flock", "tac")
	s := &shipping{t: t, server: &victoriaLogs{room: 1 << 30}, bin: t.TempDir(), dir: t.TempDir()}
	server := httptest.NewServer(s.server)
	t.Cleanup(server.Close)
	s.url = server.URL
	s.script = absolute(t, "packaging/scripts/ship-log")
	s.stub("zyre", `case $2 in rotate) mv "$4" "$5" && : >"$4" ;; export) cat "$4" && [ ! -e ../damaged ] ;; esac`)
	s.stub("sleep", "")
	s.stub("sync", "")
	return s
}

func (s *shipping) stub(name, commands string) {
	writeFile(s.t, filepath.Join(s.bin, name), "#!/bin/sh\n"+commands+"\n")
}

// set changes the server.
func (s *shipping) set(change func(*victoriaLogs)) {
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	change(s.server)
}

func record(text string, received time.Time) string {
	return fmt.Sprintf(`{"type":"LOG","received":%q,"text":%q,"attrs":{"received":"1999"}}`+"\n", received.UTC().Format(time.RFC3339Nano), text)
}

// collect replaces the collector's log with one that has a record for each word.
func (s *shipping) collect(words string) {
	var records []string
	for word := range strings.FieldsSeq(words) {
		records = append(records, record(word, time.Now()))
	}
	writeFile(s.t, filepath.Join(s.dir, "mesh.db"), strings.Join(records, ""))
}

func (s *shipping) run() (out string, ok bool) {
	return runScript(s.t, s.bin, s.dir, []string{"VICTORIALOGS=" + s.url, "no_proxy=*"}, s.script)
}

// ship runs the script. It must leave the file kept and fail, or succeed if that is empty, with these texts on the server.
func (s *shipping) ship(kept, texts string) {
	s.t.Helper()
	out, ok := s.run()
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		s.t.Fatal(err)
	}
	var files, stored []string
	for _, entry := range entries {
		files = append(files, entry.Name())
	}
	s.set(func(v *victoriaLogs) {
		for _, row := range v.rows {
			stored = append(stored, row.Text)
		}
	})
	if ok != (kept == "") || !slices.Equal(files, strings.Fields("mesh.db ship-log.lock "+kept)) || strings.Join(stored, " ") != texts {
		s.t.Fatalf("succeeded: %t, left %v, and the server has %.200q; want %q left, and %.200q\n%s", ok, files, strings.Join(stored, " "), kept, texts, out)
	}
}

func TestShipLogKeepsWhatABusyServerDiscards(t *testing.T) {
	s := newShipping(t)
	s.collect("a b c")
	s.set(func(v *victoriaLogs) { v.room = 0 })
	s.ship("shipping.db", "")
	s.collect("d")
	s.set(func(v *victoriaLogs) { v.room = 2 })
	s.ship("unconfirmed.jsonl", "a b")
	s.set(func(v *victoriaLogs) { v.room = 9 })
	s.ship("", "a b d c")
	s.ship("", "a b d c")
}

func TestShipLogContinuesPastARefusedRecord(t *testing.T) {
	s := newShipping(t)
	s.set(func(v *victoriaLogs) { v.refuses = "b" })
	s.collect("a b c")
	s.ship("unconfirmed.jsonl", "a")
	s.collect("d")
	s.ship("unconfirmed.jsonl", "a d c")
	s.set(func(v *victoriaLogs) { v.refuses = "" })
	s.ship("", "a d c b")
}

func TestShipLogWaitsUntilRecordsCanBeFound(t *testing.T) {
	s := newShipping(t)
	s.collect("a b")
	s.set(func(v *victoriaLogs) { v.lag = 4 })
	s.ship("", "a b")
}

// TestShipLogTimesOut also shows that the next run uploads only what the server lacks.
func TestShipLogTimesOut(t *testing.T) {
	s := newShipping(t)
	curl, err := exec.LookPath("curl")
	if err != nil {
		t.Fatal(err)
	}
	// The later option wins, so this shortens the timeout of an upload that has one.
	s.stub("curl", `case $* in *"--speed-limit 1 --speed-time 60 "*--upload-file*) set -- "$@" --speed-time 1 --header Expect: ;; esac; exec '`+curl+`' "$@"`)
	s.collect("a b c")
	stall := make(chan struct{})
	s.set(func(v *victoriaLogs) {
		v.stall = stall
		v.refuses = "b"
	})
	if out, ok := s.run(); ok || !strings.Contains(out, "curl: (28)") {
		t.Fatalf("want a timeout, got: %s", out)
	}
	<-stall
	s.stub("curl", `exec '`+curl+`' "$@"`)
	s.set(func(v *victoriaLogs) { v.refuses = "" })
	s.ship("", "a b c")
}

func TestShipLogKeepsALogThatItCannotExport(t *testing.T) {
	s := newShipping(t)
	s.collect("a")
	writeFile(t, filepath.Join(s.dir, "../damaged"), "")
	s.ship("shipping.db", "")
}

func TestShipLogKeepsALogThatItCannotSplit(t *testing.T) {
	s := newShipping(t)
	s.collect("a")
	s.stub("mkdir", `command -p mkdir "$1" && ln -s /dev/full "$1/part-0000000001"`)
	s.ship("shipping.db", "")
}

// TestShipLogKeepsTimes starts from the files that a failed run of the script of 0.9.0 leaves.
func TestShipLogKeepsTimes(t *testing.T) {
	s := newShipping(t)
	s.collect("later")
	now := time.Now()
	times := []time.Time{time.Unix(5, 0), now.AddDate(0, 0, -8), now.AddDate(0, 0, -4), now.AddDate(1, 0, 0)}
	records := record("boot", times[0]) + record("old", times[1]) + record("recent", times[2]) + record("future", times[3])
	writeFile(t, filepath.Join(s.dir, "shipping.db"), records)
	writeFile(t, filepath.Join(s.dir, "shipping.jsonl"), records)
	s.ship("", "boot old recent future")
	s.set(func(v *victoriaLogs) {
		for i, row := range v.rows {
			kept := row.Received
			if row.Text == "recent" {
				kept = row.Time
			}
			if !kept.Equal(times[i]) {
				t.Errorf("%+v has lost its time, %v", row, times[i])
			}
		}
	})
	writeFile(t, filepath.Join(s.dir, "shipping.db"), record("again", times[2]))
	s.ship("", "boot old recent future again")
}

// TestShipLogLimitsWhatItSetsAside runs a copy of the script with smaller limits, so that a part has two records.
func TestShipLogLimitsWhatItSetsAside(t *testing.T) {
	s := newShipping(t)
	s.script = filepath.Join(s.bin, "ship-log")
	limits := strings.NewReplacer("part_bytes=8000000", "part_bytes=250", "unconfirmed_bytes=64000000", "unconfirmed_bytes=350")
	writeFile(t, s.script, limits.Replace(readPage(t, "packaging/scripts/ship-log")))
	s.collect("a b c d e f")
	s.set(func(v *victoriaLogs) { v.room = 1 })
	s.ship("shipping.db", "a")
	s.set(func(v *victoriaLogs) { v.room = 2 })
	s.ship("unconfirmed.jsonl", "a b c")
	s.set(func(v *victoriaLogs) { v.room = 3 })
	s.ship("", "a b c f e d")
}
