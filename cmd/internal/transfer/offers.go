package transfer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
)

// Publishable returns the size of a file, or an error if it cannot be published.
func Publishable(file string) (size int64, err error) {
	info, err := os.Stat(file)
	switch {
	case file == "":
		return 0, errors.New("the file name is empty")
	case errors.Is(err, fs.ErrNotExist):
		return 0, fmt.Errorf("%s: there is no such file", file)
	case err != nil:
		return 0, err
	case info.IsDir():
		return 0, fmt.Errorf("%s is a directory, not a file", file)
	case !info.Mode().IsRegular():
		return 0, fmt.Errorf("%s is not a regular file", file)
	}
	return info.Size(), nil
}

// SelectiveHeader marks a receiver with --from. It connects only to the publishers that it lists,
// so other publishers must not report its absence as a network problem.
const SelectiveHeader = naming.SelectiveHeader

// AnswerTimeout is how long a receiver that exits may take to acknowledge files to their senders.
const AnswerTimeout = time.Second

// OfferHooks connect AcceptOffers to "zyre receive".
type OfferHooks struct {
	IsMoved func() bool // reports whether the inbox was moved, and is about to be reopened
	// Answered is called with the reason why an offer is refused, or with "" once its file is stored.
	Answered func(call *service.Request, refusal string)
}

// AcceptOffers accepts the files that peers send only to this node, as "zyre publish --to" does,
// until end is called. on may be nil.
func AcceptOffers(m *service.Mesh, c *content.Content, on *OfferHooks) (end func(), err error) {
	offers, err := m.Serve(content.OfferService, func(ctx context.Context, r *service.Request) ([]byte, error) {
		err := c.Take(ctx, r.Caller, r.Body)
		refusal, isRefused := errors.AsType[*access.Refusal](err)
		reason := ""
		switch {
		case err != nil && on != nil && (errors.Is(err, dirstore.ErrMoved) || on.IsMoved()):
			return nil, service.ErrBusy // the sender repeats the offer, which then reaches the new inbox
		case isRefused:
			return nil, service.Fail(403, refusal.Error())
		case errors.Is(err, filemq.ErrDeclined):
			reason = "declined"
		case errors.Is(err, content.ErrNotTaken):
			reason = strings.TrimPrefix(err.Error(), content.ErrNotTaken.Error()+": ") + rollout.Advice(err)
		case err != nil:
			return nil, err
		}
		if on != nil {
			on.Answered(r, console.WithoutPackages(reason))
		}
		if reason != "" {
			return nil, service.Fail(409, reason)
		}
		return nil, nil
	}, hooks.LayerEndpoint)
	if err != nil {
		return nil, err
	}
	return closer(offers), nil
}

// closer returns a function that gives a service AnswerTimeout to close.
func closer(s *service.Service) func() {
	return func() {
		last, cancel := context.WithTimeout(context.Background(), AnswerTimeout)
		defer cancel()
		_ = s.Close(last) // a sender retries if it gets no response
	}
}

// MakeInbox creates the inbox directory if it does not exist.
func MakeInbox(dir string) error {
	if err := disk.MkdirAll(dir, 0o777); err != nil {
		return fmt.Errorf("inbox: %w", err)
	}
	return nil
}
