//go:build long && linux

package stored

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

const pagePath = "../../../../docs/reference/stored-data.md"

// pageRows maps the start of each row of the page's tables to the rows that test it.
var pageRows = map[string]string{
	"mount points":                    "mount points",
	"log in SQLite":                   "SQLite log",
	"spool":                           "spool",
	"token of the log's page":         "page token",
	"log in PostgreSQL":               "PostgreSQL log",
	"letter box":                      "box, default box, chat box",
	"shared map":                      "map",
	"voter state":                     "voter, voter ID",
	"lease record":                    "lease record",
	"roster directory":                "roster, roster owner, roster signing key, roster secret key, roster public key, unconfirmed members, invitations, member addresses",
	"node ID, keys":                   "node ID, secret key, public key, publisher key, publisher ID, passphrase, keyring, known peers",
	"the variables that have secured": "security mark",
	"file journal and partial files":  "file journal, source journal, partial file, ranges of a partial file",
	"receipts":                        "senders, mirror receipts, mirror directories, chat receipts",
	"the mirror of each":              "feeders",
	"ID of a source":                  "source ID",
	"cached digests":                  "digests in a source, digests in a mirror",
	"cached listings":                 "listings",
	"adoptions":                       "adoptions",
	"roll-out state":                  "accepted publications, results, ledger, roll-out progress, unfinished turns",
	"fleet record":                    "fleet record",
	"chat state":                      "chat identity, chat profile, chat mesh, chat history, chat archive, chat retention, chat attachment, chat window, guest token",
	"chat settings":                   "notification levels, last chat, login profile, login item",
	"chat passphrases":                "chat passphrase, chat passphrases",
	"job log":                         "job log",
	"index of returned files":         "result index",
	"fault plan":                      "fault plan",
	"tester write log":                "write log",
	"tester trace":                    "trace",
	"lock files":                      "lock, roster lock",

	"roster, keys":                "roster, secret key, keyring, passphrase, voter, node ID, invitations, unconfirmed members, last chat, chat passphrase",
	"known peers":                 "known peers",
	"`publish-N.id`":              "publisher ID",
	"`publish.key`":               "publisher key",
	"received files and their":    "senders, mirror receipts, chat receipts",
	"chat history":                "chat history, chat archive, chat profile, chat identity",
	"file journal, partial files": "file journal, partial file, member addresses, page token",
}

// otherNames maps the names on the page that are not part of a row's path to that row.
var otherNames = map[string]string{
	"publish-N.id": "publisher ID", "NAME.lease": "voter", "NAME.lease.id": "voter ID", "FILE.lock": "lock", "plans": "fault plan",
	"NAME-page.token": "page token", "log-page.token": "page token", "digests-TAG": "digests in a source", "NAME.lease.record": "lease record",
	"secured-HASH": "security mark",
}

// notStored lists the names on the page that need no row.
var notStored = map[string]string{
	"~/.config/zyre":          "it is a directory",
	"NAME.recovering":         "it exists only during a box's recovery, whose own tests interrupt it",
	".filemq/flushed":         "it is only compared with a digest, and any other content causes a flush",
	"~/.cache/zyre/digests-1": "it is a cache, which the tests of package mirror damage and the mirror model removes",
	".filemq/aside":           "nothing reads it",
	"NAME.error":              "only a message reads it",
	"NAME.new":                "nothing reads it, and the next replacement removes it",
	".zyre-incomplete/":       "a run never reads what an earlier one has left there",
	".part":                   "it is temporary", ".upload": "it is temporary", ".preview": "it is made again when needed",
	".damaged": "nothing reads it", "NAME.damaged": "nothing reads it", "NAME.damaged-latest": "nothing reads it",
	"internal/chat/talk/testdata/v1": "it is a sample in the repository",
	"@GROUP/NAME":                    "it is a received directory, named by the user",
	"KEY/files":                      "it is a key in the fleet record",
}

var (
	codeSpan = regexp.MustCompile("`([^` ]+)`")
	// fileName matches code spans with a dot or a slash, and leaves out flags and fields.
	fileName    = regexp.MustCompile(`^[^-].*[./]|^\.\w`)
	link        = regexp.MustCompile(`\[([^]]+)\]\(([^)#]+)#([^)]+)\)`)
	nextHeading = regexp.MustCompile(`(?m)^#`)
)

// rowNames returns the names of all rows of the table.
func rowNames() []string {
	names := []string{postgresRow}
	for _, r := range allRows() {
		names = append(names, r.name)
	}
	return names
}

func TestThePageIsCovered(t *testing.T) {
	page := string(check.Must(os.ReadFile(pagePath)))
	wantRowsForFiles(t, page)
	var covered []string
	for _, title := range firstCells(page, "Data") {
		if match := link.FindStringSubmatch(title); match != nil {
			wantRowsForFiles(t, section(t, filepath.Join(filepath.Dir(pagePath), match[2]), match[3]))
			title = match[1]
		}
		before := len(covered)
		for start, names := range pageRows {
			if strings.HasPrefix(title, start) {
				covered = append(covered, strings.Split(names, ", ")...)
			}
		}
		if len(covered) == before {
			t.Errorf("the page has the row %q: add its files to rows_test.go, and their rows to pageRows", title)
		}
	}
	slices.Sort(covered)
	check.Equal(t, "the rows that the page lists", slices.Compact(covered), slices.Sorted(slices.Values(rowNames())))
}

// wantRowsForFiles checks that each file that a text names is in the path of a row.
func wantRowsForFiles(t *testing.T, text string) {
	t.Helper()
	inFileColumn := strings.Join(firstCells(text, "file"), " ")
	for _, match := range codeSpan.FindAllStringSubmatch(text, -1) {
		name := match[1]
		isFile := fileName.MatchString(name) || strings.Contains(inFileColumn, match[0]) && !strings.Contains(text, "| field |")
		if isFile && notStored[name] == "" && !hasRow(path.Base(name)) {
			t.Errorf("the manual names the stored file %s: add a row to rows_test.go", name)
		}
	}
}

func hasRow(name string) bool {
	return slices.ContainsFunc(allRows(), func(r *row) bool {
		return otherNames[name] == r.name || slices.Contains(strings.Split(r.file, "/"), name)
	})
}

// firstCells returns the first cell of each row of the tables that begin with a header.
func firstCells(text, header string) (cells []string) {
	isInTable := false
	for line := range strings.Lines(text) {
		switch {
		case !strings.HasPrefix(line, "|"):
			isInTable = false
		case strings.HasPrefix(line, "| "+header+" |"):
			isInTable = true
		case isInTable && !strings.HasPrefix(line, "|-"):
			cells = append(cells, strings.TrimSpace(strings.Split(line, "|")[1]))
		}
	}
	return cells
}

// section returns the text from a heading to the next.
func section(t *testing.T, file, anchor string) string {
	t.Helper()
	heading := regexp.MustCompile(`(?im)^#+ ` + strings.ReplaceAll(anchor, "-", ".") + `$`)
	parts := heading.Split(string(check.Must(os.ReadFile(file))), 2)
	if len(parts) < 2 {
		t.Fatalf("%s has no section %s", file, anchor)
	}
	return nextHeading.Split(parts[1], 2)[0]
}
