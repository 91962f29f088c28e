package execute

import (
	"errors"
	"fmt"
	"os/exec"
	"unsafe"

	"golang.org/x/sys/windows"
)

// These are the exit codes of processes that zyre or a guard has killed.
const (
	codeKilled  = 137 // as after SIGKILL
	codeOverdue = 0x2000_0089
)

var resumeProcess = windows.NewLazySystemDLL("ntdll.dll").NewProc("NtResumeProcess")

// A jobObject holds processes and all their descendants. Windows kills them when its last handle
// is closed.
type jobObject windows.Handle

func newJobObject() (jobObject, error) {
	handle, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0, err
	}
	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(handle, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err != nil {
		return 0, errors.Join(err, windows.CloseHandle(handle))
	}
	return jobObject(handle), nil
}

// start starts a command that is created suspended, and lets it run once it is in the job.
func (j jobObject) start(cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	var joinErr error
	err := cmd.Process.WithHandle(func(process uintptr) {
		joinErr = windows.AssignProcessToJobObject(windows.Handle(j), windows.Handle(process))
		if joinErr != nil {
			return
		}
		if status, _, _ := resumeProcess.Call(process); status != 0 {
			joinErr = windows.NTStatus(status)
		}
	})
	if err = errors.Join(err, joinErr); err != nil {
		_ = cmd.Process.Kill() // It has not begun to run.
		_ = cmd.Wait()
		return fmt.Errorf("putting the command into a Job Object: %w", err)
	}
	return nil
}

func (j jobObject) hasProcesses() bool {
	var accounts struct { // JOBOBJECT_BASIC_ACCOUNTING_INFORMATION
		_      [4]int64
		_      [2]uint32
		active uint32
		_      uint32
	}
	err := windows.QueryInformationJobObject(windows.Handle(j), windows.JobObjectBasicAccountingInformation,
		uintptr(unsafe.Pointer(&accounts)), uint32(unsafe.Sizeof(accounts)), nil)
	return err == nil && accounts.active > 0
}

func (j jobObject) kill(code uint32) {
	_ = windows.TerminateJobObject(windows.Handle(j), code) // Closing the job kills them too.
}

func (j jobObject) close() { _ = windows.CloseHandle(windows.Handle(j)) }
