package chat

import (
	"fmt"
	"strings"
	"unicode/utf16"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

const (
	runKey = `Software\Microsoft\Windows\CurrentVersion\Run`
	// approvalKey has a value for each item of runKey that the user has switched in the system's settings.
	approvalKey = `Software\Microsoft\Windows\CurrentVersion\Explorer\StartupApproved\Run`
	// maxCommand is the length of the longest command that Windows runs from runKey.
	maxCommand = 260
)

func quote(word string) string { return windows.EscapeArg(word) }

// unquote reverses quote for the path of a file, which contains no quotes.
func unquote(word string) string { return strings.Trim(word, `"`) }

// isBlocked reports whether the user has turned the item off in the system's settings.
func (item LoginItem) isBlocked() bool {
	var state []byte
	err := withKey(approvalKey, func(key registry.Key) (err error) {
		state, _, err = key.GetBinaryValue(string(item))
		return err
	})
	const disabledBit = 1
	return err == nil && len(state) > 0 && state[0]&disabledBit != 0
}

// allow undoes what isBlocked reports.
func (item LoginItem) allow() error {
	if !item.isBlocked() {
		return nil
	}
	return withKey(approvalKey, func(key registry.Key) error { return key.DeleteValue(string(item)) })
}

func withKey(path string, use func(registry.Key) error) error {
	if !cli.MayUseDesktop {
		return registry.ErrNotExist
	}
	key, _, err := registry.CreateKey(registry.CURRENT_USER, path, registry.QUERY_VALUE|registry.SET_VALUE)
	if err != nil {
		return err
	}
	defer key.Close()
	return use(key)
}

func (item LoginItem) write(command string) error {
	if length := len(utf16.Encode([]rune(command))); length > maxCommand {
		return fmt.Errorf("the command has %d characters, but Windows allows %d at login: use shorter paths or fewer options", length, maxCommand)
	}
	return withKey(runKey, func(key registry.Key) error { return key.SetStringValue(string(item), command) })
}

func (item LoginItem) read() (command string, err error) {
	err = withKey(runKey, func(key registry.Key) (err error) {
		command, _, err = key.GetStringValue(string(item))
		return err
	})
	return command, err
}

func (item LoginItem) remove() error {
	return withKey(runKey, func(key registry.Key) error { return key.DeleteValue(string(item)) })
}

// CloseConsole closes the console window that Windows opens for a login item. If it returns true, the
// process must no longer write to standard output or standard error.
func CloseConsole() bool {
	closed, _, _ := windows.NewLazySystemDLL("kernel32.dll").NewProc("FreeConsole").Call()
	return closed != 0
}
