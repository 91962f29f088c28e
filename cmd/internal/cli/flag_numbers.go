package cli

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// Number is the value of a flag that refuses negative numbers, and those outside the limits that its methods set.
// The default need not be within the limits.
type Number[T int | time.Duration] struct {
	to          *T
	kind        string
	parse       func(text string) (T, error)
	least, most T // most is 0 if there is no limit
}

// IntVar is like fs.IntVar for a Number.
func IntVar(fs *pflag.FlagSet, to *int, name string, value int, usage string) *Number[int] {
	*to = value
	n := &Number[int]{to: to, kind: "int", parse: parseInt}
	fs.Var(n, name, usage)
	return n
}

// DurationVar is like fs.DurationVar for a Number. It accepts every format that usertext.ParseDuration does.
func DurationVar(fs *pflag.FlagSet, to *time.Duration, name string, value time.Duration, usage string) *Number[time.Duration] {
	*to = value
	n := &Number[time.Duration]{to: to, kind: "duration", parse: usertext.ParseDuration}
	if flag := fs.VarPF(n, name, "", usage); value == 0 {
		flag.DefValue = "" // otherwise the help shows "default 0s"
	}
	return n
}

// Positive makes the flag refuse zero.
func (n *Number[T]) Positive() { n.least = 1 }

// AtLeast makes the flag refuse smaller values.
func (n *Number[T]) AtLeast(least T) { n.least = least }

// Between makes the flag accept only the values from least to most.
func (n *Number[T]) Between(least, most T) {
	n.least = least
	n.most = most
}

// Set implements pflag.Value.
func (n *Number[T]) Set(text string) error {
	v, err := n.parse(text)
	switch {
	case err != nil:
		return err
	case v >= n.least && (n.most == 0 || v <= n.most):
		*n.to = v
		return nil
	case n.most != 0:
		return fmt.Errorf("must be between %v and %v", n.least, n.most)
	case n.least == 0:
		return errors.New("must not be negative")
	case n.least == 1:
		return errors.New("must be positive")
	}
	return fmt.Errorf("must be at least %v", n.least)
}

// Type implements pflag.Value.
func (n *Number[T]) Type() string   { return n.kind }
func (n *Number[T]) String() string { return fmt.Sprint(*n.to) }

func parseInt(text string) (int, error) {
	n, err := strconv.ParseInt(text, 0, strconv.IntSize)
	if err != nil {
		return 0, errors.New("must be an integer")
	}
	return int(n), nil
}
