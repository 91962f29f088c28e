//go:build unix

package mqtt

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"
	"github.com/eclipse/paho.golang/paho/session/state"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// mosquitto is a broker on loopback.
type mosquitto struct {
	t       testing.TB
	program string
	dir     string
	address string
	stop    func()
}

// newMosquitto configures a broker without starting it, or skips the test if none is installed.
func newMosquitto(t testing.TB, settings ...string) *mosquitto {
	t.Helper()
	program, err := exec.LookPath("mosquitto")
	if err != nil {
		if program, err = exec.LookPath("/usr/sbin/mosquitto"); err != nil {
			t.Skip("needs mosquitto")
		}
	}
	self, err := user.Current()
	check.NoError(t, err)
	port := hosttest.FreePort(t)
	m := &mosquitto{t: t, program: program, dir: t.TempDir(), address: fmt.Sprintf("127.0.0.1:%d", port), stop: func() {}}
	common := fmt.Sprintf("user %s\npersistence_location %s/\nlistener %d 127.0.0.1\nallow_anonymous true\n", self.Username, m.dir, port)
	writeFile(t, filepath.Join(m.dir, "mosquitto.conf"), common+strings.Join(settings, "\n")+"\n")
	t.Cleanup(func() { m.stop() })
	return m
}

func (m *mosquitto) url() string { return "mqtt://" + m.address }

// start returns once the broker accepts connections.
func (m *mosquitto) start() *mosquitto {
	m.t.Helper()
	cmd := exec.Command(m.program, "-c", filepath.Join(m.dir, "mosquitto.conf"))
	stderr, err := cmd.StderrPipe()
	check.NoError(m.t, err)
	check.NoError(m.t, cmd.Start())
	var log record[string]
	done := make(chan struct{})
	go func() {
		defer close(done)
		for lines := bufio.NewScanner(stderr); lines.Scan(); {
			log.add(lines.Text())
		}
		log.add("exited")
	}()
	m.stop = func() {
		cmd.Process.Signal(syscall.SIGTERM)
		<-done
		cmd.Wait()
		m.stop = func() {}
	}
	if log.await(m.t, 1, func(line string) bool { return strings.HasSuffix(line, " running") || line == "exited" }) == "exited" {
		m.t.Fatalf("mosquitto has exited: %q", log.all())
	}
	return m
}

// client is an MQTT client whose session outlasts its connections.
type client struct {
	inbox
	broker *mosquitto
	id     string
	filter string
	conn   net.Conn
	state  *state.State
	paho   *paho.Client
	resent atomic.Int64 // messages that the broker has marked as duplicates
}

// client connects and subscribes to filter.
func (m *mosquitto) client(id, filter string) *client {
	m.t.Helper()
	c := &client{broker: m, id: id, filter: filter}
	c.connect()
	return c
}

func (c *client) connect() {
	t := c.broker.t
	t.Helper()
	raw, err := net.Dial("tcp", c.broker.address)
	check.NoError(t, err)
	c.conn = newBrokerConn(raw)
	c.state = state.NewInMemory()
	connection := paho.NewClient(paho.ClientConfig{
		Conn: c.conn, Session: c.state, PingHandler: pinger{}, PacketTimeout: waitLimit,
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){func(r paho.PublishReceived) (bool, error) {
			if r.Packet.Duplicate() {
				c.resent.Add(1)
			}
			c.add(r.Packet.Topic + " " + string(r.Packet.Payload))
			return true, nil
		}},
	})
	c.paho = connection
	properties := &paho.ConnectProperties{SessionExpiryInterval: new(uint32(600)), ReceiveMaximum: new(uint16(importWindow))}
	_, err = connection.Connect(t.Context(), &paho.Connect{ClientID: c.id, Properties: properties})
	check.NoError(t, err)
	t.Cleanup(func() {
		raw.Close()
		<-connection.Done()
	})
	_, err = connection.Subscribe(t.Context(), &paho.Subscribe{Subscriptions: []paho.SubscribeOptions{{Topic: c.filter, QoS: 1}}})
	check.NoError(t, err)
}

func (c *client) publish(topic, payload string) { c.send(topic, payload, false) }
func (c *client) retain(topic, payload string)  { c.send(topic, payload, true) }

func (c *client) send(topic, payload string, retain bool) {
	t := c.broker.t
	t.Helper()
	_, err := c.paho.Publish(t.Context(), &paho.Publish{Topic: topic, Payload: []byte(payload), QoS: 1, Retain: retain})
	check.NoError(t, err)
}

// stream publishes the numbers from first to before end, and returns once the broker has acknowledged them.
func (c *client) stream(topic string, first, end int) {
	t := c.broker.t
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	var answer <-chan packets.ControlPacket
	for i := first; i < end; i++ {
		p := &packets.Publish{Topic: topic, Payload: []byte(number(i)), QoS: 1}
		var err error
		answer, err = c.state.AddToSession(ctx, p)
		check.NoError(t, err)
		_, err = p.WriteTo(c.conn)
		check.NoError(t, err)
	}
	if (<-answer).Type != packets.PUBACK {
		t.Fatal("the broker did not acknowledge the last message")
	}
}

func number(i int) string { return fmt.Sprintf("%08d", i) }

// retained returns the retained messages that match a filter.
func (m *mosquitto) retained(filter string) []string {
	m.t.Helper()
	c := m.client(fmt.Sprint("reader", hosttest.FreePort(m.t)), filter)
	end := strings.Replace(filter, "#", "end", 1)
	c.publish(end, "")
	c.want(m.t, end+" ")
	all := c.all()
	return all[:len(all)-1]
}

func mosquittoPasswords(t testing.TB, name, password string) string {
	t.Helper()
	if _, err := exec.LookPath("mosquitto_passwd"); err != nil {
		t.Skip("needs mosquitto_passwd")
	}
	path := filepath.Join(t.TempDir(), "passwords")
	check.NoError(t, os.WriteFile(path, []byte(name+":"+password+"\n"), 0o600))
	check.NoError(t, exec.Command("mosquitto_passwd", "-U", path).Run())
	return path
}
