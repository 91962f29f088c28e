package apptest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	hostsFile    = "/etc/hosts"
	resolverFile = "/etc/resolv.conf"
	nsswitchFile = "/etc/nsswitch.conf"
)

// hostsSources matches the start of the line that selects the resolvers in nsswitchFile.
var hostsSources = regexp.MustCompile(`(?m)^hosts:`)

// mountNames makes the names of hosts resolve inside the sandbox. The machine's files are not modified.
func mountNames(hosts []*host) error {
	original, err := os.ReadFile(hostsFile)
	if err != nil {
		return err
	}
	if err := overlay(hostsFile, hostEntries(hosts)+withoutNames(string(original), hosts)); err != nil {
		return err
	}
	// The machine's DNS servers are unreachable. With a local one, other queries, such as those for IPv6
	// addresses, fail immediately instead of timing out. That is also the default without the file.
	if err := overlay(resolverFile, "nameserver 127.0.0.1\n"); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	sources, err := os.ReadFile(nsswitchFile)
	if err != nil {
		return nil // Systems without this file use the hosts file by default.
	}
	// A service such as systemd-resolved runs outside the sandbox, and would deny that the names exist.
	return overlay(nsswitchFile, hostsSources.ReplaceAllString(string(sources), "hosts: files "))
}

// updateNames points the names at the current addresses. The entries have a fixed size and are
// overwritten in place, so a concurrent lookup never sees a truncated file.
func updateNames(hosts []*host) error {
	file, err := os.OpenFile(overlayPath(hostsFile), os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(hostEntries(hosts))
	return errors.Join(err, file.Close())
}

func hostEntries(hosts []*host) string {
	var b strings.Builder
	for _, h := range hosts {
		fmt.Fprintf(&b, "%-15s %s\n", h.address().Addr(), h.name)
	}
	return b.String()
}

// withoutNames removes the names of hosts from the content of a hosts file.
func withoutNames(content string, hosts []*host) string {
	isHostName := func(word string) bool {
		return slices.ContainsFunc(hosts, func(h *host) bool { return strings.EqualFold(h.name, word) })
	}
	var b strings.Builder
	for line := range strings.Lines(content) {
		line, _, _ = strings.Cut(line, "#")
		if words := slices.DeleteFunc(strings.Fields(line), isHostName); len(words) > 1 {
			fmt.Fprintln(&b, strings.Join(words, " "))
		}
	}
	return b.String()
}

// overlayPath returns where the replacement for a file is stored, in the sandbox's private /run.
func overlayPath(path string) string { return filepath.Join(overlayDir, filepath.Base(path)) }

// overlay replaces the content of a file for the processes in the sandbox.
func overlay(path, content string) error {
	if err := os.WriteFile(overlayPath(path), []byte(content), 0o644); err != nil {
		return err
	}
	// Servers that switch to another user must be able to read it, whatever the umask.
	if err := os.Chmod(overlayPath(path), 0o644); err != nil {
		return err
	}
	return os.NewSyscallError("mount "+path, unix.Mount(overlayPath(path), path, "", unix.MS_BIND, ""))
}
