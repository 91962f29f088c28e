package rollout

import (
	"errors"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
)

// maxVersionRead is the number of bytes that are read from the start of a version file.
const maxVersionRead = 4096

// versionFile is the file of "zyre receive --version-file".
type versionFile struct {
	path string // empty if there is none

	mu      sync.Mutex   // held while the file is read; locked before Receiver.mu
	version string       // guarded by mu; the result of the last read
	problem string       // guarded by mu; why the last read failed
	trail   engine.Trail // guarded by mu
}

// running reads the version that the device is running, or returns "" if that is unknown. It wakes the
// recorders' calls if the version has changed.
func (r *Receiver) running() (version string, fallback engine.Lag) { return r.observe(nil, func() {}) }

// observe is like running, but first applies an input that has installed some files. No other observation can
// come in between, which would take a rollback for a fallback.
func (r *Receiver) observe(installed []engine.File, input func()) (version string, fallback engine.Lag) {
	f := &r.versionFile
	if f.path == "" {
		r.apply(input)
		return "", engine.UpToDate
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	version, err := readVersion(f.path)
	if err == nil {
		f.problem = ""
	} else if err.Error() != f.problem {
		f.problem = err.Error()
		r.log.Warn("cannot read the version file, so the running version is unknown", "file", f.path, "error", err)
	}
	r.apply(func() {
		input()
		fallback = r.engine.Observe(&f.trail, version, installed)
		if f.trail.Running != "" {
			r.engine.StoreTrail(string(Encode(&f.trail)))
		}
	})
	if version != f.version {
		f.version = version
		r.apply(r.changed.Broadcast)
	}
	return version, fallback
}

// markDisplaced sets engine.Update.Instead in the updates of a query about files.
func (r *Receiver) markDisplaced(files []engine.File, updates []engine.Update) {
	if !slices.ContainsFunc(updates, func(u engine.Update) bool { return u.State == engine.OK }) {
		return
	}
	if version, _ := r.running(); version == "" {
		return
	}
	f := &r.versionFile
	f.mu.Lock()
	defer f.mu.Unlock()
	displaced := f.trail.Displaced(files)
	for i, u := range updates {
		if u.State == engine.OK && slices.Contains(displaced, files[u.Index]) {
			updates[i].Instead = f.trail.Running
		}
	}
}

// runningFor is like running, but returns "" unless the caller may publish some file to this receiver.
func (r *Receiver) runningFor(call *service.Request) (version string, fallback engine.Lag) {
	if !r.inbox.Shows(call.Caller, call.CallerKey, hooks.File{}) {
		return "", engine.UpToDate
	}
	return r.running()
}

// readVersion returns the first line of a file as a label. It does not reject a file that is large or not
// text, because the version may be the header of an image, or a string in the device tree that ends with a zero.
func readVersion(path string) (string, error) {
	if err := fileguard.CheckPath(path); err != nil { // It may be in the inbox.
		return "", err
	}
	file, err := disk.OpenShared(path)
	if err != nil {
		return "", err
	}
	defer file.Close() // it was only read
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
		return "", errors.Join(errors.New("it is not a regular file"), err)
	}
	head, err := io.ReadAll(io.LimitReader(file, maxVersionRead))
	if err != nil {
		return "", err
	}
	text := string(textfile.ToUTF8(head))
	if end := strings.IndexAny(text, "\n\r\x00"); end >= 0 {
		if end <= 1 && text[end] == 0 && strings.Trim(text[end:], "\x00") != "" {
			return "", errors.New("it has a zero byte at its start: save the file as UTF-8") // One character would pass for the version.
		}
		text = text[:end]
	}
	if text = strings.TrimSpace(text); text == "" {
		return "", errors.New("its first line is empty")
	}
	return engine.CleanLabel(text), nil
}
