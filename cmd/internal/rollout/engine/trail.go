package engine

import (
	"slices"
)

// A Trail follows the running version of one receiver through its reports, to detect a fallback. Versions are
// free text, and a file need not change them, so the version must first leave its old value, and then return.
type Trail struct {
	Inbox   string `json:"inbox"`
	Running string `json:"running,omitempty"` // the last one that was reported while no command was pending
	Before  string `json:"before,omitempty"`  // Running before the last install
	HasLeft bool   `json:"left,omitempty"`    // Running has differed from Before since then
	// Installs has the last success of each file in the latest report, by the Tag of its name.
	Installs map[string]Install `json:"installs,omitempty"`
}

// An Install identifies a success. The time is only compared for equality, to recognize a reinstall.
type Install struct {
	Digest string `json:"digest"`
	Time   int64  `json:"time,omitempty"`
	// IsCause means that the change from Trail.Before is attributed to this file.
	IsCause bool `json:"cause,omitempty"`
}

// HasFallenBack reports whether the running version has returned to the one before the last install.
func (t *Trail) HasFallenBack() bool { return t.HasLeft && t.Running == t.Before }

// Observe applies the next report. running is empty if it is unknown.
func (t *Trail) Observe(items []Item, hasCommand bool, running string) {
	hasChanged := running != "" && running != t.Running
	installs := t.installsOf(items, hasCommand)
	isCause := map[string]bool{}
	for name, next := range installs { // in any order
		last := t.Installs[name]
		isReinstall := next.Digest == last.Digest && next.Time != last.Time
		// Once the version is known to follow the firmware, a configuration file must not hide its fallback.
		isUnrelated := t.HasLeft && !last.IsCause && !hasChanged
		isUpdate := next.Digest != last.Digest && !isUnrelated
		if isUpdate || (isReinstall && !t.HasFallenBack()) { // A repair has worked only once the version changes.
			isCause[name] = true
		}
	}
	if len(isCause) > 0 {
		mayAwaitReboot := !t.HasLeft && !hasChanged
		for name, install := range installs { // in any order
			install.IsCause = isCause[name] || (install.IsCause && mayAwaitReboot)
			installs[name] = install
		}
		t.Before = t.Running
		t.HasLeft = false
	}
	t.Installs = installs
	// A command that verifies a rollback after the reboot is pending while the old version already runs.
	if running != "" && !slices.ContainsFunc(items, func(item Item) bool { return item.State == Waiting }) {
		t.Running = running
		t.HasLeft = t.HasLeft || (t.Before != "" && running != t.Before)
	}
}

// installsOf returns t.Installs, updated with a report.
func (t *Trail) installsOf(items []Item, hasCommand bool) map[string]Install {
	installs := map[string]Install{}
	for i := range items {
		item := &items[i]
		name := Tag(item.Group + "/" + item.Name)
		install := t.Installs[name]
		switch {
		case item.IsInstalled(hasCommand):
			install.Digest = short(item.SHA256)
			install.Time = item.Time
		case item.Installed.SHA256 != "":
			install.Digest = short(item.Installed.SHA256)
		default:
			continue
		}
		installs[name] = install
	}
	return installs
}
