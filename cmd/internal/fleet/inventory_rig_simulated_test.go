//go:build long && linux

package fleet

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	flashSize   = 10_000 // the largest file that a rigged device stores, in bytes
	installTime = 4 * time.Second
)

// fullDisk makes the writes of a program to some of its open files fail, without root: it points their
// descriptors at /dev/full.
type fullDisk struct {
	mu     sync.Mutex
	isFull bool
	paths  []string
	saved  map[int]int // a duplicate of each replaced descriptor
}

// attach names the files of a program that has just opened them. It must call detach before it closes them.
func (d *fullDisk) attach(paths ...string) {
	d.mu.Lock()
	d.paths = paths
	isFull := d.isFull
	d.mu.Unlock()
	d.set(isFull)
}

// detach forgets the files, which stay unwritable if they are.
func (d *fullDisk) detach() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, saved := range d.saved {
		_ = unix.Close(saved) // it was not used
	}
	d.saved = nil
	d.paths = nil
}

func (d *fullDisk) set(isFull bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isFull = isFull
	for fd, saved := range d.saved {
		check.Must(0, errors.Join(unix.Dup3(saved, fd, unix.O_CLOEXEC), unix.Close(saved)))
	}
	d.saved = map[int]int{}
	if !isFull {
		return
	}
	full := check.Must(os.OpenFile("/dev/full", os.O_WRONLY, 0))
	defer full.Close()
	for _, entry := range check.Must(os.ReadDir("/proc/self/fd")) {
		open, err := os.Stat("/proc/self/fd/" + entry.Name())
		for _, path := range d.paths {
			if wanted, _ := os.Stat(path); err == nil && os.SameFile(open, wanted) {
				d.saved[check.Must(strconv.Atoi(entry.Name()))] = 0
			}
		}
	}
	for fd := range d.saved {
		d.saved[fd] = check.Must(unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0))
		check.Must(0, unix.Dup3(int(full.Fd()), fd, unix.O_CLOEXEC))
	}
}

// rigged is a host whose disk can fill up.
type rigged struct {
	*fleetHost
	name string
	home string // a link to its directory, whose path changes with each crash
	disk fullDisk
	// bootsInto, if not empty, is the version that a device runs after its next start.
	bootsInto      string
	losesInboxOnce bool

	recorder atomic.Pointer[Recorder]
}

func (f *fleet) rig(name string) *rigged {
	h := &rigged{name: name, home: filepath.Join(f.t.TempDir(), "home")}
	f.t.Cleanup(h.disk.detach)
	return h
}

func (h *rigged) moveIn(dir string) error {
	_ = os.Remove(h.home) // at first there is none
	return errors.Join(os.Symlink(dir, h.home), os.MkdirAll(h.path("inbox"), 0o777))
}

func (h *rigged) path(name string) string { return filepath.Join(h.home, name) }

// halt ends the program with a method of its host.
func (h *rigged) halt(how func()) {
	h.disk.detach()
	how()
}

func (f *fleet) riggedRecorder(name string) *rigged {
	h := f.rig(name)
	h.fleetHost = f.start(f.Config(name), func(ctx context.Context, m *service.Mesh, dir string) error {
		path := filepath.Join(dir, "fleet")
		recorder, err := NewRecorder(ctx, m, path)
		if err != nil {
			return err
		}
		h.disk.attach(path)
		h.recorder.Store(recorder)
		return recorder.Run(ctx, func() error { return nil })
	})
	return h
}

// metric returns the value of a recorder's metric for a device, or "" if it is omitted.
func (h *rigged) metric(name, device string) string {
	r := h.recorder.Load()
	page := fleetMetrics(hooks.Guard(h.mesh.Load().Node()), r.Fleet(), r.IsUnsaved())
	if device != "" {
		name += `\{device="` + device + `".*`
	}
	if match := regexp.MustCompile(`(?m)^zyre_` + name + ` (\d+)$`).FindSubmatch(page); match != nil {
		return string(match[1])
	}
	return ""
}

// deviceOptions configure a rigged device.
type deviceOptions struct {
	from       []string
	onlyStores bool                        // it has no command
	losesInbox bool                        // at each start
	installed  func(label string, ok bool) // called when the command ends
}

