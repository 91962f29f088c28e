package engine

import (
	"slices"
	"strings"
)

// maxFollowed is the number of files up to which a Trail remembers those that a report omits.
const maxFollowed = 64

// maxResults limits Trail.Results.
const maxResults = 32

// A Trail follows the running version of one receiver through its reports, to detect a fallback. Versions are
// free text, and a file need not change them, so the version must first leave its old value, and then return to
// one from before the install. The receiver keeps a trail, and so does each recorder.
type Trail struct {
	Inbox   string `json:"inbox"`
	Running string `json:"running,omitempty"` // the last one that was reported while no command was pending
	Before  string `json:"before,omitempty"`  // Running before the last install
	HasLeft bool   `json:"left,omitempty"`    // Running has differed from Before since then
	// Earlier has the Tags of the versions from before the last install, and Later those of the others. The
	// version that the install led to is in Later, even after a rollback.
	Earlier string `json:"earlier,omitempty"`
	Later   string `json:"later,omitempty"`
	// Results lists the versions that installed contents have led to, as DIGEST/TAG, separated by spaces.
	Results string `json:"results,omitempty"`
	// IsAstray means that the device has booted an earlier version instead of a known result of the last install.
	IsAstray bool `json:"astray,omitempty"`
	// Proven is the new version that was running when the last install succeeded, until another file may explain a change.
	Proven string `json:"proven,omitempty"`
	// IsLost means that the stored trail was damaged. It ends with a reinstall, or an install that changes the version.
	IsLost bool `json:"lost,omitempty"`
	// Last is the installName of the last success, until the version changes or the receiver restarts.
	Last string `json:"last,omitempty"`
	// Installs has the last success of each file, by installName: see maxFollowed.
	Installs map[string]Install `json:"installs,omitempty"`
}

// An Install identifies a success. The time is only compared for equality, to recognize a reinstall.
type Install struct {
	Digest string `json:"digest"`
	Time   int64  `json:"time,omitempty"`
	// IsCause means that the change from Trail.Before is attributed to this file.
	IsCause bool `json:"cause,omitempty"`
	// Led is the version to which this install, or the reboot after it, has changed, as DIGEST/TAG. Recorders do not set it.
	Led string `json:"led,omitempty"`
}

// Fallback returns Behind if the running version has returned to one from before the last install. It returns
// UnknownLag if that may have been the purpose of the install, as in a rollback to the factory firmware, if the
// device has left the version that its install has proven, or if the evidence is lost.
func (t *Trail) Fallback() Lag {
	isEarlier := hasWord(t.Earlier, Tag(t.Running)) && !hasWord(t.Later, Tag(t.Running))
	hasNoResult := func(digest string) bool { return !strings.Contains(t.Results, digest+"/") }
	switch {
	case t.IsAstray && t.Running != t.Before && slices.ContainsFunc(t.causes(), hasNoResult):
		return UnknownLag
	case t.IsAstray, t.HasLeft && (t.Running == t.Before || isEarlier):
		return Behind
	case t.IsLost, t.Proven != "" && t.Running != t.Proven:
		return UnknownLag
	}
	return UpToDate
}

// causes returns the digests that the running version may follow. Until an install is seen, that is all of them.
func (t *Trail) causes() (digests []string) {
	for _, install := range t.Installs { // in any order
		if install.IsCause || t.Before == "" {
			digests = append(digests, install.Digest)
		}
	}
	slices.Sort(digests)
	return digests
}

