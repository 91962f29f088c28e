package rostercmd

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// maxCodeInput limits what readCode reads, in bytes.
const maxCodeInput = 4096

// readCode returns the first line of standard input that is not blank. It does not wait for the end of
// the input.
func readCode(cmd *cobra.Command) (string, error) {
	in := cmd.InOrStdin()
	if file, ok := in.(*os.File); ok && console.IsTerminal(file) {
		cmd.PrintErr("Invitation code: ")
	}
	var code string
	done := make(chan error, 1)
	go func() { // A blocked read cannot be interrupted, so this goroutine may outlive the command.
		lines := bufio.NewReader(io.LimitReader(in, maxCodeInput))
		var text string
		var err error
		for code == "" && err == nil {
			var line string
			line, err = lines.ReadString('\n')
			text += line
			code = textfile.Passphrase(text) // decodes what Windows programs write
		}
		done <- err
	}()
	select {
	case <-cmd.Context().Done():
		return "", fmt.Errorf("reading the code: %w", cmd.Context().Err())
	case err := <-done:
		if code != "" {
			return code, nil
		}
		if !errors.Is(err, io.EOF) {
			return "", fmt.Errorf("reading the code: %w", err)
		}
		return "", console.Usagef("standard input is empty: pass the CODE that zyre roster invite prints, as an argument or on standard input")
	}
}
