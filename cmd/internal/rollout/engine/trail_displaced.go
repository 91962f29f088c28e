package engine

import (
	"fmt"
	"strings"
)

// A success stays on record when another file or a bootloader replaces what the command has installed, as
// fw-1.2.bin does with fw-1.1.bin. The running version shows that, if the install had changed it.

func (t *Trail) resultOf(install Install) string { return install.Digest + "/" + Tag(t.Running) }

// credit records what the last success has led to. before is Running from before the last observation, which was made
// either at the start of the receiver or with the given successes.
func (t *Trail) credit(before string, installed []File, isStart bool) {
	if !isStart {
		t.Last = installName(installed[0])
	}
	install, isKnown := t.Installs[t.Last]
	if !isKnown {
		return
	}
	hasChanged := before != "" && before != t.Running
	if hasChanged {
		install.Led = t.resultOf(install)
	} else if install.Led != t.resultOf(install) {
		install.Led = "" // It belongs to an earlier install.
	}
	t.Installs[t.Last] = install
	if hasChanged || isStart {
		t.Last = ""
	}
}

// Displaced returns those of the files whose installs have led to another version than the running one. There are
// none if one of them has led to it, as in a directory of migrations.
func (t *Trail) Displaced(files []File) (displaced []File) {
	for _, f := range files {
		switch install := t.Installs[installName(f)]; {
		case !strings.HasPrefix(install.Led, short(f.SHA256)+"/"):
		case install.Led == t.resultOf(install):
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
