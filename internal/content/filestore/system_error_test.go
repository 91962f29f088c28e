package filestore

import (
	"runtime"
	"strings"
	"syscall"
	"testing"
)

func TestInotifyErrorsIdentifyTheLimit(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has inotify")
	}
	for errno, setting := range map[syscall.Errno]string{
		syscall.ENOSPC: "fs.inotify.max_user_watches", syscall.EMFILE: "fs.inotify.max_user_instances", syscall.EACCES: "",
	} {
		if err := nameLimit(errno); !strings.Contains(err.Error(), setting) || setting == "" && err != error(errno) {
			t.Errorf("%v: %v", errno, err)
		}
	}
}
