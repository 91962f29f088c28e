package usertext

import (
	"errors"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for _, c := range []struct{ text, urls, hosts string }{
		{"", "", ""},
		{" hub ", "hub", "hub"},
		{"wss://[::1]:443/nats", "wss://[::1]:443/nats", "[::1]:443"},
		{"u:a@[fe80::1%25eth0]:4222", "u:a@[fe80::1%25eth0]:4222", "[fe80::1%eth0]:4222"},
		{"nats://[::1]", "nats://[::1]", "[::1]"},
		{"ws://hub:80/a:b", "ws://hub:80/a:b", "hub:80"},
		{"nats://one:1, nats://two:2,", "nats://one:1,nats://two:2", "one:1, two:2"},
		{"tls://u:a%40b@hub", "tls://u:a%40b@hub", "hub"},
		{"nats://u:a@b@hub", "nats://u:a%40b@hub", "hub"},
		{"nats://u:12/a#b?c@hub", "nats://u:12%2Fa%23b%3Fc@hub", "hub"},
		{"nats://u:100%@hub", "nats://u:100%25@hub", "hub"},
		{"nats://u:12,a@b,c d@hub", "nats://u:12%2Ca%40b%2Cc%20d@hub", "hub"},
		{"nats://u:a@b,c:d@hub", "nats://u:a%40b%2Cc%3Ad@hub", "hub"},
		{"u:a://b@hub", "u:a%3A%2F%2Fb@hub", "hub"},
		{"to/ken@hub", "to%2Fken@hub", "hub"},
		{"nats://u:a,b@one,nats://u:c@two,three", "nats://u:a%2Cb@one,nats://u:c@two,three", "two, three"},
		{"u:a@one,v:b@two", "u:a@one,v:b@two", "two"},
		{"token@one,token@two", "token@one,token@two", "two"},
		{"a@one:1,b@two:2", "a@one:1,b@two:2", "two:2"},
		{"u:a@one, nats://", "u:a@one,nats://", "one, "},
		{"@hub", "@hub", "hub"},
		{"u:a@b,c@hub", "u:a%40b%2Cc@hub", "hub"},
		{"u:a,b:c@hub", "u:a%2Cb%3Ac@hub", "hub"},
		{" token@one,token@two", "token@one,token@two", "two"},
	} {
		if got, err := ParseNATSURLs(c.text); err != nil || got.URLs != c.urls || got.Hosts != c.hosts || got.HasUser != strings.Contains(c.text, "@") {
			t.Errorf("%q: got %+v, %v, want %q and %q", c.text, got, err, c.urls, c.hosts)
		}
	}
}

func TestMalformed(t *testing.T) {
	for _, text := range []string{
		"nats://u:password", "nats://u:password@", "nats://u:password@hub:port", "nats://a b", "@",
		"nats://u:password127.0.0.1:4222", "u:passwordhub:4222", "wss://u:passwordhub:443/nats", "nats://u:password:",
		"nats://u:password[::1]:4222", "nats://u:password%40hub:4222", "nats://u:12/passwordhub:4222", "nats:/u:passwordhub:4222",
		"nats://u:a@one,nats://u:passwordtwo:4222", "nats://u:pass@word:hub:4222",
	} {
		if _, err := ParseNATSURLs(text); !errors.Is(err, ErrMalformedNATSURL) {
			t.Errorf("%q: got %v", text, err)
		}
	}
}
