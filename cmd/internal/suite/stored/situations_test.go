//go:build long && linux

package stored

import (
	"encoding/binary"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A situation is a column of the table.
type situation string

const (
	newer      situation = "newer"
	unreadable situation = "unreadable"
	missing    situation = "missing"
	truncated  situation = "truncated"   // it has lost its last quarter
	zeroTailed situation = "zero-tailed" // its last quarter is zeros
	linked     situation = "link"        // it was moved to another disk
	dangling   situation = "dangling link"
	readOnly   situation = "read-only directory"
	usedByRoot situation = "used by root"
)

var situations = []situation{newer, unreadable, missing, truncated, zeroTailed, linked, dangling, readOnly, usedByRoot}

// otherDisk is the directory that links point into. It is missing while a link dangles.
const otherDisk = "mnt"

// A cell is one file in one situation.
type cell struct {
	*home
	row       *row
	situation situation
	file      string      // its path
	target    string      // where its content is, which differs if file is a link
	intact    []byte      // its content as the program wrote it
	content   []byte      // its content in the situation
	info      fs.FileInfo // of target, before the situation
	undo      func()      // does what a user would do to end the situation
}

// use runs the scene's commands as the owner of the files.
func (c *cell) use() *session {
	s := c.asUser(c.row.scene.use)
	if s.shows(`(?m)^goroutine \d`) {
		c.t.Fatal("the program crashed")
	}
	return s
}

// arrange puts the file into the situation.
func (c *cell) arrange() {
	c.file = c.find(c.row.file)
	c.target = c.file
	c.intact = c.read(c.file)
	c.content = c.intact
	var err error
	c.info, err = os.Stat(c.file)
	check.NoError(c.t, err)
	c.undo = func() { c.overwrite(c.intact) }
	kept := withoutLastQuarter(c.intact)
	switch c.situation {
	case newer:
		c.row.upgrade(c.home, c.file)
		c.content = c.read(c.file)
	case unreadable:
		c.restrict(c.file, 0, c.info.Mode())
	case missing:
		check.NoError(c.t, os.Remove(c.file))
	case truncated:
		c.overwrite(kept)
	case zeroTailed:
		c.overwrite(slices.Concat(kept, make([]byte, len(c.intact)-len(kept))))
	case linked:
		c.undo = c.link()
	case dangling:
		unlink := c.link()
		check.NoError(c.t, os.Rename(c.path(otherDisk), c.path("unmounted")))
		c.undo = func() {
			check.NoError(c.t, os.Rename(c.path("unmounted"), c.path(otherDisk)))
			unlink()
		}
	case readOnly:
		c.restrict(filepath.Dir(c.file), 0o500, 0o700)
	case usedByRoot:
		c.wantData(c.as(nil, c.row.scene.use), "")
	}
}

// withoutLastQuarter avoids cutting between two lines, which no program could detect.
func withoutLastQuarter(content []byte) []byte {
	n := len(content) * 3 / 4
	for n > 0 && (content[n] == '\n' || content[n-1] == '\n') {
		n--
	}
	return content[:n]
}

func (c *cell) overwrite(content []byte) {
	c.content = content
	check.NoError(c.t, os.WriteFile(c.file, content, c.info.Mode()))
	c.giveToUser(c.file)
}

// restrict gives a file or directory another mode until undo is called or the test ends.
func (c *cell) restrict(path string, mode, original fs.FileMode) {
	hosttest.Chmod(c.t, path, mode)
	c.undo = func() { os.Chmod(path, original) } // the checks report a file that is gone
	c.t.Cleanup(c.undo)
}

// link moves the file to otherDisk, and leaves a symbolic link.
func (c *cell) link() (undo func()) {
	hosttest.Mkdir(c.t, c.path(otherDisk), 0o700)
	c.giveToUser(c.path(otherDisk))
	c.target = filepath.Join(c.path(otherDisk), filepath.Base(c.file))
	check.NoError(c.t, os.Rename(c.file, c.target))
	check.NoError(c.t, os.Symlink(c.target, c.file))
	c.giveToUser(c.file)
	return func() { check.NoError(c.t, os.Rename(c.target, c.file)) }
}

// newerDatabase sets the user_version in the header of an SQLite file.
func newerDatabase(h *home, path string) {
	const userVersionOffset = 60
	content := h.read(path)
	binary.BigEndian.PutUint32(content[userVersionOffset:], 99)
	check.NoError(h.t, os.WriteFile(path, content, 0o600))
}

// newerAfter returns an upgrade that replaces the digit after a marker at the start of a file.
func newerAfter(marker string) func(*home, string) {
	return func(h *home, path string) { h.edit(path, `^(`+marker+`)\d`, "${1}9") }
}

var newerJSON = newerAfter(`\{"version":`)
