//go:build unix

package publish

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestExcludingEverythingAdoptsNothing(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--adopt run")
		s.useSource("unrelated")
		s.run("bob", "publish SRC --mirror --exclude [a-d]").wantExit(t, 1, "nothing was adopted")
	})
}

func TestAMirrorInTheUsersDirectoryNeedsItsPathsToAdoptIt(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		check.NoError(t, os.RemoveAll(s.copy("")))
		hosttest.Mkdir(t, s.copy(""), 0o755)
		s.restart("")
		s.mirror("ann", 0, false)
		hosttest.WriteFiles(t, s.copy(""), "1", "2", "3", "4")
		s.restart("--adopt run")
		s.mirror("ann", 1, false).wantText(t, "nothing was adopted", true)
	})
}

func TestCheckMatchesTheUsersNamesOnlyByWholeWords(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.write("output", "x")
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		hosttest.WriteFiles(t, s.copy(""), "d/secret.o")
		for pattern, code := range map[string]int{"*.o": 0, "secret*": 0, "se*": 1, "[s]*": 1} {
			// The sender's own copy is excluded by any pattern.
			s.run("ann", "publish SRC --mirror --check --exclude out??? --exclude "+pattern).wantExit(t, code)
		}
	})
}

func TestCheckDoesNotRevealHiddenNamesInTheUsersDirectory(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		hosttest.WriteFiles(t, s.copy(""), ".present")
		hosttest.WriteFiles(t, s.source, ".absent", ".present")
		s.restart("")
		s.run("ann", "publish SRC --mirror --check").wantExit(t, 1, "refused        run/.absent", "refused        run/.present")
	})
}

func TestForceMovesNothingAsideInTheUsersTopDirectory(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--overwrite")
		s.run("ann", "publish SRC --mirror --as run/sub").wantExit(t, 0)
		hosttest.WriteFile(t, s.copy("sub/notes"), "the user's")
		s.useSource("notes")
		s.run("ann", "publish SRC --mirror --as run/sub --force").wantExit(t, 1, "in the way")
		check.Equal(t, "the user's file", s.nas.read("sub/notes"), "the user's")
	})
}

func TestOnlyExactMovesTheUsersLinkOutOfAnAdoptedTree(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		hosttest.Symlink(t, "/here/python", s.copy("python"))
		s.link("python", "/there/python")
		s.restart("--adopt run --overwrite")
		s.mirror("ann", 1, true)
		s.mirror("ann", 1, false)
		s.nas.wantTree(t, "a=a b=b d/c=d/c python->/here/python")
		s.restart("--exact")
		s.mirror("ann", 0, false)
		s.nas.wantTree(t, "a=a b=b d/c=d/c python->/there/python")
	})
}
