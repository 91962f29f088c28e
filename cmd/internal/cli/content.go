package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
)

// maxStdin limits what "-" reads. It equals the default message size limit.
const maxStdin = 64 << 20

// Content returns the message given on a command line: its words are joined
// with spaces, and "-" alone means all of standard input.
func Content(cmd *cobra.Command, words []string) ([]byte, error) {
	if len(words) != 1 || words[0] != "-" {
		return []byte(strings.Join(words, " ")), nil
	}
	b, err := ReadStdin(cmd, maxStdin+1)
	if err != nil {
		return nil, err
	}
	if len(b) > maxStdin {
		return nil, fmt.Errorf("standard input is larger than %d MiB: split it into smaller messages", maxStdin>>20)
	}
	return b, nil
}

// ReadStdin reads at most limit bytes of standard input, or until cmd is interrupted.
func ReadStdin(cmd *cobra.Command, limit int64) ([]byte, error) {
	var data []byte
	done := make(chan error, 1)
	go func() { // the read may block until the program exits
		b, err := io.ReadAll(io.LimitReader(cmd.InOrStdin(), limit))
		data = b
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			return nil, fmt.Errorf("reading standard input: %w", err)
		}
		return data, nil
	case <-cmd.Context().Done():
		return nil, fmt.Errorf("reading standard input: %w", cmd.Context().Err())
	}
}
