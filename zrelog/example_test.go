package zrelog_test

import (
	"context"
	"log"
	"log/slog"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// The collectors of the mesh receive the log lines of a program and the events of its
// node.
func Example() {
	node, err := zyre.Start(context.Background(), zyre.Config{Name: "press-3", Groups: []string{"PLANT"}, Discard: true})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close(context.Background())
	report := zrelog.Attach(node, zrelog.Options{})
	defer report.Close()
	slog.SetDefault(slog.New(report.Handler(nil)))

	slog.Warn("pressure is high", "bar", 7.4, "valve", "B2")
}
