// Command messenger is a complete chat with history, private messages and files. It talks to "zyre chat".
//
//	go run ./examples/messenger NAME DIRECTORY
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"path"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/chat"
	"github.com/zyremesh/go-zyre/zyre"
)

const help = "the commands are /join ROOM, /with NAME[,NAME], /people, /file PATH and /get NAME"

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: messenger NAME DIRECTORY")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1], os.Args[2], os.Stdin, log.New(os.Stdout, "", 0)); err != nil {
		log.Fatal(err)
	}
}

type messenger struct {
	chat    *chat.Chat
	current *chat.Conversation // receives what the user types
	out     *log.Logger
}

// run shows events and handles input, until ctx or the input ends.
func run(ctx context.Context, name, dir string, in io.Reader, out *log.Logger) error {
	c, err := chat.Start(ctx, zyre.Config{Name: name}, chat.Options{Dir: dir})
	if err != nil {
		return err
	}
	out.Print("* ", help)
	m := &messenger{chat: c, out: out}
	if err := m.open(c.Join("CHAT")); err != nil {
		return errors.Join(err, c.Shutdown(ctx))
	}
	go m.read(ctx, in)
	for ev, err := range c.Events(ctx) {
		if err != nil {
			break // Shutdown returns any error that matters
		}
		switch ev.Kind {
		case chat.Said, chat.Synced, chat.Changed, chat.Deleted:
			m.show(ev.Message, ev.Kind)
		case chat.Presence:
			out.Printf("* %s (online: %t)", ev.Person, ev.Person.Online)
		case chat.Missed:
			out.Print("* some messages were skipped: /join and /with show the history")
		}
	}
	return c.Shutdown(ctx)
}

func (m *messenger) read(ctx context.Context, in io.Reader) {
	for lines := bufio.NewScanner(in); lines.Scan(); {
		if err := m.handle(ctx, lines.Text()); err != nil {
			m.out.Printf("* %q", err)
		}
	}
	_ = m.chat.Shutdown(ctx) // run returns the same error
}

func (m *messenger) handle(ctx context.Context, line string) (err error) {
	switch command, argument, _ := strings.Cut(line, " "); {
	case command == "/join":
		err = m.open(m.chat.Join(argument))
	case command == "/with": // they may be offline
		err = m.open(m.chat.With(strings.Split(argument, ",")...))
	case command == "/people":
		for _, p := range m.chat.People() {
			m.out.Printf("* %s (online: %t)", p, p.Online)
		}
	case command == "/file":
		_, err = m.current.SendFile(ctx, argument)
	case command == "/get":
		err = m.save(ctx, argument)
	case strings.HasPrefix(command, "/"):
		err = errors.New(help)
	case line != "":
		_, err = m.current.Say(ctx, line)
	}
	return err
}

// open makes a conversation the current one, and shows its history.
func (m *messenger) open(v *chat.Conversation, err error) error {
	if err != nil {
		return err
	}
	m.current = v
	for _, message := range v.History("", 20) {
		m.show(message, chat.Said)
	}
	return nil
}

// show prints a message. %q escapes the control characters that a peer could send.
func (m *messenger) show(message chat.Message, kind chat.Kind) {
	place := message.Conversation.Room
	if place == "" {
		place = fmt.Sprint(message.Conversation.People())
	}
	content := fmt.Sprintf("%q", message.Text)
	switch {
	case kind == chat.Deleted:
		content = "(deleted)"
	case message.File != nil:
		content = fmt.Sprintf("offers %q (%d B)", message.File.Name, message.File.Size)
	}
	m.out.Printf("%s %s %s: %s %s", message.Time.Format("15:04"), place, message.From, content, message.Delivery)
}

// save downloads the latest attachment with a name from the current conversation. It overwrites no file.
func (m *messenger) save(ctx context.Context, name string) error {
	for _, message := range slices.Backward(m.current.History("", -1)) {
		if message.File == nil || message.File.Name != name {
			continue
		}
		content, err := m.chat.Fetch(ctx, message.ID)
		if err != nil {
			return err
		}
		defer content.Close()
		file, err := os.OpenFile(path.Base(name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err != nil {
			return err
		}
		m.out.Print("* saving ", file.Name())
		_, err = io.Copy(file, content)
		return errors.Join(err, file.Close())
	}
	return errors.New("this conversation has no such file: use /join or /with to open another")
}
