// Command shouted posts 40 notes, and writes the notes of all hosts to notes.txt. It has a bug that
// "zyre tester app" finds: a shout reaches only the peers that are currently connected, so a network
// partition loses notes. Command shared is the correct version. See docs/guide/tester-app.md.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const (
	notes    = 40
	interval = 250 * time.Millisecond
	group    = "NOTES"
)

func main() {
	log.SetFlags(0)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	hosts, err := strconv.Atoi(os.Getenv("ZYRE_TESTER_HOSTS"))
	if err != nil {
		log.Fatal("run this program with zyre tester app")
	}
	if err := run(ctx, "host-"+os.Getenv("ZYRE_TESTER_HOST"), hosts, "."); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, name string, hosts int, dir string) error {
	file, err := os.OpenFile(filepath.Join(dir, "notes.txt"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	// By default, a silent peer expires after 30 s. Two seconds keep the test short.
	node, err := zyre.Start(ctx, zyre.Config{Name: name, Groups: []string{group}, Evasive: time.Second, Expired: 2 * time.Second})
	if err != nil {
		return err
	}
	defer node.Close(ctx)
	members := 1
	for ev, err := range node.Events(ctx) {
		if err != nil {
			return err
		}
		switch ev.Kind {
		case zyre.Join:
			members++
			if members == hosts {
				go post(ctx, node, file)
			}
		case zyre.Exit:
			log.Printf("%s is gone", ev.Name)
		case zyre.Shout:
			fmt.Fprintf(file, "%s\n", ev.Frames[0])
		}
	}
	return nil
}

func post(ctx context.Context, node *zyre.Node, file *os.File) {
	for i := range notes {
		note := fmt.Sprintf("%s/%d", node.Name(), i)
		fmt.Fprintln(file, note)
		if err := node.Shout(ctx, group, []byte(note)); err != nil {
			return // the node has closed
		}
		time.Sleep(interval)
	}
	log.Printf("posted %d notes", notes)
}
