// Command shared posts 40 notes, and writes the notes of all hosts to notes.txt. It stores them in
// a shared map, so unlike command shouted, it passes "zyre tester app" with all faults enabled. See
// docs/guide/tester-app.md.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	notes    = 40
	interval = 250 * time.Millisecond
)

func main() {
	log.SetFlags(0)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, "host-"+os.Getenv("ZYRE_TESTER_HOST"), "."); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, name, dir string) error {
	// By default, a silent peer expires after 30 s. Two seconds keep the test short.
	node, err := zyre.Start(ctx, zyre.Config{Name: name, Discard: true, Evasive: time.Second, Expired: 2 * time.Second})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	mesh, err := service.Of(node)
	if err != nil {
		return err
	}
	board, err := shared.Open(ctx, mesh, "notes", shared.Options{File: filepath.Join(dir, "notes.map")})
	if err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(dir, "notes.txt"))
	if err != nil {
		return err
	}
	defer file.Close()
	go post(ctx, board, name)
	for change, err := range board.Watch(ctx, "") { // existing entries first, then changes
		if err != nil {
			return err
		}
		if change.New != nil {
			fmt.Fprintln(file, change.Key)
		}
	}
	return nil
}

func post(ctx context.Context, board *shared.Map, name string) {
	for i := range notes {
		note := fmt.Sprintf("%s/%d", name, i)
		if _, posted := board.Get(note); posted {
			continue // an earlier run has posted it
		}
		if err := board.Set(ctx, note, nil); err != nil {
			log.Print(err)
			return
		}
		time.Sleep(interval)
	}
	log.Printf("posted %d notes", notes)
}
