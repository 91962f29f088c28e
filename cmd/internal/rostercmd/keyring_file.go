package rostercmd

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// keyringFile is the path of a keyring: a file of keys, or a directory.
type keyringFile string

// allow adds who, and returns false if the key is already listed.
func (r keyringFile) allow(who curve.Listed) (added bool, err error) {
	if strings.ContainsFunc(who.Name, func(c rune) bool { return c < ' ' || c == 0x7f }) {
		return false, console.Usagef("name %q: must not contain control characters", who.Name)
	}
	all, err := curve.LoadKeys(string(r))
	if err != nil && !disk.MayCreate(string(r), err) {
		return false, err
	}
	if slices.ContainsFunc(all, func(l curve.Listed) bool { return l.Key == who.Key }) {
		return false, nil
	}
	if !disk.IsDir(string(r)) {
		text, err := r.lines()
		if err != nil {
			return false, err
		}
		return true, writeLines(string(r), append(text, who.String()))
	}
	name := cmp.Or(who.Name, hex.EncodeToString(who.Key[:8]))
	if name != filepath.Base(name) || name[0] == '.' || strings.HasSuffix(name, "_secret") {
		return false, console.Usagef("name %q cannot be used as a file name in %s: choose another", name, r)
	}
	c := curve.FromPublic(who.Key)
	if who.Name != "" {
		if c, err = c.WithMetadata("name", who.Name); err != nil {
			return false, err
		}
	}
	return true, c.SavePublic(filepath.Join(string(r), name))
}

// lines returns the lines of the file. A certificate is converted to a single keyring line.
func (r keyringFile) lines() ([]string, error) {
	text, err := textfile.ReadStored(string(r), maxKeyring, textfile.Anyone)
	if disk.MayCreate(string(r), err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if c, err := curve.ParseCert([]byte(text)); err == nil {
		return []string{curve.Listed{Key: c.PublicKey(), Name: c.Metadata("name")}.String()}, nil
	}
	return strings.Split(strings.TrimRight(text, "\n"), "\n"), nil
}

// maxKeyring limits the size of a key file in bytes, like curve.LoadKeys.
const maxKeyring = 8 << 20

// revoke removes and returns the keys that match is. A keyring file is kept even if it becomes
// empty, because nodes keep using the last content of a deleted keyring. In a directory, files that
// become empty are removed.
func (r keyringFile) revoke(is func(curve.Listed) bool) (revoked []curve.Listed, err error) {
	if !disk.IsDir(string(r)) {
		return r.revokeIn(string(r), is, false)
	}
	files, err := os.ReadDir(string(r))
	if err != nil {
		return nil, disk.Explain(string(r), err)
	}
	for _, f := range files {
		if f.IsDir() || !curve.IsKeyFile(f.Name()) {
			continue
		}
		named := func(l curve.Listed) bool {
			l.Name = cmp.Or(l.Name, f.Name()) // as LoadKeys does
			return is(l)
		}
		here, err := r.revokeIn(filepath.Join(string(r), f.Name()), named, true)
		revoked = append(revoked, here...)
		if err != nil {
			return revoked, err
		}
	}
	return revoked, nil
}

func (r keyringFile) revokeIn(path string, is func(curve.Listed) bool, remove bool) (revoked []curve.Listed, err error) {
	before, err := keyringFile(path).lines()
	if err != nil {
		return nil, err
	}
	var after []string
	left := 0
	for i, line := range before {
		list, err := curve.ParseKeys([]byte(line))
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s: line %d: %w", path, i+1, err)
		case len(list) > 0 && is(list[0]):
			revoked = append(revoked, list[0])
			continue
		}
		left += len(list)
		after = append(after, line)
	}
	switch {
	case len(revoked) == 0:
		return nil, nil
	case left == 0 && remove:
		err = disk.OS.Remove(path)
	default:
		err = writeLines(path, after)
	}
	if err != nil {
		return nil, err
	}
	return revoked, nil
}

func writeLines(path string, lines []string) error {
	text := ""
	if len(lines) > 0 {
		text = strings.Join(lines, "\n") + "\n"
	}
	return disk.SaveBytes(path, 0o600, []byte(text))
}
