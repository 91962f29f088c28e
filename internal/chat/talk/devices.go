package talk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

const (
	// MaxDevices limits the browsers that share one seat.
	MaxDevices = 8
	// maxLabelBytes limits the label of a device.
	maxLabelBytes = 64
)

// ErrRevoked means that a device was removed from its seat.
var ErrRevoked = errors.New("this device was removed from the chat")

// ErrTooManyDevices means that a seat already has MaxDevices.
var ErrTooManyDevices = fmt.Errorf("one person can use at most %d devices: remove one first", MaxDevices)

// A Device is a browser that may use a seat. The first device of a guest has the guest's ID.
type Device struct {
	ID    string    `json:"id"`              // 32 hex digits that do not reveal the browser's credentials
	Guest string    `json:"guest,omitempty"` // the ID of the seat's guest, or "" for the host
	Label string    `json:"label,omitempty"` // such as "Firefox on Android"
	Added time.Time `json:"added,omitzero"`
}

// A linkedDevice is a Device that has not been revoked yet.
type linkedDevice struct {
	Device
	access context.Context
	revoke context.CancelCauseFunc
}

// link adds a device. The caller must hold mu.
func (c *Chat) link(d Device) {
	d.Label = usertext.Truncate(d.Label, maxLabelBytes)
	linked := &linkedDevice{Device: d}
	linked.access, linked.revoke = context.WithCancelCause(context.Background())
	c.devices = append(c.devices, linked)
	c.profileChanged()
}

// unlink removes the devices that match, and cancels their access with cause. The caller must hold mu.
func (c *Chat) unlink(matches func(Device) bool, cause error) {
	c.devices = slices.DeleteFunc(c.devices, func(d *linkedDevice) bool {
		if matches(d.Device) {
			d.revoke(cause)
		}
		return d.access.Err() != nil
	})
	c.profileChanged()
}

// device returns the device with the given ID, or nil. The caller must hold mu.
func (c *Chat) device(id string) *linkedDevice {
	i := slices.IndexFunc(c.devices, func(d *linkedDevice) bool { return d.ID == id })
	if i < 0 {
		return nil
	}
	return c.devices[i]
}

// seatOf returns the seat of a guest, or of the host for "". It returns nil for an unknown guest. The caller
// must hold mu.
func (c *Chat) seatOf(guest string) *Seat {
	if guest == "" {
		return c.host
	}
	return c.guests[guest]
}

// restoreDevices links the stored devices. Guests from a profile without devices get their first one.
func (c *Chat) restoreDevices(stored []Device) {
	for _, d := range stored {
		isNew := model.IsHex(d.ID, model.GuestDigits) && c.device(d.ID) == nil
		if isNew && c.seatOf(d.Guest) != nil {
			c.link(d)
		}
	}
	for id, s := range c.guests {
		if len(s.devices()) == 0 {
			c.link(Device{ID: id, Guest: id})
		}
	}
}

// SeatOfDevice returns the seat that a device may use, or nil. For a device of the host, that is Host, but
// the device must send through DeviceSeat. access is canceled with ErrRevoked or ErrDismissed when the device
// loses the seat.
func (c *Chat) SeatOfDevice(id string) (seat *Seat, access context.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.device(id)
	if d == nil {
		return nil, nil
	}
	return c.seatOf(d.Guest), d.access
}

// LabelDevice sets the label of a device, if it exists.
func (c *Chat) LabelDevice(id, label string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if d := c.device(id); d != nil {
		d.Label = usertext.Truncate(label, maxLabelBytes)
		c.profileChanged()
	}
}

// Devices returns the seat's devices, oldest first.
func (s *Seat) Devices() []Device {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	return s.devices()
}

// devices is like Devices, but the caller must hold mu.
func (s *Seat) devices() (own []Device) {
	for _, d := range s.chat.devices {
		if d.Guest == s.guest {
			own = append(own, d.Device)
		}
	}
	return own
}

// AddDevice lets another browser use the seat. id has the same form as in Admit.
func (s *Seat) AddDevice(id, label string) error {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := s.checkSeated(); err != nil {
		return err
	}
	if !model.IsHex(id, model.GuestDigits) || c.device(id) != nil {
		return errors.New("the ID of the device is invalid or in use")
	}
	if len(s.devices()) >= MaxDevices {
		return ErrTooManyDevices
	}
	c.link(Device{ID: id, Guest: s.guest, Label: label, Added: c.now()})
	if s.guest == "" {
		c.notice("A new device can now chat as you: %s.", label)
	}
	s.emit(Event{Kind: PeopleChanged})
	return nil
}

// RevokeDevice removes one of the seat's devices, and saves that before it returns. A guest cannot remove
// their last device.
func (s *Seat) RevokeDevice(id string) error {
	if err := s.unlinkDevice(id); err != nil {
		return err
	}
	if s.chat.Save() != nil { // the host gets a notice with the details, which contain paths
		return errors.New("the device was removed, but the change could not be saved: the device may regain access after a restart")
	}
	return nil
}

func (s *Seat) unlinkDevice(id string) error {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := s.checkSeated(); err != nil {
		return err
	}
	own := s.devices()
	hasID := func(d Device) bool { return d.ID == id }
	switch {
	case !slices.ContainsFunc(own, hasID):
		return errors.New("that device is not one of yours")
	case s.guest != "" && len(own) == 1:
		return errors.New("you cannot remove your only device")
	}
	c.unlink(hasID, ErrRevoked)
	s.emit(Event{Kind: PeopleChanged})
	return nil
}
