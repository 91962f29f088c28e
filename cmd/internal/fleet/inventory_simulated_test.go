package fleet

import (
	"context"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func role(part string, groups ...string) zyre.Config {
	return zyre.Config{Headers: map[string]string{rollout.Header: part}, Groups: groups}
}

// start starts a node that gives one answer to every query, or none if that is empty.
func start(lan *zyretest.LAN, name string, cfg zyre.Config, answer string) (m *service.Mesh) {
	cfg.Name = name
	cfg.Discard = true
	started := make(chan *service.Mesh)
	lan.Host(name, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(context.WithoutCancel(ctx), cfg)
		if err != nil {
			return err
		}
		defer node.Shutdown(context.Background())
		m, err := service.Attach(node, service.Options{})
		if err != nil {
			return err
		}
		_, err = m.Serve(access.ResultsService, func(ctx context.Context, _ *service.Request) ([]byte, error) {
			if answer == "" {
				<-ctx.Done()
			}
			return []byte(answer), nil
		})
		started <- m
		<-ctx.Done()
		return err
	})
	return <-started
}

var ids = regexp.MustCompile(`\b[0-9A-F]{6}\b|\b[0-9A-F]{32}\b`)

func run(t *testing.T, m *service.Mesh, asJSON bool) (text, failure string) {
	var b strings.Builder
	if err := runInventory(t.Context(), m, inventoryOptions{wait: 3 * time.Second}, console.NewPrinter(&b, asJSON), io.Discard); err != nil {
		failure = err.Error()
	}
	return ids.ReplaceAllString(b.String(), "ID"), failure
}

func TestRun(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		desk := start(lan, "desk", zyre.Config{}, "{}")
		start(lan, "gw", role(rollout.AsksAll, rollout.NumbersGroup), "{}")
		if text, failure := run(t, desk, false); text != "" || !strings.Contains(failure, "no receiver found") {
			t.Errorf("without receivers: %q, %q", text, failure)
		}

		start(lan, "old", role(rollout.Stores), "{}")
		start(lan, "lamp", role(rollout.Runs, rollout.OrdersGroup), `{"hidden":2,"files":[
			{"name":"fw","sha256":"0123456789abcdef","time":86400,"state":"failed","exit":3,"reason":"no\nroom"},
			{"group":"G","name":"cfg","sha256":"ab","time":999999999999,"state":"stored"}]}`)
		const wantJSON = `{"type":"INVENTORY","device":"lamp","peer":"ID","command":true,"files":[` +
			`{"file":"fw","sha256":"0123456789abcdef","time":"1970-01-02T00:00:00Z","result":"failed","exit":3,"reason":"no\nroom"},` +
			`{"group":"G","file":"cfg","sha256":"ab","result":"stored"}],"hidden":2,"unknown":"hidden"}
{"type":"INVENTORY","device":"old","peer":"ID","command":false,"files":[],"unknown":"release","unsupported":true,` +
			`"error":"cannot list its files: it does not run zyre receive"}
`
		if text, failure := run(t, desk, true); text != wantJSON || failure != "" {
			t.Errorf("got %q and\n%s", failure, text)
		}

		start(lan, "empty", role(rollout.Stores, rollout.OrdersGroup, rollout.FailuresGroup), "{}")
		start(lan, "plain", role(rollout.Stores, rollout.OrdersGroup, rollout.FailuresGroup), `{"files":[{"name":"fw","sha256":"ab","state":"stored"}]}`)
		start(lan, "secret", role(rollout.Stores, rollout.OrdersGroup), `{"hidden":1}`)
		start(lan, "stuck", role(rollout.Stores, rollout.OrdersGroup), "")
		const want = `empty ID
  no files
lamp ID
  0123456789ab  1970-01-02T00:00:00Z  failed   fw: no\nroom
  ab            -                     stored   @G/cfg
  2 files hidden: you are not allowed to publish them to this receiver
old ID
  cannot list its files: it does not run zyre receive
plain ID
  ab            -                     stored   fw
secret ID
  1 file hidden: you are not allowed to publish it to this receiver
stuck ID
  cannot list its files: it stopped responding
`
		if text, failure := run(t, desk, false); text != want || failure != "1 receiver did not answer" {
			t.Errorf("got %q and\n%s", failure, text)
		}
	})
}
