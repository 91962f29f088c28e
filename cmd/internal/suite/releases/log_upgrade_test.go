//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestALogWithASpoolKeepsItsRecordsInAnUpgrade(t *testing.T) {
	old := released(t)
	t.Parallel()
	m := &mesh{T: t, dir: t.TempDir()}
	lastLine := m.killCollectorWithSpool(old)
	export := func(program, db string, flags ...string) string {
		return string(check.Must(m.command(program, append([]string{"log", "export", "--event=text", "--db=" + db}, flags...)...).Output()))
	}
	for _, suffix := range []string{"", "-wal", "-spool"} {
		hosttest.WriteFile(t, filepath.Join(m.dir, "copy.db"+suffix), string(check.Must(os.ReadFile(filepath.Join(m.dir, "log.db"+suffix)))))
	}
	want := export(old, "copy.db")
	check.Equal(t, "whether the release finds the spooled line", strings.Contains(want, lastLine), true)
	check.Equal(t, "the export before the upgrade", export(current, "log.db"), want)
	check.Equal(t, "the release's matches afterwards", strings.Count(export(old, "log.db", "--text="+lastLine), "\n"), 1)

	m.flags = nil
	collector := m.join(current, "log", "collect", "--db=log.db")
	check.Equal(t, "the export during the upgrade", export(current, "log.db"), want)
	collector.Signal(os.Interrupt)
	collector.Finish()
	check.Equal(t, "the export after it", export(current, "log.db"), want)
	check.Equal(t, "the export after a fallback", export(old, "log.db"), want)
}

// killCollectorWithSpool leaves a log whose last line is only in its spool, and returns that line.
func (m *mesh) killCollectorWithSpool(program string) (line string) {
	collector := m.join(program, "log", "collect", "--db=log.db")
	writer := hosttest.StartWithInput(m.T, m.command(program, append([]string{"log", "write", "--port=-1", "-"}, m.flags...)...))
	line = "none"
	n := 0
	check.Eventually(m.T, "a line is in the spool", func() bool {
		collector.Signal(syscall.SIGSTOP)
		if spooled, _ := os.ReadFile(filepath.Join(m.dir, "log.db-spool")); strings.Contains(string(spooled), line) {
			return true
		}
		collector.Signal(syscall.SIGCONT)
		n++
		line = fmt.Sprintf("reading%dx", n)
		fmt.Fprintln(writer.In, line)
		return false
	})
	writer.Kill()
	collector.Kill()
	return line
}
