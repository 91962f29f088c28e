package letterscmd

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

var nobody = strings.Repeat("7", 32)

func TestListAndCancelInABoxInUse(t *testing.T) {
	long.Only(t)
	t.Parallel()
	m := newMesh(t)
	m.inbox("bob", "bob")
	m.want(cli.ExitOK, "no pending letters", "letters ls", "bob")
	m.want(cli.ExitOK, `"state":"waiting"`, "post", "bob", "@print", "first", "--json")
	m.want(cli.ExitOK, "in the box", "post", "bob", "@print", "second")
	m.want(cli.ExitOK, "in the box", "post", "bob", nobody, "brief", "--expires", "1s")
	m.want(cli.ExitOK, "an earlier letter must be delivered first", "letters ls", "bob")
	first := m.awaitListed("bob", func(l listed) bool { return l.Service == "print" && l.State == "waiting" && l.Size == 5 })
	m.awaitListed("bob", func(l listed) bool { return l.Peer == nobody && l.State == "expired" })

	m.want(cli.ExitOK, "never sent", "letters cancel", "bob", first.Key)
	m.want(cli.ExitFailure, "its state is canceled", "letters cancel", "bob", first.Key)
	m.want(cli.ExitFailure, "no letter with this key", "letters cancel", "bob", "none")
	m.want(cli.ExitOK, first.Key, "letters ls", "bob", "--all")
	printer := m.inbox("printer", "printer", "--service", "print")
	printer.Want("second")
	if got := printer.Stdout.String() + m.want(cli.ExitOK, "expired", "letters ls", "bob"); strings.Contains(got, "first") || strings.Contains(got, first.Key) {
		t.Errorf("the canceled letter is in:\n%s", got)
	}
}

func TestListingNeedsABox(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	m.want(cli.ExitFailure, "typo.db", "letters ls", "typo")
	if _, err := os.Stat(m.box("typo")); err == nil {
		t.Error("the file was created")
	}
	os.WriteFile(m.box("text"), []byte(strings.Repeat("a shopping list ", 100)), 0o600)
	m.want(cli.ExitFailure, "not a letter box", "letters ls", "text")
}

func TestListingAnOverdueLetterAndADamagedBox(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	err := boxfile.Use(t.Context(), m.box("bob"), func(f *boxfile.File) error {
		return f.Commit(t.Context(), func(tx *boxfile.Tx) error { return tx.Insert(&boxfile.Letter{Key: "old", Service: "print"}) })
	})
	if err != nil {
		t.Fatal(err)
	}
	m.want(cli.ExitOK, "overdue", "letters ls", "bob")
	m.want(cli.ExitOK, "EXPIRES", "letters ls", "bob")
	data, _ := os.ReadFile(m.box("bob"))
	copy(data[4096:], bytes.Repeat([]byte{0xff}, 4096))
	os.WriteFile(m.box("bob"), data, 0o600)
	m.want(cli.ExitFailure, "bob.db is damaged: stop", "letters ls", "bob")
}

func TestAnOversizedPostSuggestsPublish(t *testing.T) {
	t.Parallel()
	newMesh(t).want(cli.ExitFailure, "zyre publish", "post", "bob", nobody, strings.Repeat("x", 16<<20+1))
}

func TestLanesLimitsTheReceipts(t *testing.T) {
	t.Parallel()
	m := newMesh(t)
	m.want(cli.ExitUsage, `--lanes "-1"`, "inbox", "bob", "--lanes=-1")
	f := check.Must(boxfile.Open(t.Context(), m.box("bob"), nil))
	defer f.Close()
	check.Must(boxfile.CommitEach(t.Context(), f, []boxfile.Receipt{{Lane: "a"}, {Lane: "b"}, {Lane: "c"}}, (*boxfile.Tx).PutReceipt))
	m.inbox("bob", "bob", "--lanes", "2")
	zyretest.Wait(t, func() bool {
		count, _, _ := f.Lanes()
		return count == 2
	}, "the oldest receipt is not forgotten")
}
