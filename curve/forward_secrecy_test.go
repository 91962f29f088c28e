package curve

import "testing"

func TestHandshakeWipesItsKeys(t *testing.T) {
	h := begin(t).steps(4)
	if *h.client.secret != (secretKey{}) || *h.client.hello != (sharedKey{}) {
		t.Error("the client still has c'")
	}
	if *h.server.secret != (secretKey{}) || h.server.cookie != (sharedKey{}) {
		t.Error("the server still has s'")
	}
}

// An attacker who steals the long-term secret keys can read both transient public keys from a
// recorded handshake. No pair of these keys decrypts the messages of the session.
func TestStolenKeysDoNotOpenRecordings(t *testing.T) {
	h := begin(t).steps(4)
	pair := func(secret *secretKey, public Key) *sharedKey {
		k, err := deriveSharedKey(secret, &public)
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	client := Key(h.hello[versionSize+paddingSize:][:keySize])
	n := randomNonce(nonceWelcome, h.welcome[:longNonce])
	welcome, ok := pair(vectorServer.secret, client).open(nil, h.welcome[longNonce:], &n)
	if !ok {
		t.Fatal("WELCOME does not open with the server's secret key")
	}
	message := h.atServer.Seal(nil, []byte("\x00content"))
	for name, box := range map[string]struct {
		text   string
		sealed []byte
	}{
		"INITIATE": {nonceInitiate, h.initiate[cookieSize:]},
		"READY":    {nonceReady, h.ready},
		"MESSAGE":  {nonceServer, message[len(messageName):]},
	} {
		n := counterNonce(box.text, cutCounter(&box.sealed))
		if _, ok := h.atServer.key.open(nil, box.sealed, &n); !ok {
			t.Errorf("%s does not open with the key of the session", name)
		}
		for _, public := range []Key{client, Key(welcome[:keySize]), vectorClient.PublicKey(), vectorServer.PublicKey()} {
			for _, secret := range []*secretKey{vectorClient.secret, vectorServer.secret} {
				if _, ok := pair(secret, public).open(nil, box.sealed, &n); ok {
					t.Errorf("%s opens with long-term keys", name)
				}
			}
		}
	}
}
