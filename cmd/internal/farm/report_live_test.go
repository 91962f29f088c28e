package farm

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func printLive(t *testing.T, to io.Writer, lines *Lines) {
	r, err := openReport(reportConfig{Live: true, Secrets: secrets.RedactEnv([]string{"TOKEN=hunter2"}), Stderr: io.Discard})
	check.NoError(t, err)
	check.NoError(t, r.Begin(console.NewPrinter(to, false), ""))
	check.NoError(t, r.Output(lines))
}

func TestTheLiveOutputOfAHookIsRedacted(t *testing.T) {
	var out bytes.Buffer
	printLive(t, &out, &Lines{Phase: Setup, Worker: zyre.Peer{Name: "w\x1b"}, Text: []byte("+ login hunter2\n")})
	wantPrintedAs(t, &out, "[setup on w\\x1b 000000] + login ***\n")
}

func TestManyShortLinesArePrintedInBatches(t *testing.T) {
	const count = 100_000
	var total, largest int
	measure := execute.WriterFunc(func(text []byte) error {
		total += len(text)
		largest = max(largest, len(text))
		return nil
	})
	printLive(t, measure, &Lines{Job: &Job{Number: 1, Input: "a"}, Text: []byte(strings.Repeat("\n", count))})
	if total != count*len("[1 a] \n") || largest > 2*maxLiveBatch {
		t.Errorf("%d bytes, up to %d at once", total, largest)
	}
}
