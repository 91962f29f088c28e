//go:build long

package main

import (
	"context"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// runNearGateway runs a command on the owner's host. The member gw is near it, and the leaf s1 is a round
// trip of 1.2 s from both. For "call", gw and s1 offer the service "led". Otherwise, s1 receives files.
func runNearGateway(t *testing.T, args ...string) (code int, output string) {
	hosttest.NewHome(t)
	mesh := meshtest.NewRoster(t, "", "gw", "s1 sensor")
	printed := clitest.NewOutput()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		serve := func(name string, isLeaf bool) *zyretest.Host {
			cfg := mesh.Config(name)
			cfg.Leaf = isLeaf
			host := meshtest.AddHostWith(lan, name, cfg)
			check.Must(host.Mesh.Serve("led", func(context.Context, *service.Request) ([]byte, error) { return []byte(name + " is lit"), nil }))
			return host.Host
		}
		gateway := serve("gw", false)
		var leaf *zyretest.Host
		if args[0] == "call" {
			leaf = serve("s1", true)
		} else {
			leaf = lan.Host("s1", func(ctx context.Context, dir string) error {
				clitest.Run(ctx, []string{"receive", dir, "--leaf", "--roster", mesh.Dir("s1")}, nil, io.Discard, io.Discard)
				return nil
			})
		}
		exited := make(chan int, 1)
		owner := lan.Host("owner", func(ctx context.Context, _ string) error {
			time.Sleep(time.Minute)
			exited <- clitest.Run(ctx, append(args, "--roster", mesh.Dir(meshtest.Owner)), strings.NewReader(""), printed, printed)
			return nil
		})
		link := zyretest.Link{Delay: 600 * time.Millisecond}
		for _, near := range []*zyretest.Host{gateway, owner} {
			lan.SetLink(near, leaf, link)
			lan.SetLink(leaf, near, link)
		}
		code = <-exited
	})
	return code, printed.String()
}

func TestCommandsFindADistantLeafBehindANearbyGateway(t *testing.T) {
	long.Only(t) // package lookup tests the wait itself
	t.Chdir(t.TempDir())
	if err := os.WriteFile("firmware", []byte("1"), 0o600); err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]string{
		"call led on --all":              `s1 is lit`,
		"call led on --to s1":            `s1 is lit`,
		"roster list":                    `s1 +sensor +here`,
		"inventory":                      `s1`,
		"publish firmware":               `SENT .* to s1`,
		"publish firmware --to s1":       `SENT .* to s1`,
		"publish firmware --expect s1":   `CONFIRMED s1`,
		"publish firmware --role sensor": `CONFIRMED s1`,
	} {
		t.Run(command, func(t *testing.T) {
			code, output := runNearGateway(t, strings.Fields(command)...)
			isFound := regexp.MustCompile(want).MatchString(output) && !strings.Contains(output, "some leaves")
			if code != cli.ExitOK || !isFound {
				t.Errorf("exit code %d, and output:\n%s", code, output)
			}
		})
	}
}
