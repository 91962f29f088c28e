//go:build long

package docs

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

const cPage = "docs/guide/migrating.md"

// cFunctions lists the functions of zyre.h and zyre_event.h, including drafts.
var cFunctions = map[string]string{
	"zyre_": `new destroy uuid name set_name set_header set_verbose set_port set_evasive_timeout set_silent_timeout
		set_expired_timeout set_interval set_interface set_endpoint set_contest_in_group set_advertised_endpoint
		set_zcert set_zap_domain gossip_bind gossip_connect gossip_connect_curve start stop join leave recv whisper
		shout whispers shouts peers peers_by_group own_groups peer_groups peer_address peer_header_value socket print
		version test set_beacon_peer_port gossip_unpublish require_peer socket_zmq`,
	"zyre_event_": "new destroy type peer_uuid peer_name peer_addr headers header group msg get_msg print",
}

// rows returns the cells of a page's tables.
func rows(page string) (all [][]string) {
	for line := range strings.Lines(page) {
		if cells := strings.Split(strings.TrimSpace(line), "|"); len(cells) == 5 && !strings.HasPrefix(cells[1], "---") {
			all = append(all, cells[1:4])
		}
	}
	return all
}

func TestEveryCFunctionHasARow(t *testing.T) {
	var got, want []string
	for _, cells := range rows(readPage(t, cPage)) {
		if name := strings.Trim(cells[0], " `"); strings.HasPrefix(name, "zyre_") {
			got = append(got, name)
		}
	}
	for prefix, names := range cFunctions {
		for name := range strings.FieldsSeq(names) {
			want = append(want, prefix+name)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("%s has rows for\n%v, want\n%v", cPage, got, want)
	}
}

// TestExamplesOfTheCTableCompile compiles each example as a function.
func TestExamplesOfTheCTableCompile(t *testing.T) {
	long.Only(t)
	t.Parallel()
	var program strings.Builder
	program.WriteString("package main\n\nimport (\n\t\"context\"\n\t\"fmt\"\n\t\"log/slog\"\n\t\"time\"\n\n" +
		"\t\"github.com/zyremesh/go-zyre/zyre\"\n)\n\nvar _, _, _ = fmt.Println, slog.Default, time.Second\n\nfunc main() {}\n")
	examples := 0
	for _, cells := range rows(readPage(t, cPage)) {
		code := strings.Trim(cells[2], " ")
		if code == "" || code == "example" {
			continue
		}
		code = strings.Trim(code, "`")
		examples++
		program.WriteString("\nfunc _(ctx context.Context, cfg zyre.Config, node *zyre.Node, ev zyre.Event, peer zyre.ID, frame []byte) {\n\t{ // " +
			strings.TrimSpace(cells[0]) + "\n\t\t" + strings.ReplaceAll(code, "; ", "\n\t\t") + "\n" + useAll(t, code) + "\t}\n}\n")
	}
	if examples < 60 {
		t.Fatalf("%s has only %d examples", cPage, examples)
	}
	vet(t, filepath.Join(t.TempDir(), "main.go"), program.String())
}

// TestNamesInTheCTableExist checks that package zyre has every name in the table.
func TestNamesInTheCTableExist(t *testing.T) {
	t.Parallel()
	doc, err := exec.Command("go", "doc", "-all", "github.com/zyremesh/go-zyre/zyre").CombinedOutput()
	if err != nil {
		t.Skipf("needs the go tool: %v", err)
	}
	events, err := exec.Command("go", "doc", "-all", "github.com/zyremesh/go-zyre/node.Event").CombinedOutput()
	if err != nil {
		t.Fatal(err)
	}
	known := string(doc) + string(events)
	for _, cells := range rows(readPage(t, cPage)) {
		for _, quoted := range regexp.MustCompile("`[A-Za-z.]+`").FindAllString(cells[1], -1) {
			name := strings.Trim(quoted, "`")
			short := name[strings.LastIndex(name, ".")+1:]
			if !regexp.MustCompile(`(?m)(^\s+|\) |func |type )` + short + `\b`).MatchString(known) {
				t.Errorf("%s: there is no %s", cells[0], name)
			}
		}
	}
}
