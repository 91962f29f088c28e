// Command http serves a web page, and fetches those of the named peers. Run it in two terminals:
//
//	go run ./examples/http kitchen
//	go run ./examples/http garage kitchen
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"

	"github.com/zyremesh/go-zyre/zyre"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: http NAME [PEER...]")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Stdout, os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, out io.Writer, name string, peers []string) error {
	node, err := zyre.Start(ctx, zyre.Config{Name: name, Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	listener, err := node.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peer, _, _ := node.WhoIs(r.RemoteAddr)
		fmt.Fprintf(w, "Hello %s, this is %s\n", peer.Name, name)
	})}
	node.OnShutdown("HTTP server", server.Shutdown)
	go func() { _ = server.Serve(listener) }() // returns at shutdown
	client := &http.Client{Transport: &http.Transport{DialContext: node.Dial}}
	for _, peer := range peers {
		resp, err := client.Get("http://" + peer + "/")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if _, err := io.Copy(out, resp.Body); err != nil {
			return err
		}
	}
	<-ctx.Done()
	return nil
}
