package zre

import "encoding/binary"

const (
	beaconPrefix  = "ZRE"
	beaconPlain   = 1
	beaconSecure  = 3
	plainBytes    = 22
	secureBytes   = 54
	keyOffset     = plainBytes
	beaconPort    = 20
	beaconVersion = len(beaconPrefix)
)

// Beacon is the datagram that a node broadcasts (RFC 36, "Node Discovery and Presence"; RFC 43 for
// the key). It does not contain the node's address, which is the source address of the datagram.
type Beacon struct {
	ID     ID
	Port   uint16   // port of the sender's ROUTER; 0 announces that it is leaving
	Secure bool     // true for version 3, which includes Key
	Key    [32]byte // CURVE public key, raw; zero unless Secure
}

// Append appends the datagram: 22 bytes, or 54 if b is Secure.
func (b Beacon) Append(dst []byte) []byte {
	v := byte(beaconPlain)
	if b.Secure {
		v = beaconSecure
	}
	dst = append(append(dst, beaconPrefix...), v)
	dst = append(dst, b.ID[:]...)
	dst = binary.BigEndian.AppendUint16(dst, b.Port)
	if b.Secure {
		dst = append(dst, b.Key[:]...)
	}
	return dst
}

// ParseBeacon parses a datagram, and does not retain it. It accepts 54-byte beacons of version 1,
// which early C nodes sent, and ignores their key. The error matches ErrNotBeacon or ErrBeaconKey,
// and does not allocate.
func ParseBeacon(p []byte) (Beacon, error) {
	if len(p) != plainBytes && len(p) != secureBytes {
		return Beacon{}, errBeaconSize
	}
	if string(p[:len(beaconPrefix)]) != beaconPrefix {
		return Beacon{}, errBeaconPrefix
	}
	b := Beacon{ID: ID(p[beaconVersion+1 : beaconPort]), Port: binary.BigEndian.Uint16(p[beaconPort:])}
	switch v := p[beaconVersion]; {
	case v == beaconPlain:
		return b, nil
	case v == beaconSecure && len(p) == secureBytes:
		b.Secure = true
		b.Key = [32]byte(p[keyOffset:])
		if b.Key[0] == 0 {
			return Beacon{}, ErrBeaconKey
		}
		return b, nil
	}
	return Beacon{}, errBeaconVersion
}
