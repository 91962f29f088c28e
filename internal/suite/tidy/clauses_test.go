package tidy

import "testing"

func TestClausesFindsBrokenReferences(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"node/node.go": "package node\n" +
			"type Engine struct { seq int }\n" +
			"type Ring[T any] struct{}\n" +
			"func (e *Engine) Step() {}\n" +
			"func (r *Ring[T]) put() {}\n" +
			"func New() {}\n" +
			"const burst = 3\n",
		"node/node_test.go":      "package node\nfunc TestMeets(t *testing.T) {}\n",
		"node/testdata/meet.txt": "# Two nodes meet.\n",
		clausePage: "# Clauses\n\n" +
			"| clause | function | test |\n" +
			"|---|:---:|---|\n" +
			"| a | `node.New` | `TestMeets` |\n" +
			"| b | `node.Engine.Step`, `node.(*Engine).Step`, `node.Engine.seq` | `node/testdata/meet.txt` |\n" +
			"| c | `node.Ring.put`, `node.burst`, `time.Now`, `seq` | `TestMeets/again` |\n" +
			"| d | `node.Old` | `TestMeets` |\n" +
			"| e | `node.New` | `TestGone`, `node/testdata/gone.txt` |\n" +
			"| f | | |\n" +
			"| g | not kept: nobody sends it | |\n" +
			"\nThe text `node.Old` says nothing.\n\n" +
			"| a heading `node.Old` |\n",
		filemqPage: "| clause | test |\n|---|---|\n| a | `TestMeets` |\n",
		interopPage: "| others | we | test |\n" +
			"|---|---|---|\n" +
			"| crash | go on | `TestMeets` |\n" +
			"| lie | believe | `TestGone` |\n" +
			"| sleep | wait | |\n",
		threatPage: "| attack | defense |\n|---|---|\n| flood | `node.burst` |\n| lie | `node.Old` |\n| replay | a counter |\n",
		indexFile: "# replay | TestMeets\n\nflood | TestMeets node/testdata/meet.txt\r\nlie |\n" +
			"reset | TestMeets TestGone node/testdata/gone.txt node.New\n",
		guaranteesPage: "| failure | result |\n|---|---|\n| reset | resumes |\n| outage | `Event.Lost` |\n",
	})
	findings, found := Clauses(tree)
	if !found {
		t.Fatal("the page was not read")
	}
	finds(t, findings,
		indexFile+":4: the line does not name a test",
		indexFile+":5: cannot find the test TestGone",
		indexFile+":5: cannot find the test node/testdata/gone.txt",
		indexFile+":5: cannot find the test node.New",
		clausePage+":8: cannot find node.Old",
		clausePage+":9: cannot find TestGone",
		clausePage+":9: cannot find node/testdata/gone.txt",
		clausePage+":10: the row does not name a function",
		clausePage+":10: the row does not name a test",
		filemqPage+":3: the row does not name a function",
		interopPage+":4: cannot find TestGone",
		interopPage+":5: the row does not name a test",
		threatPage+":4: cannot find node.Old",
		threatPage+":5: no line of "+indexFile,
		guaranteesPage+":4: no line of "+indexFile)
}

func TestClausesNeedsAllPages(t *testing.T) {
	for _, there := range append([]string{"README.md", indexFile}, clausePages...) {
		if _, found := Clauses(treeOf(t, map[string]string{there: ""})); found {
			t.Errorf("with %s alone: read a page that is not there", there)
		}
	}
}
