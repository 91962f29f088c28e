package cli

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/zyre"
)

// Repeat returns arguments of the form --name=value that reproduce the selected flags of the command in
// another working directory and environment. Call it after Config.
func (f *MeshFlags) Repeat(isSelected func(name string) bool) (args []string) {
	f.flags.VisitAll(func(flag *pflag.Flag) {
		if !isSelected(flag.Name) {
			return
		}
		_, isPath := flag.Value.(*pathValue)
		for _, value := range f.valuesInEffect(flag) {
			isKeyword := flag.Name == "allow" && value == zyre.AllowAny
			if isPath && !isKeyword {
				value = Absolute(value)
			}
			args = append(args, "--"+flag.Name+"="+value)
		}
	})
	return args
}

// valuesInEffect returns what the command line, the environment or the default roster has set a flag to.
func (f *MeshFlags) valuesInEffect(flag *pflag.Flag) []string {
	roster := f.security.usedRoster
	selector := cmp.Or(f.Interface, beacon.DefaultSelector())
	isSet := flag.Changed || variableSetting(flag) != ""
	switch {
	case flag.Name == "interface" && selector != "":
		return []string{selector}
	case flag.Name == "roster" && roster != "":
		return []string{roster}
	case flag.Name == "insecure" && !f.isOnHost() && f.security.isOpenedByPerson():
		return []string{"true"} // The person has accepted that, and may not be watching the next run.
	case !isSet, roster != "" && slices.Contains(otherSecurity, flag.Name):
		return nil
	case flag.Name == "roster":
		return []string{""} // another flag has turned it off
	}
	values := slices.Clone(valuesOf(flag))
	if _, isNames := flag.Value.(*namesValue); isNames {
		for i := range values {
			values[i] = strings.ReplaceAll(values[i], ",", `\,`)
		}
	}
	return values
}

// Absolute returns an absolute path. It returns path itself if that is empty, or there is no working directory.
func Absolute(path string) string {
	if absolute, err := filepath.Abs(path); err == nil && path != "" {
		return absolute
	}
	return path
}
