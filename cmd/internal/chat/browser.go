package chat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// browserCommands returns the commands that may open a URL, in order of preference. browsers is the value of
// BROWSER: a list of commands, separated as in PATH, in which %s stands for the URL.
func browserCommands(browsers, system, url string) (commands [][]string) {
	for _, entry := range filepath.SplitList(browsers) {
		words := strings.Fields(entry)
		if _, err := exec.LookPath(entry); err == nil {
			words = []string{entry} // its path may contain spaces
		}
		if len(words) == 0 {
			continue
		}
		if !slices.ContainsFunc(words, func(word string) bool { return strings.Contains(word, "%s") }) {
			words = append(words, "%s")
		}
		for i := range words {
			words[i] = strings.ReplaceAll(words[i], "%s", url)
		}
		commands = append(commands, words)
	}
	switch {
	case len(commands) > 0:
		return commands
	case system == "darwin":
		return [][]string{{"open", url}}
	case system == "windows":
		return [][]string{{"rundll32", "url.dll,FileProtocolHandler", url}}
	}
	return [][]string{{"xdg-open", url}}
}

// startBrowser opens a URL in the user's browser. The channel receives the result when the command exits,
// which for a browser that was not running yet may be much later.
func startBrowser(url string) <-chan error {
	result := make(chan error, 1)
	commands := browserCommands(os.Getenv("BROWSER"), runtime.GOOS, url)
	go func() {
		var err error
		for _, words := range commands {
			cmd := exec.Command(words[0], words[1:]...)
			detach(cmd)
			if err = cmd.Run(); err == nil {
				break
			}
		}
		result <- err
	}()
	return result
}

// browserFailure returns a notice with a URL that the user can open instead.
func browserFailure(links web.Links, opt Options, err error) string {
	url := links.Private
	if opt.HasNoInput {
		url = links.Browser // the output may end up in the system log, which others can read
	}
	return fmt.Sprintf("Cannot open a browser (%s). Open this single-use link on this machine: %s", console.Escape(err.Error()), url)
}
