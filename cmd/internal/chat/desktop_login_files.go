//go:build !windows

package chat

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

const isMac = runtime.GOOS == "darwin"

const desktopEntry = `[Desktop Entry]
Type=Application
Name=` + appName + `
Icon=zyre-chat
Terminal=false
Exec=%s
`

const launchAgent = `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0"><dict>
<key>Label</key><string>%s</string>
<key>ProgramArguments</key><array> %s </array>
<key>RunAtLoad</key><true/>
</dict></plist>
`

// quote encodes one word of a command. A desktop entry is unescaped twice: as a string, and as a command.
func quote(word string) string {
	if isMac {
		return "<string>" + usertext.XML(word) + "</string>"
	}
	word = strings.ReplaceAll(word, "%", "%%")
	if !strings.ContainsAny(word, " \"'\\><~|&;$*?#()`") {
		return word
	}
	return `"` + strings.NewReplacer(`\`, `\\\\`, `"`, `\\"`, `$`, `\\$`, "`", "\\\\`").Replace(word) + `"`
}

func (item LoginItem) path() (string, error) {
	if isMac {
		home, err := os.UserHomeDir()
		return filepath.Join(home, "Library", "LaunchAgents", string(item)+".plist"), err
	}
	config, err := os.UserConfigDir()
	return filepath.Join(config, "autostart", string(item)+".desktop"), err
}

func (item LoginItem) write(command string) error {
	path, err := item.path()
	if err != nil {
		return err
	}
	if err := disk.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if isMac {
		return disk.SaveBytes(path, 0o600, fmt.Appendf(nil, launchAgent, item, command))
	}
	return disk.SaveBytes(path, 0o600, fmt.Appendf(nil, desktopEntry, command))
}

func (item LoginItem) read() (string, error) {
	path, err := item.path()
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(path)
	return string(text), err
}

func (item LoginItem) remove() error {
	path, err := item.path()
	if err != nil {
		return err
	}
	return os.Remove(path)
}

// CloseConsole returns false: only Windows opens a console for a login item.
func CloseConsole() bool { return false }
