//go:build !darwin && !windows

package chat

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/godbus/dbus/v5"
)

// Names and values of the Desktop Notifications Specification.
const (
	service       = "org.freedesktop.Notifications"
	servicePath   = "/org/freedesktop/Notifications"
	clickAction   = "default"
	defaultExpiry = int32(-1)
)

// system is a connection to the session bus, which is opened when it is needed.
type system struct {
	onClick func(id uint32)
	bus     *dbus.Conn
}

// connect uses only the bus in the environment. The library's own search would start one if there is none.
func (s *system) connect(ctx context.Context) (err error) {
	if s.bus != nil && s.bus.Connected() {
		return nil
	}
	address := os.Getenv("DBUS_SESSION_BUS_ADDRESS")
	if address == "" {
		return ErrNoDesktop
	}
	s.bus, err = dbus.Connect(address, dbus.WithContext(ctx))
	if err != nil {
		return err
	}
	signals := make(chan *dbus.Signal, 1) // closed with the connection
	s.bus.Signal(signals)
	go func() {
		for signal := range signals {
			var id uint32
			var action string
			if dbus.Store(signal.Body, &id, &action) == nil && action == clickAction {
				s.onClick(id)
			}
		}
	}()
	return s.bus.AddMatchSignal(dbus.WithMatchSender(service), dbus.WithMatchInterface(service), dbus.WithMatchMember("ActionInvoked"))
}

// show shows a notification, and sets its id.
func (s *system) show(ctx context.Context, note *Notification) error {
	if err := s.connect(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, showTimeout)
	defer cancel()
	server := s.bus.Object(service, servicePath)
	var capabilities []string
	err := server.CallWithContext(ctx, service+".GetCapabilities", 0).Store(&capabilities)
	body := note.Body // the title is never markup
	if err != nil || slices.Contains(capabilities, "body-markup") {
		body = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(body)
	}
	var actions []string
	if note.OnClick != nil && slices.Contains(capabilities, "actions") {
		actions = []string{clickAction, "Open"}
	}
	hints := map[string]dbus.Variant{"category": dbus.MakeVariant("im.received")}
	return server.CallWithContext(ctx, service+".Notify", 0,
		appName, note.id, "zyre-chat", note.Title, body, actions, hints, defaultExpiry).Store(&note.id)
}

func (s *system) hide(id uint32) {
	if s.bus != nil {
		s.bus.Object(service, servicePath).Call(service+".CloseNotification", dbus.FlagNoReplyExpected, id)
	}
}

func (s *system) close() {
	if s.bus != nil {
		_ = s.bus.Close() // nothing is buffered
	}
}