// riggedDevice starts a receiver whose command takes installTime, and fails for a label that begins with "bad".
// After a success, the device runs that version.
func (f *fleet) riggedDevice(name string, opt deviceOptions) *rigged {
	h := f.rig(name)
	cfg := f.deviceConfig(name)
	cfg.Groups = append(cfg.Groups, rollout.DirsGroup)
	if opt.onlyStores {
		cfg.Headers[rollout.Header] = rollout.Stores
	}
	h.fleetHost = f.start(cfg, func(ctx context.Context, m *service.Mesh, dir string) error {
		if opt.losesInbox || h.losesInboxOnce {
			h.losesInboxOnce = false
			_ = os.RemoveAll(filepath.Join(dir, "inbox")) // a failure shows in the test's result
		}
		if err := h.moveIn(dir); err != nil {
			return err
		}
		if h.bootsInto != "" {
			check.Must(0, os.WriteFile(h.path("version"), []byte(h.bootsInto), 0o666))
			h.bootsInto = ""
		}
		inbox := h.path("inbox")
		r := transfer.Receiver{Dir: inbox, VersionFile: h.path("version")}
		r.Embedded = func() {
			h.disk.attach(filepath.Join(inbox, rollout.RecordsName), filepath.Join(inbox, rollout.JournalName))
		}
		if !opt.onlyStores {
			r.Command = &rollout.Command{Args: []string{"install"}, Inbox: inbox, Stdout: io.Discard, Stderr: io.Discard}
			r.Command.Execute = func(_ context.Context, c *execute.Command) error { return runInstall(ctx, dir, c, opt.installed) }
		}
		r.Drain.Prepare(ctx, io.Discard)
		options := content.Options{Inbox: inbox, From: opt.from}
		options.Room.File = flashSize
		hooks.Of(&options).Preserve = true
		return r.Run(ctx, m, options, transfer.NewPrinter(console.NewPrinter(io.Discard, false), io.Discard))
	})
	return h
}

func runInstall(ctx context.Context, dir string, c *execute.Command, installed func(string, bool)) (err error) {
	if clock.Sleep(ctx, installTime) != nil {
		return execute.ErrStopped
	}
	label := labelOf(check.Must(io.ReadAll(c.Stdin)))
	if strings.HasPrefix(label, "bad") {
		err = errors.New("locked")
	} else {
		err = os.WriteFile(filepath.Join(dir, "version"), []byte(label), 0o666)
	}
	if installed != nil {
		installed(label, err == nil)
	}
	return err
}

// imageOf returns the content of a version. It is too large for a device if the label begins with "big".
func imageOf(label string) []byte {
	if strings.HasPrefix(label, "big") {
		return []byte(label + strings.Repeat(" ", flashSize))
	}
	return []byte(label)
}

func labelOf(image []byte) string { return strings.TrimSpace(string(image)) }

// publisher returns a program that publishes a version as "fw", and writes its output as JSON. prepare may
// return another path to publish.
func (f *fleet) publisher(opt publish.Options, out io.Writer, prepare func(dir string) string) program {
	return func(ctx context.Context, m *service.Mesh, dir string) error {
		path := filepath.Join(dir, "fw")
		if err := os.WriteFile(path, imageOf(opt.Label), 0o666); err != nil {
			return err
		}
		if prepare != nil {
			path = prepare(dir)
		}
		opt.HasLabel = true
		opt.Wait = cmp.Or(opt.Wait, 3*time.Second)
		opt.ToTimeout = opt.Wait
		opt.Stderr = cmp.Or(opt.Stderr, io.Discard)
		job, err := publish.NewJob([]string{path}, opt)
		if err != nil {
			return err
		}
		mtu := pathmtu.Start(m.Node(), func(*pathmtu.Hole) {})
		defer mtu.Stop()
		printer := transfer.NewPrinter(console.NewPrinter(out, true), io.Discard)
		if opt.To != "" {
			return job.RunTo(ctx, m, mtu, printer)
		}
		return job.Run(ctx, m, mtu, printer)
	}
}

func (f *fleet) publisherConfig() zyre.Config {
	cfg := f.Config(meshtest.Owner)
	cfg.Headers = map[string]string{rollout.Header: rollout.AsksAll}
	cfg.Groups = []string{rollout.NumbersGroup}
	return cfg
}
