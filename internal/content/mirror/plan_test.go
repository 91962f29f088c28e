package mirror

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// The source has a disk at "usb", and had one at "ejected".
var source = &Source{
	Digest: func(name string) string {
		return map[string]string{"file": "1", "dir/file": "1", "usb/file": "1", "new": "1"}[name]
	},
	Other: func(name string) Kind {
		if kind, exists := map[string]Kind{"dir": Dir, "usb": Dir, "ejected": Dir, "build": Dir, "new": Dir, "locked": Unknown}[name]; exists {
			return kind
		}
		return Absent
	},
	Excludes: func(name string, isDir bool) bool {
		return strings.HasSuffix(name, ".log") || (name == "build" && isDir)
	},
	Disks:   Disks{".": "root", "usb": "usb", "ejected": "ejected"},
	Mounted: Disks{".": "root", "usb": "usb"},
}

func describe(p *Plan) string {
	var unmounted, parts []string
	for _, c := range p.Unmounted {
		unmounted = append(unmounted, c.Name)
	}
	for i, names := range [][]string{p.Mark, p.Clear, p.Delete, p.Leftovers, unmounted} {
		if len(names) > 0 {
			parts = append(parts, []string{"mark ", "clear ", "delete ", "leftover ", "unmounted "}[i]+strings.Join(names, " "))
		}
	}
	return strings.Join(parts, ", ")
}

func TestPlan(t *testing.T) {
	// A copy is its state, name, disk (- without a mark) and digest.
	for copies, want := range map[string]string{
		"f file root 1":      "",
		"f file - 1":         "mark file",
		"f file - 2":         "",
		"f usb/file root 1":  "mark usb/file",
		"d dir - -; d . - -": "mark dir/ ./",

		"f gone root 1":    "delete gone",
		"r gone root 1":    "delete gone",
		"f usb/gone usb 1": "delete usb/gone",
		"f gone - 1":       "leftover gone",
		"m gone root 1":    "leftover gone",
		"r gone - 1":       "",
		"d gone - -":       "",
		"d a root -; d a/b root -; f a/b/c root 1":           "delete a/b/c a/b/ a/",
		"f dir/file root 1; d dir root -; f dir/gone root 1": "delete dir/gone",

		"f gone.log root 1":     "",
		"f build root 1":        "",
		"f locked root 1":       "",
		"f locked/a/b root 1":   "",
		"f ejected/a ejected 1": "unmounted ejected/a",
		"d ejected/a ejected -": "",
		"f usb/hidden root 1":   "unmounted usb/hidden",

		"f locked/a root 1; f locked/b root 1": "",

		"d new root -": "", // The file that it has replaced is still published.

		"f dir - 1":                       "clear dir/",
		"r dir - 1":                       "",
		"f file/a root 1; d file root -":  "clear file, delete file/a file/",
		"f file/a.log root 1; d file - -": "",
		"f file/a other 1; d file - -":    "unmounted file/a",
	} {
		var all []Copy
		for text := range strings.SplitSeq(copies, "; ") {
			f := strings.Fields(text)
			all = append(all, Copy{State: State(f[0][0]), Name: f[1], Disk: strings.Trim(f[2], "-"), SHA256: f[3]})
		}
		check.Equal(t, copies, describe(new(NewPlan(source, slices.Values(all)))), want)
	}
}

func TestDisksOfAPeerMayLackTheDefault(t *testing.T) {
	check.Equal(t, "the disk", Disks{"a": "1", "b": "2"}.Of("c/d"), "")
}

func TestCopyAsLine(t *testing.T) {
	c := Copy{Name: "a b/é", State: Intact, Disk: Tag("/"), SHA256: "ab", ModTime: -1, Mode: 0o644, Group: 7, Allowed: 0o755}
	line := string(c.Append(nil))
	check.Equal(t, "the line", line, "f\t-1\t420\t7\t493\t8a5edab28263\tab\ta b/é\n")
	check.Equal(t, "the copy", check.Must(ParseCopy(line)), c)
	for _, bad := range []string{"", line[1:], "f\t1\t1\t1\t1\t\t\t\n", "f\tx" + line[4:]} {
		_, err := ParseCopy(bad)
		check.Equal(t, fmt.Sprintf("the error for %q", bad), err, errMalformed)
	}
}
