package chat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/chat/web"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// reopenTimeout limits the wait for a chat that holds the state directory while it is starting or exiting.
	reopenTimeout = 10 * time.Second
	// browserTimeout is how long ShowWindow waits for the browser to fail. Some keep running when they succeed.
	browserTimeout = 3 * time.Second
)

// StartOrReopen is like talk.Start. If another chat is using the state directory, it returns no chat, but a
// one-time URL of that chat's window.
func StartOrReopen(ctx context.Context, cfg zyre.Config, opt talk.Options) (core *talk.Chat, url string, err error) {
	opt.Exclusive = true
	waiting, cancel := context.WithTimeout(ctx, reopenTimeout)
	defer cancel()
	for {
		core, err = talk.Start(ctx, cfg, opt)
		inUse, ok := errors.AsType[*talk.InUseError](err)
		if !ok {
			return core, "", err
		}
		if url, err = web.Reopen(waiting, inUse.Dir); err == nil {
			return nil, url, nil
		}
		if lifecycle.Pause(waiting, pollInterval) != nil {
			return nil, "", fmt.Errorf("%w, but its window cannot be opened (%v): quit that chat, or choose another directory with --state", inUse, err)
		}
	}
}

// ShowWindow opens the window of a chat that runs in another process, or prints its URL as JSON.
func ShowWindow(url string, opt Options) error {
	out := console.NewPrinter(opt.Stdout, opt.JSON)
	fmt.Fprintln(opt.Stderr, "The chat is already running, and keeps the options that it was started with.")
	if opt.JSON {
		printWindow(out, url)
		return out.Flush()
	}
	select {
	case err := <-startBrowser(url):
		if err != nil {
			_, err = io.WriteString(opt.Stdout, browserFailure(url, err)+"\n")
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
