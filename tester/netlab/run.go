package netlab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// ErrUnable matches the error of Able if this machine or user cannot create a Lab. The error
// explains what is missing.
var ErrUnable = errors.New("needs root on Linux, iproute2 and nftables")

// Able returns an error that matches ErrUnable if a Lab cannot be created on this machine.
func Able() error {
	if runtime.GOOS != "linux" {
		return fmt.Errorf("%w: this is %s", ErrUnable, runtime.GOOS)
	}
	if os.Geteuid() != 0 {
		return fmt.Errorf("%w: run it as root", ErrUnable)
	}
	for _, tool := range []struct{ name, of string }{{"ip", "iproute2"}, {"nft", "nftables"}} {
		if _, err := exec.LookPath(tool.name); err != nil {
			return fmt.Errorf("%w: %s is missing, install %s", ErrUnable, tool.name, tool.of)
		}
	}
	return nil
}

// ip runs a batch of ip commands in a namespace; "" is the namespace of
// this process.
func ip(ctx context.Context, ns string, lines ...string) error {
	args := []string{"-batch", "-"}
	if ns != "" {
		args = append([]string{"-n", ns}, args...)
	}
	_, err := pipe(ctx, strings.Join(lines, "\n")+"\n", "ip", args...)
	return err
}

// pipe runs a program with input and returns its output. An error includes the program's diagnostics.
func pipe(ctx context.Context, input, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	var out, complaint bytes.Buffer
	cmd.Stdin = strings.NewReader(input)
	cmd.Stdout = &out
	cmd.Stderr = &complaint
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(complaint.Bytes()))
	}
	return out.String(), nil
}
