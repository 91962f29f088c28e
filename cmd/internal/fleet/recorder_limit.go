package fleet

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

func isFileLimit(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

// ExplainFileLimit adds a remedy if err means that a recorder has too many open files.
func ExplainFileLimit(err error) error {
	if !isFileLimit(err) {
		return err
	}
	return fmt.Errorf("%w: raise the limit (ulimit -n, or LimitNOFILE in a systemd unit); each device needs two", err)
}

// checkFileLimit warns once if the process cannot open another file. The node only counts the connections
// that it could not accept, and their devices look offline.
func (r *Recorder) checkFileLimit() {
	if r.hasHitFileLimit {
		return
	}
	probe, err := os.Open(os.DevNull)
	if err == nil {
		_ = probe.Close() // it was not used
	} else if isFileLimit(err) {
		r.hasHitFileLimit = true
		r.log.Warn("cannot connect to more devices, so some are recorded as offline", "error", ExplainFileLimit(errors.Unwrap(err)))
	}
}
