package mqtt

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"github.com/eclipse/paho.golang/packets"
)

// firstFailureCode is the lowest MQTT reason code that means failure.
const firstFailureCode = 0x80

// refusal is an error that another attempt will not fix. It terminates a bridge that has never been
// connected. Later it is retried, because the broker's configuration may be changing.
type refusal struct{ error }

func (r refusal) Unwrap() error { return r.error }

var errOldBroker = refusal{errors.New("the broker does not support MQTT 5, which the bridge requires: " +
	"upgrade it, or connect it to a broker that does, such as Mosquitto 2")}

// reasonText shortens Paho's description of a reason code, such as "Not authorized - The Client is …".
func reasonText(code byte, description string) string {
	name, _, _ := strings.Cut(description, " - ")
	if name == "" {
		return fmt.Sprintf("reason code 0x%02X", code)
	}
	return strings.ToLower(name)
}

// connackError returns the error for the reason code of a CONNACK.
func connackError(code byte) error {
	err := fmt.Errorf("the broker refused the connection: %s", reasonText(code, (&packets.Connack{ReasonCode: code}).Reason()))
	temporary := []byte{
		packets.ConnackUnspecifiedError, packets.ConnackServerUnavailable, packets.ConnackServerBusy,
		packets.ConnackQuotaExceeded, packets.ConnackConnectionRateExceeded,
	}
	switch {
	case slices.Contains(temporary, code):
		return err
	case code == packets.ConnackUnsupportedProtocolVersion:
		return errOldBroker
	case code == packets.ConnackBadUsernameOrPassword || code == packets.ConnackNotAuthorized:
		return refusal{fmt.Errorf("%w; check --user and the password, and that the user may publish below --prefix", err)}
	}
	return refusal{err}
}

// oldConnackSize is the size of a CONNACK in MQTT 3.1 and 3.1.1. That of MQTT 5 is longer.
const oldConnackSize = 4

// oldConnack returns the code of a CONNACK that has the format of MQTT 3. greeting may be nil.
func oldConnack(greeting *[oldConnackSize]byte) (code byte, ok bool) {
	if greeting == nil {
		return 0, false
	}
	return greeting[3], greeting[0] == packets.CONNACK<<4 && greeting[1] == oldConnackSize-2
}

// oldConnackError returns the error for the result of oldConnack.
func oldConnackError(code byte) error {
	const serverUnavailable = 3
	switch {
	case code >= firstFailureCode: // a code of MQTT 5, without the properties
		return connackError(code)
	case code == serverUnavailable:
		return connackError(packets.ConnackServerUnavailable)
	}
	return errOldBroker
}

// isHangUp reports whether the broker has closed the connection without a response.
func isHangUp(err error) bool {
	network, _ := errors.AsType[*net.OpError](err)
	isReadError := network != nil && network.Op == "read"
	return isReadError || errors.Is(err, io.EOF)
}

// dialError explains an error of Broker.dial, which reads only during a TLS handshake.
func dialError(err error) error {
	if isHangUp(err) {
		return fmt.Errorf("the broker did not complete the TLS handshake (%w); check that it uses TLS on this port", err)
	}
	return connectError(err)
}

// connectError explains an error that has occurred before the broker's CONNACK.
func connectError(err error) error {
	network, _ := errors.AsType[*net.OpError](err)
	isAlert := network != nil && network.Op == "remote error"
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return refusal{fmt.Errorf("%w; pass the broker's certificate authority with --tlsca", err)}
	case errors.As(err, new(x509.HostnameError)):
		return refusal{fmt.Errorf("%w; use a name from the broker's certificate in --broker", err)}
	case errors.As(err, new(tls.RecordHeaderError)):
		return refusal{errors.New("the broker does not use TLS on this port: check the scheme and port of --broker")}
	case isAlert:
		return refusal{fmt.Errorf("%w; check that the broker accepts --tlscert and --tlskey", err)}
	case isHangUp(err):
		return fmt.Errorf("the broker did not answer (%w); check that it supports MQTT 5, and whether it needs mqtts:// or a client certificate", err)
	}
	// This includes a certificate that is not valid yet, because devices often start with a wrong clock.
	return err
}

// pubackReason describes the reason code of a PUBACK. Paho has short names only for CONNACK, whose
// failure codes include those of PUBACK.
func pubackReason(code byte) string {
	return reasonText(code, (&packets.Connack{ReasonCode: code}).Reason())
}
