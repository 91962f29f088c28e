package meshdir

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestWhichHistoriesAreEarlier(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	member := func() zyre.Config {
		return zyre.Config{Security: check.Must(roster.Security(meshtest.NewRoster(t, "", "ann").Dir("ann")))}
	}
	meshes := map[string]zyre.Config{
		"open":   {},
		"lab":    {Cluster: "lab"},
		"secret": {Security: &zyre.Security{Secret: "one"}},
		"office": member(),
		"club":   member(),
		"any":    {Security: &zyre.Security{Allow: zyre.AllowAny}},
		"any+":   {Security: &zyre.Security{Allow: zyre.AllowAny, Secret: "one"}},
		"work":   h.keyring("work", "abc"),
		"work+":  h.keyring("work", "abc"),
		"choir":  h.keyring("choir", "aef"),
	}
	meshes["work+"].Security.Secret = "one"
	names := map[string]string{}
	for i, step := range []struct{ mesh, earlier, previous string }{
		{"open", "", ""},
		{"lab", "", ""},
		{"secret", "open", "open"},
		{"office", "open secret", "secret"},
		{"club", "", ""},
		{"open", "", "secret"},
		{"open", "", ""},
		{"office", "open secret", ""},
		{"any+", "", ""},
		{"any", "", "any+"},
		{"work", "", ""},
		{"choir", "", ""},
		{"work+", "work", "work"},
	} {
		d := check.Must(Choose(h.root(), meshes[step.mesh], false))
		path := filepath.Join(d.Path, ProfileFile)
		check.NoError(t, errors.Join(d.Load(), d.Claim(), os.WriteFile(path, []byte("{}"), 0o600)))
		check.NoError(t, os.Chtimes(path, time.Time{}, time.Now().Add(time.Duration(i)*time.Minute)))
		isBackInTheOpen := step.mesh == "open" && i > 0
		check.Equal(t, "withholds in "+step.mesh, d.MustWithhold(), isBackInTheOpen)
		names[d.Path] = step.mesh
		var earlier []string
		for _, other := range d.Earlier() {
			earlier = append(earlier, names[other.Path])
		}
		slices.Sort(earlier)
		check.Equal(t, "earlier than "+step.mesh, strings.Join(earlier, " "), step.earlier)
		var previous string
		if other := d.Previous(); other != nil {
			previous = names[other.Path]
		}
		check.Equal(t, "before "+step.mesh, previous, step.previous)
	}
}
