package leasecmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/lease/record"
	"github.com/zyremesh/go-zyre/internal/lease/recordfile"
	"github.com/zyremesh/go-zyre/zre"
)

func newShow() *cobra.Command {
	var file string
	var isRecord, asJSON bool
	cmd := &cobra.Command{
		Use:   "show NAME",
		Short: "Print what a voter has stored",
		Long: `Print the last promise of a voter for the lease NAME. With --record, print its
copy of the lease's record instead: each key, a tab, and its JSON value.

Run it on the voter's machine. It reads the voter's files, whether or not that
is running. One voter's copy may be stale, or contain unconfirmed writes.`,
		Example: `  zyre lease show orders --record`,
		Args:    cli.Wants(1, 1, "NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkName(args[0]); err != nil {
				return err
			}
			path, err := disk.PrepareStore(cmp.Or(file, args[0]+".lease"))
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			if !isRecord {
				return cmp.Or(showPromise(out, path), out.Flush())
			}
			c, err := readRecord(path)
			if err != nil {
				return err
			}
			fmt.Fprintf(cmd.ErrOrStderr(), "zyre: this is one voter's copy from epoch %d, offset %d, which may be stale\n", c.Version.Epoch, c.Version.Offset)
			showRecord(out, c)
			return out.Flush()
		},
	}
	cli.PathVar(cmd.Flags(), &file, "file", "the voter's `file` (default: NAME.lease)")
	cmd.Flags().BoolVar(&isRecord, "record", false, "print the voter's copy of the record")
	cli.JSONVar(cmd.Flags(), &asJSON)
	return cmd
}

func notAVoter(path string) error {
	return fmt.Errorf("%s is not a voter's file: run this in the directory of zyre lease vote, or pass --file", path)
}

func showPromise(out *console.Printer, path string) error {
	const maxSize = 4096
	data, err := textfile.Bytes(path, maxSize, textfile.Anyone)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, textfile.ErrSize) {
		return err
	}
	var promise struct {
		Epoch  uint64 `json:"epoch"`
		Holder string `json:"holder,omitempty"`
	}
	text, _ := textfile.DecodeStored(data) // It is empty after an error.
	_, err = fmt.Sscan(text, new(uint64), &promise.Epoch, &promise.Holder)
	holder, notID := zre.ParseID(promise.Holder)
	if err != nil || notID != nil {
		return notAVoter(path)
	}
	promise.Holder = holder.String()
	if promise.Epoch == 0 {
		promise.Holder = ""
		out.Linef("this voter has made no promise")
	} else {
		out.Linef("this voter last promised epoch %d to %s; that term may have ended", promise.Epoch, promise.Holder)
	}
	out.Object(promise)
	return nil
}

// readRecord returns the copy of the voter whose state is at path.
func readRecord(path string) (*record.Copy, error) {
	c, err := recordfile.Read(path + formats.RecordSuffix)
	switch isMissing := errors.Is(err, fs.ErrNotExist); {
	case isMissing && !exists(path):
		return nil, notAVoter(path)
	case isMissing || (err == nil && c.Version.IsBlank()):
		return nil, errors.New("this voter has no copy of a record: try another voter, unless the lease has none")
	}
	return c, err
}

func showRecord(out *console.Printer, c *record.Copy) {
	for line := range bytes.Lines(c.Lines()) {
		key, value, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte("\t"))
		out.Linef("%s\t%s", console.Escape(string(key)), console.Escape(string(value)))
		if !json.Valid(value) { // A voter stores whatever a holder sends.
			value = console.JSONLine(string(value))
		}
		out.Object(struct {
			Key   string          `json:"key"`
			Value json.RawMessage `json:"value"`
		}{string(key), value})
	}
}
