package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// Files publishes a file of size bytes to n receivers in this process, and prints the throughput
// and the number of copies that each node uploaded. It stores all copies in dir.
func Files(ctx context.Context, out *console.Printer, progress io.Writer, dir string, n int, size int64) (err error) {
	m, err := startMesh(ctx, n+1, "")
	if err != nil {
		return err
	}
	defer m.end()
	path := filepath.Join(dir, "file")
	if err := writeRandomFile(path, size); err != nil {
		return err
	}
	var all []*content.Content
	defer func() {
		for _, c := range all {
			err = errors.Join(err, c.Close(ctx))
		}
	}()
	delivered := make(chan struct{}, n)
	for i, mb := range m.members {
		opt := content.Options{Quiet: -1, Notify: func(ev content.Event) {
			if ev.Kind == content.Delivered {
				delivered <- struct{}{}
			}
		}}
		if i > 0 {
			opt.Inbox = filepath.Join(dir, strconv.Itoa(i))
			if err := disk.OS.Mkdir(opt.Inbox, 0o777); err != nil {
				return err
			}
		}
		c, err := content.Attach(mb.node, opt)
		if err != nil {
			return err
		}
		all = append(all, c)
	}
	_, _ = fmt.Fprintf(progress, "%d nodes connected; publishing %s\n", n+1, usertext.Size(size))
	began := time.Now()
	if err := all[0].Publish(path, "file"); err != nil {
		return err
	}
	for range n {
		select {
		case <-delivered:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	took := time.Since(began)
	most := uint64(0)
	for _, c := range all[1:] {
		most = max(most, c.Stats().PassedBytes)
	}
	printFigure(out, "files_upload", copies(all[0].Stats().SentBytes, size), "copies")
	printFigure(out, "files_upload_others", copies(most, size), "copies")
	printRate(out, "files_rate", float64(n)*float64(size)/1e6, took, "MB/s")
	return nil
}

func copies(bytes uint64, size int64) string {
	return strconv.FormatFloat(float64(bytes)/float64(size), 'f', 2, 64)
}

// writeRandomFile writes a file of random bytes.
func writeRandomFile(path string, size int64) error {
	file, err := disk.OS.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o666)
	if err != nil {
		return err
	}
	noise := rand.NewChaCha8([32]byte{byte(size)})
	_, err = io.CopyN(file, noise, size)
	return errors.Join(err, file.Close())
}
