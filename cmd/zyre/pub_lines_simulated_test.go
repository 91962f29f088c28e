package main

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// slowLines yields the lines m1 to m4, each after two seconds.
type slowLines struct{ count int }

func (r *slowLines) Read(p []byte) (int, error) {
	time.Sleep(2 * time.Second)
	if r.count++; r.count > 4 {
		return 0, io.EOF
	}
	return copy(p, fmt.Sprintf("m%d\n", r.count)), nil
}

func TestLinesOutliveTheirFirstSubscriber(t *testing.T) {
	for _, hasAnn := range []bool{false, true} {
		printed := clitest.NewOutput()
		scene := waitScene{stdin: new(slowLines), hasAnn: hasAnn}
		scene.bob = func(ctx context.Context, _ string) error {
			clitest.Run(ctx, []string{"sub", "t", "--count", "1"}, nil, printed, io.Discard)
			time.Sleep(5 * time.Second)
			clitest.Run(ctx, []string{"sub", "t"}, nil, printed, io.Discard)
			return nil
		}
		r := scene.play(t, sendingCommand{command: "pub t --lines", peer: "sub t"})
		if got := strings.Join(regexp.MustCompile(`\bm\d\b`).FindAllString(printed.String(), -1), " "); got != "m1 m4" {
			t.Errorf("bob got %q", got)
		}
		hasReported := strings.Count(r.stderr, "has left") == 1 && strings.Contains(r.stderr, "could not deliver 2 messages")
		if (r.code == cli.ExitOK) != hasAnn || hasReported == hasAnn {
			t.Errorf("with another subscriber: %t; the exit code is %d: %s", hasAnn, r.code, r.stderr)
		}
	}
}
