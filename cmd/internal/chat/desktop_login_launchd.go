//go:build !windows

package chat

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

// launchdTimeout limits a call of launchctl, and the age of its cached answer.
const launchdTimeout = 5 * time.Second

// disabledAgents caches the output of launchctl, because the window asks whenever its list of people changes.
var disabledAgents struct {
	sync.Mutex
	listing []byte
	readAt  time.Time
}

func launchctl(verb, suffix string) ([]byte, error) {
	if !cli.MayUseDesktop {
		return nil, ErrNoDesktop
	}
	ctx, cancel := context.WithTimeout(context.Background(), launchdTimeout)
	defer cancel()
	return exec.CommandContext(ctx, "/bin/launchctl", verb, fmt.Sprintf("gui/%d%s", os.Getuid(), suffix)).Output()
}

func (item LoginItem) isDisabledInLaunchd() bool {
	disabledAgents.Lock()
	listing := disabledAgents.listing
	isStale := time.Since(disabledAgents.readAt) > launchdTimeout
	disabledAgents.Unlock()
	if isStale {
		listing, _ = launchctl("print-disabled", "") // without a desktop session, nothing is known to be disabled
		cacheDisabledAgents(listing, time.Now())
	}
	return item.isListedAsDisabled(listing)
}

func cacheDisabledAgents(listing []byte, readAt time.Time) {
	disabledAgents.Lock()
	defer disabledAgents.Unlock()
	disabledAgents.listing = listing
	disabledAgents.readAt = readAt
}

// isListedAsDisabled reads the output of launchctl print-disabled, whose words depend on the version of macOS.
func (item LoginItem) isListedAsDisabled(listing []byte) bool {
	return regexp.MustCompile(`"` + regexp.QuoteMeta(string(item)) + `" => (disabled|true)`).Match(listing)
}

func (item LoginItem) enableInLaunchd() error {
	_, _ = launchctl("enable", "/"+string(item)) // the check below reports a failure that matters
	cacheDisabledAgents(nil, time.Time{})
	if item.isDisabledInLaunchd() {
		return fmt.Errorf("macOS has disabled %s: allow it in System Settings, under Login Items", item)
	}
	return nil
}
