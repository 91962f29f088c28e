//go:build long && unix

package releases

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The released receiver stores the files, and does not record how they came.
func TestFilesThatTheReleaseHasStoredStayPrivate(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		m.useBeacons()
		m.createRoster(old, "ann", "bob", "hr")
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "docs"), 0o755))
		m.write("docs/divorce", []byte("x"))
		m.write("layoffs", []byte("y"))
		hr := m.keep(old, "receive", "inbox", "--archive", "--roster=hr")
		m.start(old, "publish", "layoffs", "--to=hr", "--roster=ann").Finish()
		m.start(old, "publish", "docs", "--mirror", "--to=hr", "--roster=ann").Finish()
		hr.Signal(os.Interrupt)
		hr.Finish()
		m.keep(current, "receive", "inbox", "--archive", "--roster=hr")
		for _, program := range []string{old, current} {
			for member, isNamed := range map[string]bool{"ann": true, "bob": false} {
				var list string
				zyretest.Wait(m.T, func() bool {
					out, err := m.command(program, append([]string{"inventory", "--roster=" + member}, m.flags...)...).Output()
					list = string(out)
					return err == nil
				}, "no inventory")
				check.Equal(m.T, member+" sees a sent file in "+list, strings.Contains(list, "layoffs"), isNamed)
				check.Equal(m.T, member+" sees a mirrored file in "+list, strings.Contains(list, "divorce"), isNamed)
				check.Equal(m.T, "a doubt in "+list, strings.Contains(list, "unknown"), false)
			}
		}
	})
}

func TestAReleasedReceiverFollowsARename(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		m.useBeacons()
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "photos"), 0o755))
		m.write("photos/old", []byte("forum"))
		m.keep(old, "receive", "inbox")
		m.keep(current, "publish", "photos", "--stay")
		copies := filepath.Join(m.dir, "inbox", "photos")
		zyretest.Wait(m.T, func() bool { return exists(copies + "/old") }, "the photo does not arrive")
		check.NoError(m.T, os.Rename(filepath.Join(m.dir, "photos", "old"), filepath.Join(m.dir, "photos", "new")))
		zyretest.Wait(m.T, func() bool { return !exists(copies + "/old") }, "the old copy stays")
		m.expectFile("inbox/photos/new", "forum")
	})
}
