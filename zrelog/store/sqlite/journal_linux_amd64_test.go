package sqlite_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// refuseSharedMappings makes mmap with MAP_SHARED fail in this process, as on JFFS2.
func refuseSharedMappings(t *testing.T) {
	const load = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS
	filter := []unix.SockFilter{
		{Code: load, K: 0}, // the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_MMAP, Jf: 3},
		{Code: load, K: 40}, // its flags
		{Code: unix.BPF_JMP | unix.BPF_JSET, K: unix.MAP_SHARED, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EINVAL)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC, uintptr(unsafe.Pointer(&program)))
	if err != nil || errno != 0 {
		t.Skip("needs seccomp:", err, errno)
	}
}

func post(t *testing.T, f *boxfile.File, key string) error {
	return f.Commit(t.Context(), func(tx *boxfile.Tx) error { return tx.Insert(&boxfile.Letter{Key: key}) })
}

func report(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}

func openLog(t *testing.T, path string) error {
	log, err := sqlite.Open(t.Context(), path, sqlite.Options{})
	if err != nil {
		return err
	}
	return log.Close()
}

func TestWithoutSharedMappings(t *testing.T) {
	if os.Getenv("ZYRE_TEST_CHILD") == "" { // A filter cannot be removed, so it gets its own process.
		child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "ZYRE_TEST_CHILD=1")
		out, err := child.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if bytes.Contains(out, []byte("--- SKIP")) {
			t.Skipf("%s", out)
		}
		return
	}
	disk, flash := t.TempDir(), t.TempDir()
	report(t, openLog(t, filepath.Join(disk, "copied.log")))
	report(t, boxfile.Use(t.Context(), filepath.Join(disk, "copied.db"), func(f *boxfile.File) error {
		return errors.Join(post(t, f, "only in the log"), os.CopyFS(flash, os.DirFS(disk)))
	}))
	refuseSharedMappings(t)

	report(t, openLog(t, filepath.Join(flash, "copied.log")))
	report(t, openLog(t, filepath.Join(flash, "new.log")))
	report(t, boxfile.Use(t.Context(), filepath.Join(flash, "copied.db"), func(f *boxfile.File) error {
		_, err := f.Status("only in the log")
		return errors.Join(err, post(t, f, "another"))
	}))
	var programs sync.WaitGroup
	for program := range 4 {
		programs.Go(func() {
			report(t, boxfile.Use(t.Context(), filepath.Join(flash, "new.db"), func(f *boxfile.File) error {
				for letter := range 10 {
					key := fmt.Sprint(program, letter)
					report(t, post(t, f, key))
					_, err := f.Status(key)
					report(t, err)
				}
				return nil
			}))
		})
	}
	programs.Wait()
}
