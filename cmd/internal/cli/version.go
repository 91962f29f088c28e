package cli

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// changelogVersion is the version of a build without a tag: the newest release in CHANGELOG.md, with "+dev"
// if unreleased changes follow it. A test keeps the two in step.
const changelogVersion = "v0.11.0+dev"

// commitDigits is the length of an abbreviated commit, as in Go's pseudo-versions.
const commitDigits = 12

// NewVersion returns the command "version".
func NewVersion() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version",
		Long:    "Print this program's version, the Go release that built it, and its platform.\nA version that ends in +dev follows that release, and has unreleased changes.",
		Example: "  zyre version",
		RunE:    printVersion,
	}
}

// AddVersionFlag adds --version to root. Cobra's own flag would need a template to print our text.
// Package template calls methods by name, so the linker would have to keep every method, which adds
// megabytes.
func AddVersionFlag(root *cobra.Command) {
	asked := root.Flags().BoolP("version", "v", false, "version for "+root.Name())
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if *asked {
			return printVersion(cmd, args)
		}
		return cmd.Help()
	}
}

func printVersion(cmd *cobra.Command, _ []string) error {
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s %s\n", cmd.Root().Name(), Version())
	return err
}

// Version returns the release that the program is or follows, its commit if that is known, the Go release
// and the platform.
func Version() string {
	version := changelogVersion
	if info, ok := debug.ReadBuildInfo(); ok {
		version = versionOf(info)
	}
	return fmt.Sprintf("%s (%s, %s/%s, ZRE version 2)", version, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// versionOf returns the tag of a build, or else changelogVersion, followed by the commit.
func versionOf(info *debug.BuildInfo) string {
	name := strings.TrimSuffix(info.Main.Version, "+dirty")
	commit := pseudoVersionCommit(name)
	if commit != "" || !strings.HasPrefix(name, "v") {
		name = changelogVersion
	}
	dirty := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(len(s.Value), commitDigits)]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "+dirty"
		}
	}
	if commit == "" {
		return name
	}
	return name + " " + commit + dirty
}

// pseudoVersionCommit returns the commit in a version that Go has generated for lack of a tag, such as
// v0.0.0-20260102030405-0123456789ab. For other versions, it returns "".
func pseudoVersionCommit(version string) string {
	parts := strings.Split(version, "-")
	if last := parts[len(parts)-1]; len(parts) >= 3 && len(last) == commitDigits {
		return last
	}
	return ""
}
