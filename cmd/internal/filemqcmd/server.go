package filemqcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// filemqServer holds the flags of "zyre filemq server".
type filemqServer struct {
	bind     string
	publish  []string
	links    []string
	readOnly bool
	quiet    time.Duration
	keys     filemqKeys
	insecure bool
	limit    time.Duration
	json     bool
	logLevel slog.Level
}

func newFilemqServer() *cobra.Command {
	var f filemqServer
	cmd := &cobra.Command{
		Use:   "server",
		Short: "Publish directories to FILEMQ clients",
		Long: `Publish directories to FILEMQ clients. In --publish DIR:ALIAS, DIR is the local
directory and ALIAS is the path to which clients subscribe, such as /photos. A
file is published once it has been unchanged for the time given by --quiet.
Unless --read-only is set, the server records checksums and deletions in a
.filemq subdirectory. The command runs until interrupted.

Hidden files, symbolic links and zyre's own secrets, such as keys and roster
directories, are left out. Other secrets, such as a TLS key, are sent.

A roster or passphrase does not protect this server. If you have one, it serves
other hosts only with --cert and --allow, or with --insecure.`,
		Example: `  zyre filemq server --publish photos:/photos
  zyre filemq server --bind tcp://127.0.0.1:5670 --publish a:/a --publish b:/b
  zyre filemq server --publish a:/a --cert server --allow friends # see keygen`,
		RunE: f.serve,
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.bind, "bind", "tcp://*:5670", "listen on this `endpoint`")
	fs.StringArrayVar(&f.publish, "publish", nil, "publish a directory under an alias, given as `DIR:ALIAS`; may be repeated")
	fs.StringArrayVar(&f.links, "links", nil, "treat each file NAME.ln as a link to the file named "+
		"on its first line, provided that the target is inside this `directory`; may be repeated")
	fs.BoolVar(&f.readOnly, "read-only", false, "do not write to the directories; deletions are forgotten when the server exits")
	cli.DurationVar(fs, &f.quiet, "quiet", dirstore.DefaultQuiet, "`time` a file must stay unchanged before it is published")
	f.keys.addCert(fs, "encrypt with the key pair in this certificate `file`, as created by zyre keygen")
	cli.PathVar(fs, &f.keys.allow, "allow", "accept only clients whose public keys are in this "+
		"`file` or directory, and disconnect them when their keys are removed; \"any\" accepts every key")
	fs.BoolVar(&f.insecure, "insecure", false, "serve everybody on the network, even though you have a roster or passphrase")
	cli.DurationVar(fs, &f.limit, "for", 0, "stop after this `time`")
	cli.JSONVar(fs, &f.json)
	cli.LogLevelVar(fs, &f.logLevel, "info")
	cli.BindVariables(cmd, "cert", "allow", "insecure")
	return cmd
}

func (f *filemqServer) serve(cmd *cobra.Command, _ []string) error {
	log := cli.NewLogger(cmd.ErrOrStderr(), f.logLevel)
	feed := newFileFeed()
	cfg := filemq.ServerConfig{Notify: feed.Notify, Logger: log}
	if err := console.CheckValue("--bind", zyre.Config{GossipBind: []string{f.bind}}); err != nil {
		return err
	}
	cfg.Listen = strings.ReplaceAll(strings.Replace(strings.TrimPrefix(f.bind, "tcp://"), "*:", ":", 1), ":*", ":0")
	encryption, allowed, err := f.keys.server()
	if err != nil {
		return err
	}
	cfg.Curve = encryption
	if len(f.publish) == 0 {
		return console.Usagef("--publish DIR:ALIAS is required")
	}
	if allowed == nil && !f.insecure {
		server := cli.OpenServer{Address: cfg.Listen, Risk: "download these files", Remedy: "Pass --cert, and the keys of the clients with --allow"}
		if err := server.Refuse(cmd); err != nil {
			return err
		}
	}
	open := storeSet{log: log, secrets: cli.Secrets(cmd.Flags()), open: map[string]*publishedDir{}}
	for _, p := range f.publish {
		dir, alias, err := splitPublish(p)
		if err != nil {
			return errors.Join(console.Usagef("--publish %q: %w", p, err), open.close())
		}
		store, err := open.published(dir, filestore.Config{Links: f.links, ReadOnly: f.readOnly, Quiet: max(f.quiet, 1)})
		if err != nil {
			return errors.Join(err, open.close())
		}
		cfg.Mounts = append(cfg.Mounts, filemq.Mount{Path: alias, Source: store})
		hooks.Of(&cfg).Statuses = append(hooks.Of(&cfg).Statuses, store.Store.Status)
	}
	if allowed != nil {
		ctx, stop := context.WithCancel(cmd.Context())
		defer stop()
		go allowed.watch(ctx, log)
	}
	err = f.run(cmd, cfg, feed)
	return errors.Join(err, open.close())
}

// run serves until it is interrupted.
func (f *filemqServer) run(cmd *cobra.Command, cfg filemq.ServerConfig, feed *fileFeed) error {
	s, err := filemq.Serve(cmd.Context(), cfg)
	if err != nil {
		return err
	}
	lifecycle.PrintsDiagnostics(cmd.Context())
	out := newFilePrinter(cmd.OutOrStdout(), f.json, true)
	endpoint := "tcp://" + s.Addr().String()
	err = out.started(endpoint, "filemq server at "+endpoint)
	ctx, cancel := lifecycle.WithOptionalTimeout(cmd.Context(), f.limit)
	defer cancel()
	if err == nil {
		err = feed.follow(ctx, out.file)
	}
	if behind := s.Stats().Behind; err == nil && behind > 0 && f.limit > 0 {
		err = fmt.Errorf("stopped before %s had all files; the transfers resume when the server runs again", console.Count(behind, "client"))
	}
	_ = lifecycle.CloseInTime(s) // Clients that have not finished resume when the server restarts.
	return err
}
