package roster_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
)

func TestChangesAreStoredInTheOwnersDirectory(t *testing.T) {
	t.Parallel()
	mesh := meshtest.NewRoster(t, "", "gw gateway")
	owner := mesh.Dir("owner")
	before := serialOf(t, owner)
	check.NoError(t, roster.SetRoles(owner, "gw", "a", "b"))
	check.NoError(t, roster.SetRules(owner, "a call door\n"))
	list, err := roster.Read(owner)
	check.NoError(t, err)
	got := fmt.Sprint(list.Serial-before, list.Members[1].Roles, list.Self, " ", list.Rules)
	if want := "2 [a b]owner a call door\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if roster.SetRoles(mesh.Dir("gw"), "gw", "admin") == nil {
		t.Error("a member has changed the roster")
	}
	check.NoError(t, roster.Leave(mesh.Dir("gw")))
	if _, err := roster.Read(mesh.Dir("gw")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after Leave: %v", err)
	}
}

func TestConcurrentAddsKeepEveryMember(t *testing.T) {
	dir := t.TempDir()
	owner := filepath.Join(dir, "office")
	check.NoError(t, roster.Init(owner, "office"))
	names := []string{"a", "b", "c", "d", "e", "f"}
	var all sync.WaitGroup
	for _, name := range names {
		all.Go(func() {
			if err := roster.Add(owner, filepath.Join(dir, name), name); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	list := check.Must(roster.Read(owner))
	check.Equal(t, "members", len(list.Members), len(names)+1)
	for _, name := range names {
		check.Equal(t, "the member", check.Must(roster.Read(filepath.Join(dir, name))).Self, name)
	}
}

func TestAListBelongsToItsReader(t *testing.T) {
	owner := filepath.Join(t.TempDir(), "office")
	check.NoError(t, roster.Init(owner, "office"))
	check.NoError(t, roster.SetRoles(owner, "office", "guest"))
	check.Must(roster.Read(owner)).Members[0].Roles[0] = "admin"
	check.Equal(t, "roles", check.Must(roster.Read(owner)).Members[0].Roles, []string{"guest"})
}

func TestARefusedAddChangesNothing(t *testing.T) {
	t.Parallel()
	mesh := meshtest.NewRoster(t, "", "gw")
	owner := mesh.Dir("owner")
	before := serialOf(t, owner)
	if err := roster.Add(owner, mesh.Dir("gw"), "s1"); !errors.Is(err, fs.ErrExist) {
		t.Errorf("the directory of a member: %v", err)
	}
	if roster.Add(owner, mesh.Dir("new"), "GW") == nil {
		t.Error("a name was given twice")
	}
	if _, err := os.Stat(mesh.Dir("new")); !errors.Is(err, fs.ErrNotExist) || serialOf(t, owner) != before {
		t.Errorf("a directory was created (%v), or the roster has changed", err)
	}
}

func TestAnInterruptedAddCanBeRepeated(t *testing.T) {
	t.Parallel()
	mesh := meshtest.NewRoster(t, "")
	obstacle := filepath.Join(mesh.Dir("s1"), "unconfirmed", "file") // keeps Add from completing the directory
	check.NoError(t, os.MkdirAll(obstacle, 0o700))
	if roster.Add(mesh.Dir("owner"), mesh.Dir("s1"), "s1") == nil {
		t.Fatal("Add has succeeded")
	}
	check.NoError(t, os.Remove(obstacle))
	check.NoError(t, roster.Add(mesh.Dir("owner"), mesh.Dir("s1"), "s1"))
	if list, err := roster.Read(mesh.Dir("s1")); err != nil || list.Self != "s1" || len(list.Members) != 2 {
		t.Errorf("the member has %+v, %v", list, err)
	}
}
