//go:build !windows

package chat

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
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

var (
	execLine      = regexp.MustCompile(`(?m)^Exec *= *(.*)$`)
	argumentArray = regexp.MustCompile(`(?s)<array>\s*(.*?)\s*</array>`)
	lineBreak     = regexp.MustCompile(`\n\s*`)
	// disablingKey matches what the settings of a desktop add to an item instead of deleting it.
	disablingKey = regexp.MustCompile(`(?m)^Hidden *= *true|^X-\w+-Autostart-enabled *= *false|<key>Disabled</key>\s*<true/>`)
)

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

// unquote reverses quote.
func unquote(word string) string {
	if isMac {
		return html.UnescapeString(strings.TrimSuffix(strings.TrimPrefix(word, "<string>"), "</string>"))
	}
	word = strings.TrimSuffix(strings.TrimPrefix(word, `"`), `"`)
	return strings.NewReplacer("%%", "%", `\\\\`, `\`, `\\`, "").Replace(word)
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

// read returns the item's command, in the form that write accepts.
func (item LoginItem) read() (string, error) {
	pattern := execLine
	if isMac {
		pattern = argumentArray
	}
	text, err := item.content()
	if match := pattern.FindStringSubmatch(text); match != nil {
		return lineBreak.ReplaceAllString(match[1], " "), nil
	}
	return "", err
}

// isBlocked reports whether the user has turned the item off in the system's settings.
func (item LoginItem) isBlocked() bool {
	text, _ := item.content()
	return disablingKey.MatchString(text) || (isMac && item.isDisabledInLaunchd())
}

// allow undoes what isBlocked reports, unless write has done that already.
func (item LoginItem) allow() error {
	if isMac {
		return item.enableInLaunchd()
	}
	return nil
}

func (item LoginItem) content() (string, error) {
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
	return disk.OS.Remove(path)
}

// CloseConsole returns false: only Windows opens a console for a login item.
func CloseConsole() bool { return false }
