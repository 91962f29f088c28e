//go:build long

package logcmd

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

var monthPrograms = flag.String("zyre", "", "the programs that BenchmarkMonth measures, separated by commas")

// BenchmarkMonth reads the log of ten nodes beside which a script runs one command a minute.
func BenchmarkMonth(b *testing.B) {
	if *monthPrograms == "" {
		b.Skip("needs -zyre: run make bench-log-month")
	}
	for _, kind := range storeKinds {
		for _, days := range []int{3, 30} {
			b.Run(fmt.Sprintf("%s/%ddays", kind, days), func(b *testing.B) {
				log := newTestLog(b, kind)
				log.with(b, true, func(s store.Store) { writeDays(b, s, days) })
				for program := range strings.SplitSeq(*monthPrograms, ",") {
					b.Run(filepath.Base(program), func(b *testing.B) { measureReaders(b, program, log) })
				}
			})
		}
	}
}

func writeDays(b *testing.B, s store.Store, days int) {
	p := newPlant(1, time.Now().AddDate(0, 0, -days))
	for i := range 10 {
		p.start(plantNode{name: fmt.Sprint("node", i)})
	}
	for minute := p.now; minute.Before(time.Now().Add(-time.Minute)); minute = minute.Add(time.Minute) {
		job := p.start(plantNode{name: "backup"})
		p.report(job, zrelog.Record{Text: "backup finished"})
		p.stop(job, "goodbye")
		for after := zrelog.DefaultStatus; after <= time.Minute; after += zrelog.DefaultStatus {
			p.now = minute.Add(after)
			p.reportStatus()
		}
		if len(p.records) > 5000 {
			p.deliver(b, s, 10_000)
		}
	}
	p.deliver(b, s, 10_000)
}

// measureReaders reports medians. Each first request goes to a new collector.
func measureReaders(b *testing.B, program string, log *testLog) {
	samples := map[string][]float64{}
	measure := func(unit string, work func()) {
		start := time.Now()
		work()
		samples[unit] = append(samples[unit], time.Since(start).Seconds()*1e3)
	}
	for b.Loop() {
		peak := withCollector(b, program, log, func(get func(path string)) {
			measure("page-ms", func() {
				now := time.Now().UnixMilli()
				get("api/v1/mesh")
				get("api/v1/about")
				get(fmt.Sprintf("api/v1/health?from=%d&to=%d", now-time.Hour.Milliseconds(), now))
				get(fmt.Sprintf("api/v1/happenings?from=%d&to=%d", now-24*time.Hour.Milliseconds(), now))
			})
		})
		samples["peak-MiB"] = append(samples["peak-MiB"], peak)
		withCollector(b, program, log, func(get func(path string)) {
			measure("first-metrics-ms", func() { get("metrics") })
			measure("next-metrics-ms", func() { get("metrics") })
		})
		measure("query-ms", func() {
			check.NoError(b, exec.Command(program, log.command("query", "--node=backup", "--since=1h")...).Run())
		})
	}
	for unit, values := range samples {
		slices.Sort(values)
		b.ReportMetric(values[len(values)/2], unit)
	}
	b.ReportMetric(0, "ns/op")
}

// withCollector runs a collector for the duration of work, and returns its peak memory in MiB.
func withCollector(b *testing.B, program string, log *testLog, work func(get func(path string))) float64 {
	collector := exec.Command(program, clitest.OnLoopback(clitest.Port(b), log.command("collect", "--http=:0", "--json")...)...)
	lines := bufio.NewScanner(check.Must(collector.StdoutPipe()))
	check.NoError(b, collector.Start())
	defer collector.Wait()
	defer collector.Process.Signal(os.Interrupt)
	var served jsonPage
	for served.URL == "" && lines.Scan() {
		check.NoError(b, json.Unmarshal(lines.Bytes(), &served))
	}
	work(func(path string) {
		response, err := http.Get(served.URL + path)
		check.NoError(b, err)
		defer response.Body.Close()
		body := string(check.Must(io.ReadAll(response.Body)))
		if response.StatusCode != http.StatusOK || strings.Contains(body, "\nzyre_mesh_store_up 0") {
			b.Fatalf("%s: %s: %.200s", path, response.Status, body)
		}
	})
	status := string(check.Must(os.ReadFile(fmt.Sprintf("/proc/%d/status", collector.Process.Pid))))
	return check.Must(strconv.ParseFloat(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindStringSubmatch(status)[1], 64)) / 1024
}
