package logwrite

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestParsedLinesReachTheCollector(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail", "--level", "warning")...)
	tail.Want("collects at")
	write := func(stdin string, args ...string) {
		t.Helper()
		args = clitest.OnLoopback(port, append([]string{"log", "write", "--require-store=false", "--parse", "--wait", "1m"}, args...)...)
		if code, _, stderr := clitest.Execute(t, stdin, args...); code != cli.ExitOK {
			t.Fatalf("exit code %d: %s", code, stderr)
		}
	}
	write("", "level=error", "msg=high", "bar=7")
	tail.Want("high bar=7")
	write("\ufeffmsg=low site=b\r\nINFO hidden\r\nlast", "--level", "error", "--attr", "site=a", "-")
	tail.Want("low site=a site_2=b")
	tail.Want("last site=a")
	if strings.Contains(tail.Stdout.String(), "hidden") {
		t.Error("--level has replaced a line's own level")
	}
}

func TestParsingReportsAFailedRead(t *testing.T) {
	t.Parallel()
	w := newParsingWriter(writerWithoutCollector(t))
	if err := w.copy(t.Context(), iotest.ErrReader(io.ErrNoProgress)); !errors.Is(err, io.ErrNoProgress) {
		t.Errorf("got %v", err)
	}
}

func TestParsedAttributesCountTowardsBackpressure(t *testing.T) {
	long.Only(t)
	t.Parallel()
	w := newParsingWriter(writerWithoutCollector(t))
	err := w.send(t.Context(), `{"msg":"a","list":["`+strings.Repeat("x", 1000)+`"]}`)
	if !errors.Is(err, ErrNoCollector) || w.out.buffer.end < 1000 {
		t.Errorf("counted %d bytes: %v", w.out.buffer.end, err)
	}
}

func TestOriginalTimesReachATail(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail", "--json", "--event", "text")...)
	tail.Want("READY")
	write := func(age time.Duration) (stderr string) {
		t.Helper()
		stamp := time.Now().Add(-age).UTC().Format("2006-01-02T15:04:05")
		lines := strings.Repeat("time="+stamp+"Z msg=late\n", 2)
		code, _, stderr := clitest.Execute(t, lines, clitest.OnLoopback(port, "log", "write", "--require-store=false", "--parse", "--original-time", "--wait", "1m", "-")...)
		check.Equal(t, "exit code", code, cli.ExitOK)
		tail.Want(`"type":"LOG","time":"` + stamp)
		return stderr
	}
	const month = 30 * 24 * time.Hour
	check.Equal(t, "warnings within 30 days", strings.Count(write(month-time.Hour), "days old"), 0)
	check.Equal(t, "warnings after 30 days", strings.Count(write(month+time.Minute), "30 days old"), 1)
}
