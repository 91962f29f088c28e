package chat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// reopenTimeout limits the wait for a chat that holds the state directory while it is starting or exiting.
	reopenTimeout = 10 * time.Second
	// browserTimeout is how long ShowWindow waits for the browser to fail. Some keep running when they succeed.
	browserTimeout = 3 * time.Second
)

// StartOrReopen is like talk.Start. If another chat is using the state directory, it returns no chat, but
// one-time URLs of that chat's window.
func StartOrReopen(ctx context.Context, cfg zyre.Config, opt talk.Options) (core *talk.Chat, links web.Links, err error) {
	opt.Exclusive = true
	waiting, cancel := context.WithTimeout(ctx, reopenTimeout)
	defer cancel()
	for {
		core, err = talk.Start(ctx, cfg, opt)
		inUse, ok := errors.AsType[*talk.InUseError](err)
		if !ok {
			return core, web.Links{}, err
		}
		if links, err = web.Reopen(waiting, inUse.Dir); err == nil {
			return nil, links, nil
		}
		if clock.Sleep(waiting, pollInterval) != nil {
			return nil, web.Links{}, reopenFailure(inUse, err)
		}
	}
}

// ShowRunning calls ShowWindow for the first of dirs in which a chat is running, if there is one.
func ShowRunning(ctx context.Context, dirs []string, opt Options) (isRunning bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, reopenTimeout)
	defer cancel()
	for {
		i := slices.IndexFunc(dirs, talk.IsRunning)
		if i < 0 {
			return false, nil
		}
		links, err := web.Reopen(ctx, dirs[i])
		if err == nil {
			return true, ShowWindow(links, opt)
		}
		if clock.Sleep(ctx, pollInterval) != nil {
			return true, reopenFailure(&talk.InUseError{Dir: dirs[i]}, err)
		}
	}
}

func reopenFailure(inUse *talk.InUseError, err error) error {
	return fmt.Errorf("%w, but its window cannot be opened (%v): quit that chat, or choose another directory with --state", inUse, err)
}

// ShowWindow opens the window of a chat that runs in another process, or prints its URL as JSON.
func ShowWindow(links web.Links, opt Options) error {
	out := console.NewPrinter(opt.Stdout, opt.JSON)
	fmt.Fprintln(opt.Stderr, "The chat is already running, and keeps the options that it was started with.")
	if opt.Background {
		return nil
	}
	if opt.JSON {
		printWindow(out, links.Private)
		return out.Flush()
	}
	select {
	case err := <-startBrowser(links.Browser):
		if err != nil {
			_, err = io.WriteString(opt.Stdout, browserFailure(links, opt, err)+"\n")
		}
		return err
	case <-time.After(browserTimeout):
		return nil
	}
}

func printWindow(out *console.Printer, url string) {
	out.Object(struct {
		Type string `json:"type"`
		URL  string `json:"url"`
	}{"WINDOW", url})
}
