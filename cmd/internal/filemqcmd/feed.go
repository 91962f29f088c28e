package filemqcmd

import (
	"context"

	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq"
)

// fileFeed passes events from a server or client to the printer.
type fileFeed struct {
	*transfer.QueueOf[filemq.Event]
}

func newFileFeed() *fileFeed { return &fileFeed{transfer.NewQueueOf(isFileResult)} }

func isFileResult(ev filemq.Event) bool {
	return ev.Kind == filemq.Delivered || ev.Kind == filemq.Deleted
}

// end unblocks Notify. The printer calls it when it stops.
func (f *fileFeed) end() { close(f.Ended) }

// follow calls see for each event until ctx is done, or see returns an error.
func (f *fileFeed) follow(ctx context.Context, see func(*filemq.Event) error) error {
	defer f.end()
	for {
		select {
		case ev := <-f.Events:
			if err := see(&ev); err != nil {
				return err
			}
		case <-ctx.Done():
			for range len(f.Events) { // The output may be slow.
				ev := <-f.Events
				if err := see(&ev); err != nil {
					return err
				}
			}
			return nil
		}
	}
}
