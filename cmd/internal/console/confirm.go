package console

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Confirm asks a question, and reports whether the answer is yes. The end of the input or of ctx means no.
func Confirm(ctx context.Context, in io.Reader, out io.Writer, question string) bool {
	fmt.Fprint(out, question, " [y/N] ")
	isYes := make(chan bool, 1)
	go func() { // A blocked read cannot be interrupted, so this goroutine may outlive the call.
		lines := bufio.NewScanner(in)
		lines.Scan()
		isYes <- slices.Contains([]string{"y", "yes"}, strings.ToLower(strings.TrimSpace(lines.Text())))
	}()
	select {
	case answer := <-isYes:
		return answer
	case <-ctx.Done():
		return false
	}
}
