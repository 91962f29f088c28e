package chat

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/files"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/filecopy"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// chatFiles are the files of a chat. Its methods are called by the goroutine of the chat.
type chatFiles struct {
	node    *zyre.Node
	inbox   string // "" for none
	options content.Options
	events  *files.TransferEvents
	content *content.Content // nil until it is needed
	mesh    *service.Mesh    // nil without an inbox
	end     func()           // ends what peers send to this node alone
	arrived map[string]bool  // by the name of each published file: its last transfer has succeeded
}

// attach begins to publish and to receive, unless that has begun.
func (f *chatFiles) attach() error {
	if f.content != nil {
		return nil
	}
	if f.inbox != "" {
		if err := files.MakeInbox(f.inbox); err != nil {
			return err
		}
	}
	var err error
	if f.content, err = content.Attach(f.node, f.options); err != nil || f.inbox == "" {
		return err
	}
	if f.mesh, err = service.Attach(f.node, service.Options{}); err != nil {
		return err
	}
	f.end, err = files.TakeOffers(f.mesh, f.content)
	return err
}

// close ends publishing and receiving. The user gets no more notices about files.
func (f *chatFiles) close() error {
	close(f.events.Ended)
	if f.content == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), cli.CloseTimeout)
	defer cancel()
	var err error
	if f.end != nil {
		f.end()
	}
	if f.mesh != nil {
		err = f.mesh.Close(ctx)
	}
	return errors.Join(err, f.content.Close(ctx))
}

// longCopy is the size, in bytes, from which the user is told that the chat waits for a copy.
const longCopy = 100_000_000

// file publishes a copy of a file to the current group.
func (c *chat) file(ctx context.Context, path string) {
	switch {
	case path == "":
		c.note("Which file? /file PATH")
		return
	case c.group == "":
		c.note("You are in no group. /join one.")
		c.unsent++
		return
	}
	path = typedPath(path)
	size, err := files.Publishable(path)
	if err == nil {
		err = c.files.attach()
	}
	if err == nil && size >= longCopy {
		c.note("Copying %s, to send it as it is now.", cli.SizeText(size))
	}
	if err == nil {
		err = filecopy.Publish(ctx, c.files.content, c.group, path, filepath.Base(path))
	}
	if err != nil {
		c.note("Not sent: %s", cli.Escape(err.Error()))
		c.unsent++
		return
	}
	c.files.arrived[filepath.Base(path)] = false
	c.note("%s goes to everybody in %s who has an --inbox, as long as you are here.", cli.Escape(filepath.Base(path)), cli.Escape(c.group))
}

// typedPath is a path as people type it, with ~ for their home, and as terminals write it
// when a file is dropped on them: in quotes, or with backslashes before blanks.
func typedPath(path string) string {
	if _, err := os.Lstat(path); err == nil {
		return path
	}
	if n := len(path); n > 1 && path[0] == path[n-1] && strings.IndexByte(`'"`, path[0]) >= 0 {
		return cli.ExpandHome(path[1 : n-1])
	}
	if filepath.Separator == '/' {
		path = escaped.ReplaceAllString(path, "$1")
	}
	return cli.ExpandHome(path)
}

var escaped = regexp.MustCompile(`\\(.)`)

// seeFile tells the user what has happened to a file.
func (c *chat) seeFile(ev *content.Event) {
	if c.out.JSON {
		c.out.Object(files.JSONTransferOf(ev))
		_ = c.out.Flush() // a closed pipe ends the process by signal
	}
	name := cli.Escape(ev.File.Path)
	switch ev.Kind {
	case content.Delivered:
		c.note("%s sends %s (%s): it is in %s", c.label(ev.Name, ev.Peer), name, cli.SizeText(ev.File.Size), cli.Escape(ev.Path))
	case content.Retracted:
		c.note("%s has taken back %s", c.label(ev.Name, ev.Peer), name)
	case content.Sent:
		c.files.arrived[ev.File.Path] = true
		c.note("sent %s", files.TransferLine(ev))
	case content.Failed:
		what := "received"
		if ev.Remote.IsValid() {
			what = "sent"
			c.files.arrived[ev.File.Path] = false
		} else if ev.File.Deleted {
			what = "removed"
		}
		c.note("not %s: %s", what, files.TransferLine(ev))
	}
}

// offered tells a user without an inbox, once, that a member of the same group sends
// files.
func (c *chat) offered(who string, v *chatPeer, groups []string) {
	if c.files.inbox != "" || v.sends || len(v.groups) == 0 || !slices.ContainsFunc(groups, tellsOfFiles) {
		return
	}
	v.sends = true
	c.note("%s sends files. To get them, chat with --inbox FOLDER.", who)
}

// tellsOfFiles reports whether only package content uses a group, to announce files.
func tellsOfFiles(group string) bool {
	return strings.HasPrefix(group, content.Prefix) || strings.HasPrefix(group, content.GroupPrefix)
}
