package curve

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"
)

// counting returns n bytes that count up from the first. The vectors use such keys and nonces.
func counting(from byte, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = from + byte(i)
	}
	return b
}

// certOf makes a certificate from a secret key, usable or not.
func certOf(secret []byte) *Cert {
	s := newSecretKey([keySize]byte(secret))
	return &Cert{public: s.public(), secret: s}
}

var (
	vectorClient = certOf(counting(0x00, 32))
	vectorServer = certOf(counting(0x20, 32))
	// Random bytes in the order in which each side reads them. The client needs c' and the
	// nonce of the vouch, the server s', K and the nonces of WELCOME and of the cookie.
	clientDraws = append(counting(0x40, 32), counting(0xc0, 16)...)
	serverDraws = append(counting(0x60, 64), append(counting(0xa0, 16), counting(0xb0, 16)...)...)
)

// These commands were sealed by x/crypto and opened by libsodium.
const (
	vectorC = "8f40c5adb68f25624ae5b214ea767a6ec94d829d3d7b5e1ad1ba6f3e2138285f"
	vectorS = "358072d6365880d1aeea329adf9121383851ed21a28e3b75e965d0d2cd166254"

	z85C = "K3HW^WVq.zo69t)(umF>:XvwTj:QGN^yKlWaVH(S"
	z85S = "hgP.#hDUHSUiE^h?&P6wi8P5^Qk?rT(1ek&+[:+/"

	vectorHello = `0548454c4c4f 0100
		000000000000000000000000000000000000000000000000000000000000000000000000
		000000000000000000000000000000000000000000000000000000000000000000000000
		79a631eede1bf9c98f12032cdeadd0e7a079398fc786b88cc846ec89af85a51a 0000000000000001
		d2013374b1a866c848fd786e6e959ee71f2dced44ec628e69e070d0caf5e6e0b0c0e9cd6818cc9e3
		6eb2d0fe09b7cf82c034924e36cf7e3f38212f11857863a89be1997c57fff230eb1d4d9abc69f54f`
	vectorCookie = `b0b1b2b3b4b5b6b7b8b9babbbcbdbebf
		390aa2f7853bbbbe341477e7a65dd9a701bfec6d33cd45abbb9c94d1d125ec4fd337f2453d87a624
		3604388f2422f44ceb7341de7c25ab2b22540fc7957217e3b88bb1811587a6b5749e0e2c2e2da8a0`
	vectorWelcome = `0757454c434f4d45 a0a1a2a3a4a5a6a7a8a9aaabacadaeaf
		aad8b0df4b36d2527c43fab036e3404dcf29440067bddf4dabc815163cf7eb9a95352cf8834c015b
		a5ccc622cebf48bfb181ce505b659a0063126619f3bf2a86cf0753973740475b4a59cc9389b5cda4
		73701cf39a69ed7739c7c50346d885cde556f50794150ed5b57a336cf82c690d4cbb1b1a10a34e06
		bb34ad61d03d8247a1f6dba5e05fd2cf51e1769152a3567a`
	vectorInitiate = `08494e495449415445` + vectorCookie + `0000000000000002
		ebb0382d4bb5028797326d3182affce064b0ec4460879d3fe263309f51753f589a06a252af381b93
		a9599c67e260b93eec999468652afaede59ff09e6ae914a9abfaabf0692a3bb3a81a911e27cc5772
		7478f74314d96e80161dcc9b384d09a6e30d9c2b788f77d1c8cf8830e88608fbf0351d40b6ff38e0
		cc8eb2ce820f10668222de4488da9be9f4d21831d2142a765754b26440a38e00fda82e52a83c628f
		69e3f7ba73c063d1795e3572c9d4a5e9d1d3e8ac434339f092816724cee28b556ec755a3`
	vectorReady = `055245414459 0000000000000001
		9ffdf514f234e8d5d1deb3c73459fd89ba2f1141bbd8e0b66ef5b53406390a5e2783d0fdf50ea343
		000c89136bf79e0b7f2c63`
	vectorShared  = "541f02ad30774030052f1d5b8c61f93a2b846520da466770e9db2aa885bfbb91"
	vectorDerived = "8b6407622ec77f4457d6c1dad915d4e31d21341737c1791e457cc4a40ef624a9" // see docs/protocols/records.md
	vectorToSrv   = "074d455353414745 0000000000000003 946d459dbd9b0803e57120660f41b293216b6caf3955"
	vectorToCli   = "074d455353414745 0000000000000002 26d72beb9aad214da1d7ae15a6c5cc88c35852f2b535"
	metaDealerHex = "0b536f636b65742d54797065000000064445414c4552 084964656e74697479 00000011 01000102030405060708090a0b0c0d0e0f"
	metaRouterHex = "0b536f636b65742d5479706500000006524f55544552 084964656e74697479 00000000"
)

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.Join(strings.Fields(s), ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// data decodes a vector and removes the command's name.
func data(t testing.TB, vector string) []byte {
	t.Helper()
	b := unhex(t, vector)
	return b[1+int(b[0]):]
}

func same(t *testing.T, what string, got, want []byte) {
	t.Helper()
	if !bytes.Equal(got, want) {
		t.Errorf("%s is\n%x, want\n%x", what, got, want)
	}
}

func TestHandshakeOfTheVectors(t *testing.T) {
	client, err := NewClient(vectorClient, vectorServer.PublicKey(), bytes.NewReader(clientDraws))
	if err != nil {
		t.Fatal(err)
	}
	server, err := NewServer(vectorServer, bytes.NewReader(serverDraws))
	if err != nil {
		t.Fatal(err)
	}
	hello, err := client.Hello(nil)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "HELLO", hello, data(t, vectorHello))
	welcome, err := server.Welcome(nil, hello)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "WELCOME", welcome, data(t, vectorWelcome))
	initiate, err := client.Initiate(nil, welcome, unhex(t, metaDealerHex))
	if err != nil {
		t.Fatal(err)
	}
	same(t, "INITIATE", initiate, data(t, vectorInitiate))
	if got, want := 1+len(CmdInitiate)+initiateSize+len(unhex(t, metaDealerHex)), len(unhex(t, vectorInitiate)); got != want {
		t.Errorf("initiateSize gives %d bytes, but INITIATE has %d", got, want)
	}
	who, metadata, err := server.Initiate(initiate)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "client key", who[:], unhex(t, vectorC))
	same(t, "client metadata", metadata, unhex(t, metaDealerHex))
	ready, atServer, err := server.Ready(nil, unhex(t, metaRouterHex))
	if err != nil {
		t.Fatal(err)
	}
	same(t, "READY", ready, data(t, vectorReady))
	metadata, atClient, err := client.Ready(ready)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "server metadata", metadata, unhex(t, metaRouterHex))
	same(t, "shared key of the client", atClient.key[:], unhex(t, vectorShared))
	same(t, "shared key of the server", atServer.key[:], unhex(t, vectorShared))
	for _, s := range []*Session{atClient, atServer} {
		derived := s.DeriveKey("zyre records 1 aes-256-gcm client")
		same(t, "derived key", derived[:], unhex(t, vectorDerived))
	}
	same(t, "MESSAGE to the server", atClient.Seal(nil, []byte("\x00hello")), unhex(t, vectorToSrv))
	same(t, "MESSAGE to the client", atServer.Seal(nil, []byte("\x01part1")), unhex(t, vectorToCli))
	got, err := atServer.Open(nil, unhex(t, vectorToSrv))
	if err != nil || string(got) != "\x00hello" {
		t.Errorf("opened %q, %v", got, err)
	}
	got, err = atClient.Open(nil, unhex(t, vectorToCli))
	if err != nil || string(got) != "\x01part1" {
		t.Errorf("opened %q, %v", got, err)
	}
}

func TestKeysOfTheVectors(t *testing.T) {
	for _, v := range []struct {
		cert     *Cert
		hex, z85 string
	}{
		{vectorClient, vectorC, z85C},
		{vectorServer, vectorS, z85S},
	} {
		public := v.cert.PublicKey()
		same(t, "public key", public[:], unhex(t, v.hex))
		if public.String() != v.z85 {
			t.Errorf("Z85 %s, want %s", public, v.z85)
		}
		if k, err := ParseKey(v.z85); err != nil || k != public {
			t.Errorf("%s read as %x, %v", v.z85, k, err)
		}
	}
}
