package chat

import (
	"context"
	"os"
	"os/exec"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

// appleScript reads the text from the environment, where it is neither code nor visible to other users.
const appleScript = `const text = name => $.NSProcessInfo.processInfo.environment.objectForKey(name).js;
const app = Application.currentApplication();
app.includeStandardAdditions = true;
app.displayNotification(text("CHAT_BODY"), {withTitle: text("CHAT_TITLE")});`

// system uses osascript, because the notification API is available only to application bundles.
type system struct{ onClick func(id uint32) }

func (*system) show(ctx context.Context, note *Notification) error {
	if !cli.MayUseDesktop {
		return ErrNoDesktop
	}
	ctx, cancel := context.WithTimeout(ctx, showTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "/usr/bin/osascript", "-l", "JavaScript", "-e", appleScript)
	cmd.Env = append(os.Environ(), "CHAT_TITLE="+note.Title, "CHAT_BODY="+note.Body)
	return cmd.Run()
}

// hide does nothing, because this interface cannot remove a notification.
func (*system) hide(uint32) {}

func (*system) close() {}
