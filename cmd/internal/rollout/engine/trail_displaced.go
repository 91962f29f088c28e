package engine

import (
	"fmt"
	"slices"
	"strings"
)

// A success stays on record when another file or a bootloader replaces what the command has installed, as
// fw-1.2.bin does with fw-1.1.bin. The running version shows that, if the install had changed it.

// hasLed reports whether the last success has changed the running version.
func (i Install) hasLed() bool { return strings.HasPrefix(i.Led, i.Digest+"/") }

func (i Install) ledTo() (tag string) { return i.Led[strings.IndexByte(i.Led, '/')+1:] }

// credit attributes the version with that Tag to the causes that have not led to any.
func (t *Trail) credit(tag string) {
	var explained []string
	for name, install := range t.Installs { // in any order
		if install.IsCause && !install.hasLed() {
			explained = append(explained, install.ledTo())
			install.Led = install.Digest + "/" + tag
			t.Installs[name] = install
		}
	}
	// A configuration file shares the credit with a firmware before the same reboot, until the firmware changes alone.
	for name, install := range t.Installs { // in any order
		if !install.IsCause && slices.Contains(explained, install.ledTo()) {
			install.Led = ""
			t.Installs[name] = install
		}
	}
}

// Displaced returns those of the files whose installs have led to another version than the running one. There are
// none if one of them has led to it, as in a directory of migrations.
func (t *Trail) Displaced(files []File) (displaced []File) {
	for _, f := range files {
		switch install := t.Installs[installName(f)]; {
		case install.Digest != short(f.SHA256) || !install.hasLed():
		case install.ledTo() == Tag(t.Running):
			return nil
		default:
			displaced = append(displaced, f)
		}
	}
	return displaced
}

// Judged returns the result of an update. An install that was undone is a conflict, since the file is not to blame.
func (u *Update) Judged() Result {
	if u.State != OK || u.Instead == "" {
		return u.Sanitized()
	}
	const reason = "it has installed this before, but now runs %s; to install it again, publish it once with --expect and --reinstall"
	return Result{State: Conflict, Reason: fmt.Sprintf(reason, CleanLabel(u.Instead))}
}