// withVersions adds words to a list. At the limit, the first one stays, because it may be the factory image.
func withVersions(list, added string) string {
	words := strings.Fields(list)
	for word := range strings.FieldsSeq(added) {
		if !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	if excess := len(words) - maxPast; excess > 0 {
		words = slices.Delete(words, 1, 1+excess)
	}
	return strings.Join(words, " ")
}

// Observe applies the next report. running is empty if it is unknown.
func (t *Trail) Observe(items []Item, hasCommand bool, running string) {
	t.observe(items, hasCommand, running, slices.ContainsFunc(items, func(item Item) bool { return item.State == Waiting }))
}

func (t *Trail) observe(items []Item, hasCommand bool, running string, isPending bool) {
	if t.Earlier == "" && t.Before != "" { // Release 0.7.0 has stored this trail.
		t.Earlier = Tag(t.Before)
	}
	hasChanged := running != "" && running != t.Running
	installs := t.installsOf(items, hasCommand)
	isCause := map[string]bool{}
	hasReinstall := false
	for name, next := range installs { // in any order
		last := t.Installs[name]
		isReinstall := next.Digest == last.Digest && next.Time != last.Time
		// Once the version is known to follow the firmware, a configuration file must not hide its fallback.
		isUnrelated := (t.HasLeft || t.IsAstray) && !last.IsCause && !hasChanged
		isUpdate := next.Digest != last.Digest && !isUnrelated
		if next.Digest != last.Digest && t.Running == t.Proven {
			t.Proven = ""
		}
		// A repair has worked only once the version changes, and repeating the cause leads to no other version.
		isKnown := t.Fallback() != UpToDate || (t.HasLeft && last.IsCause)
		if isUpdate || (isReinstall && !isKnown) {
			isCause[name] = true
		}
		hasReinstall = hasReinstall || isReinstall
	}
	if len(isCause) > 0 && t.Running != "" {
		mayAwaitReboot := !t.HasLeft && !hasChanged
		for name, install := range installs { // in any order
			install.IsCause = isCause[name] || (install.IsCause && mayAwaitReboot)
			installs[name] = install
		}
		t.Earlier = withVersions(t.Earlier, t.Later)
		t.Later = ""
		t.Proven = ""
		t.Before = t.Running
		t.HasLeft = false
		t.IsAstray = false
	}
	t.Installs = installs
	// A command that verifies a rollback after the reboot is pending while the old version already runs.
	if running != "" && !isPending {
		t.settle(running, len(isCause) > 0)
	}
	t.IsLost = t.IsLost && !hasReinstall && !t.HasLeft
}

// settle records the running version. cameWithInstall means that it was reported together with a command's success.
func (t *Trail) settle(running string, cameWithInstall bool) {
	t.Running = running
	tag, causes := Tag(running), t.causes()
	isResult := slices.ContainsFunc(causes, func(digest string) bool { return hasWord(t.Results, digest+"/"+tag) })
	isExplained := isResult || cameWithInstall || !hasWord(t.Earlier, tag)
	switch {
	case running == t.Before:
		t.IsAstray = t.IsAstray && !isResult
	case !t.HasLeft && !isExplained:
		t.IsAstray = true
	case !t.HasLeft, t.Fallback() == UpToDate:
		t.IsAstray = false
		t.Later = withVersions(t.Later, tag)
		t.HasLeft = t.Before != ""
		if cameWithInstall && t.HasLeft {
			t.Proven = running
		}
		if !isResult {
			for _, digest := range causes {
				t.Results = joinLast(append(strings.Fields(t.Results), digest+"/"+tag), maxResults)
			}
		}
	}
}

func installName(f File) string { return Tag(f.Group + "/" + f.Name) }

// installsOf returns t.Installs, updated with a report.
func (t *Trail) installsOf(items []Item, hasCommand bool) map[string]Install {
	installs := map[string]Install{}
	for i := range items {
		item := &items[i]
		name := installName(item.File)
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
	byCause := map[bool][]string{}
	for name, install := range t.Installs { // in any order
		if _, isListed := installs[name]; !isListed {
			byCause[install.IsCause] = append(byCause[install.IsCause], name)
		}
	}
	slices.Sort(byCause[true])
	slices.Sort(byCause[false])
	omitted := append(byCause[true], byCause[false]...)
	for _, name := range omitted[:min(len(omitted), max(0, maxFollowed-len(installs)))] {
		installs[name] = t.Installs[name]
	}
	return installs
}
