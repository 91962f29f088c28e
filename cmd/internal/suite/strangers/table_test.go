//go:build long && linux

package strangers

import (
	"cmp"
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/suite/program"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var concurrentRows = flag.Int("rows", 32, "run this many rows of the table concurrently")

func TestMain(m *testing.M) { clitest.Main(m, program.Tree) }

// sample matches the names of the rows of a quick run.
var sample = regexp.MustCompile(`^(listen|publish_src|serve_job|version)`)

func allRows() []row {
	rows := slices.Concat(tasks, secured, offlineRows())
	for _, r := range slices.Concat(daemons, pipeMethods) {
		r.daemon = true
		rows = append(rows, r)
	}
	for _, r := range refusals {
		rows = append(rows, r.variants()...)
	}
	return rows
}

// variants returns a row for the refusal, and one for each way to override it.
func (r refusal) variants() []row {
	message := "(?s)a stranger could.*" + r.because + ".*zyre roster.*--insecure"
	refused := row{run: r.run, env: r.env, prepare: r.prepare, prints: message, code: 2, offline: true}
	if r.input != "" { // pipe fails only the request
		refused = row{run: r.run, input: r.input, prints: `"error".*` + message, daemon: true, may: "join whisper"}
	}
	byFlag, byVariable := r.row, r.row
	command, args, _ := strings.Cut(r.run, " ")
	byFlag.run = command + " --insecure " + args
	byVariable.env += " ZYRE_INSECURE=true"
	return []row{refused, byFlag, byVariable}
}

var notInName = regexp.MustCompile(`\{"jsonrpc".*?"method"|"params"|[^\w.=-]+`)

func (r *row) name() string {
	name := notInName.ReplaceAllString(r.run+" "+r.input+" "+r.env, " ")
	return cmp.Or(strings.Join(strings.Fields(name), "_"), "no_command")
}

func TestWhatAStrangerAchieves(t *testing.T) {
	if os.Getenv(programVariable) != "" {
		for _, r := range allRows() {
			t.Run(r.name(), r.play) // -test.run selects one
		}
		return
	}
	if out, err := inNamespace("sh", "-ec", "nsenter --version; ip link add type veth").CombinedOutput(); err != nil {
		t.Skipf("needs user namespaces, veth, ip and nsenter: %v\n%s", err, out)
	}
	bin := program.Dir(t)
	// Rows mostly wait, so their number does not depend on the CPUs, as it would with t.Parallel.
	slots := make(chan struct{}, *concurrentRows)
	var rows sync.WaitGroup
	for _, r := range allRows() {
		if !long.Wanted() && !sample.MatchString(r.name()) {
			continue
		}
		slots <- struct{}{}
		rows.Go(func() {
			defer func() { <-slots }()
			t.Run(r.name(), func(t *testing.T) { runInNamespace(t, bin) })
		})
	}
	rows.Wait()
}

func TestEveryCommandHasARow(t *testing.T) {
	root := program.Tree()
	hasRow := map[*cobra.Command]bool{}
	isNamed := map[string]bool{}
	for _, r := range allRows() {
		cmd, _, _ := root.Find(strings.Fields(r.run)) // a row without a command fails when it runs
		hasRow[cmd] = true
		if isNamed[r.name()] {
			t.Errorf("two rows are named %q", r.name())
		}
		isNamed[r.name()] = true
	}
	for _, path := range program.Missing(root, hasRow) {
		t.Errorf("%q has no row: add one to rows_test.go", path)
	}
}

func TestEveryMethodHasARow(t *testing.T) {
	// The response to an unknown method lists all others.
	_, response, _ := clitest.Execute(t, request("?", ""), clitest.OnLoopback(clitest.Port(t), "pipe")...)
	list := regexp.MustCompile(`unknown method.*expected ([^"]+)`).FindStringSubmatch(response)
	if list == nil {
		t.Fatalf("no list of methods in %s", response)
	}
	for method := range strings.SplitSeq(list[1], ", ") {
		if !slices.ContainsFunc(pipeMethods, func(r row) bool { return lastMethod(r.input) == method }) {
			t.Errorf("method %q of pipe has no row: add one to rows_test.go", method)
		}
	}
}

// request returns a line of input for pipe. Its ID is the method.
func request(method, params string) string {
	return `{"jsonrpc":"2.0","id":"` + method + `","method":"` + method + `","params":{` + params + "}}\n"
}

func lastMethod(input string) string {
	all := regexp.MustCompile(`"method":"(.*?)"`).FindAllStringSubmatch(input, -1)
	return all[len(all)-1][1]
}

// pipe returns a row that sends requests to zyre pipe, the last of which must succeed.
func pipe(input, may, sees string) row {
	return row{run: "pipe", input: input, prints: `"id":"` + lastMethod(input) + `","result"`, daemon: true, may: may, sees: sees}
}

// offlineRows returns the rows of the commands that send no packet to the LAN.
func offlineRows() []row {
	rows := slices.Clone(offline)
	for run := range strings.SplitSeq(printers, ", ") {
		rows = append(rows, row{run: run})
	}
	for run := range strings.SplitSeq(incomplete, ", ") {
		rows = append(rows, row{run: run, code: 2, prints: "requires a subcommand|help"})
	}
	for i := range rows {
		rows[i].offline = true
	}
	return rows
}
