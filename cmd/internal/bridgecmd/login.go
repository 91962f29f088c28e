package bridgecmd

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

// login holds the credential and certificate files that the bridge and its server authenticate
// with. The flags and environment variables match those of the nats CLI.
type login struct {
	creds, nkey, ca, cert, key loginFile

	publicKey   string // the public key that belongs to nkey
	requiresTLS bool   // a certificate is configured, and the server is reached over a network
}

// loginFile is a file specified by a flag or an environment variable.
type loginFile struct {
	flag, variable string
	path           string
	inherited      bool   // set by the variable, which may be meant for another server
	piped          []byte // cached content of a file that can be read only once
}

var (
	// secretText matches a seed, JWT or key that was passed instead of a file name.
	secretText = regexp.MustCompile(`S[A-Z2-7]{50}|eyJ|---`)
	padding    = regexp.MustCompile(`(?m)^[ \t]+|[ \t]+$`)
)

func (l *login) add(flags *pflag.FlagSet) {
	l.creds.add(flags, "creds", "NATS_CREDS", "log in with this credentials `file`, as created by nsc ")
	l.nkey.add(flags, "nkey", "NATS_NKEY", "log in with the NKey seed in this `file` ")
	l.ca.add(flags, "tlsca", "NATS_CA", "trust the certificate authorities in this `file` ")
	l.cert.add(flags, "tlscert", "NATS_CERT", "present the client certificate in this `file` ")
	l.key.add(flags, "tlskey", "NATS_KEY", "`file` with the private key of --tlscert ")
}

func (f *loginFile) add(flags *pflag.FlagSet, flag, variable, usage string) {
	f.flag = flag
	f.variable = variable
	cli.PathVar(flags, &f.path, flag, usage+"($"+variable+")")
}

// anyFlag returns the name of a flag that is set, or "".
func (l *login) anyFlag() string {
	for _, f := range []*loginFile{&l.creds, &l.nkey, &l.ca, &l.cert, &l.key} {
		if f.isFlag() {
			return f.flag
		}
	}
	return ""
}

func (f *loginFile) isFlag() bool { return f.path != "" && !f.inherited }

func (f *loginFile) inherit() {
	if f.path == "" {
		f.path = console.ExpandHome(os.Getenv(f.variable))
		f.inherited = true
	}
}

// load reads the environment variables and validates the files. A bad file from a variable only
// causes a warning, because this server may not need it. TLS is still required then.
func (l *login) load(cmd *cobra.Command, urlHasUser, isOwnHub bool) error {
	switch {
	case l.creds.isFlag() && l.nkey.isFlag():
		return console.Usagef("--creds and --nkey cannot be used together")
	case l.nkey.isFlag() && urlHasUser:
		return console.Usagef("--nkey cannot be used together with a user in the URL")
	case !l.creds.isFlag() && !l.nkey.isFlag() && !urlHasUser:
		l.creds.inherit()
		if l.creds.path == "" {
			l.nkey.inherit()
		}
	}
	l.ca.inherit()
	l.cert.inherit()
	l.key.inherit()
	l.requiresTLS = !isOwnHub && (l.ca.path != "" || l.cert.path != "")
	for _, part := range []struct {
		file, other *loginFile
		check       func() error
	}{
		{&l.creds, &l.creds, l.checkCreds},
		{&l.nkey, &l.nkey, l.checkNkey},
		{&l.ca, &l.ca, func() error { _, err := l.authorities(); return err }},
		{&l.cert, &l.key, func() error { _, err := l.certificate(); return err }},
	} {
		if part.file.path == "" && part.other.path == "" {
			continue
		}
		err := cmp.Or(fileguard.CheckPath(part.file.path), fileguard.CheckPath(part.other.path), part.check())
		isFromFlag := part.file.isFlag() || part.other.isFlag()
		if err != nil && isFromFlag {
			return &console.UsageError{Err: err}
		}
		if err != nil {
			note := ""
			if l.requiresTLS && (part.file == &l.ca || part.file == &l.cert) {
				note = " (TLS is still required)"
			}
			cmd.PrintErrf("zyre: ignoring %s%s\n", console.Escape(err.Error()), note)
			part.file.path = ""
			part.other.path = ""
		}
	}
	return nil
}

// credentials names what the bridge logs in with after load, or returns "" if it does not log in.
func (l *login) credentials(urlHasUser bool) string {
	if urlHasUser {
		return "the server's URL"
	}
	for _, f := range []*loginFile{&l.creds, &l.nkey, &l.cert} {
		if f.path != "" {
			return f.String()
		}
	}
	return ""
}

// options returns the NATS client options. The files are reread for each connection, so they can be
// rotated.
func (l *login) options() []nats.Option {
	var options []nats.Option
	if l.requiresTLS {
		options = append(options, nats.Secure())
	}
	if l.creds.path != "" {
		options = append(options, nats.UserJWT(l.jwt, l.creds.sign))
	}
	if l.nkey.path != "" {
		options = append(options, nats.Nkey(l.publicKey, l.nkey.sign))
	}
	var authorities nats.RootCAsHandler
	var certificate nats.TLSCertHandler
	if l.ca.path != "" {
		authorities = l.authorities
	}
	if l.cert.path != "" {
		certificate = l.certificate
	}
	if authorities != nil || certificate != nil {
		options = append(options, nats.ClientTLSConfig(certificate, authorities))
	}
	return options
}

// dropUnwanted discards the environment variables that the connection error err shows the server
// does not support, and returns their names. Flags are never discarded.
func (l *login) dropUnwanted(err error) (variables []string) {
	var files []*loginFile
	switch {
	case errors.Is(err, nats.ErrNkeysNotSupported):
		files = []*loginFile{&l.nkey}
	case errors.Is(err, nats.ErrSecureConnWanted) && !l.requiresTLS: // An impostor would claim to lack TLS.
		files = []*loginFile{&l.ca, &l.cert, &l.key}
	}
	if slices.ContainsFunc(files, (*loginFile).isFlag) {
		return nil
	}
	for _, f := range files {
		if f.path != "" {
			f.path = ""
			variables = append(variables, f.variable)
		}
	}
	return variables
}

// String names the file for errors.
func (f *loginFile) String() string {
	source := "--" + f.flag
	if f.inherited {
		source = f.variable
	}
	if secretText.MatchString(f.path) {
		return source + " (expected a file name, not the file's content)"
	}
	return source + " " + f.path
}

// read returns the file's text, with encoding and surrounding whitespace normalized.
func (f *loginFile) read() ([]byte, error) {
	if f.piped != nil {
		return f.piped, nil
	}
	data, err := os.ReadFile(f.path)
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		err = withPath.Err
	}
	if err != nil {
		return nil, fmt.Errorf("%v: %w", f, err)
	}
	if text, err := textfile.DecodeStored(data); err == nil { // On error, keep the raw bytes: the invalid ones may be in a comment.
		data = []byte(padding.ReplaceAllString(text, "") + "\n")
	}
	if !disk.IsRegular(f.path) {
		f.piped = data
	}
	return data, nil
}

// seed returns the NATS user's key pair, derived from the seed in the file.
func (f *loginFile) seed() (nkeys.KeyPair, error) {
	data, err := f.read()
	if err != nil {
		return nil, err
	}
	keys, err := nkeys.ParseDecoratedUserNKey(data)
	if err != nil {
		return nil, fmt.Errorf("%v: expected a user seed, which starts with SU: %w", f, err)
	}
	return keys, nil
}

func (f *loginFile) sign(nonce []byte) ([]byte, error) {
	keys, err := f.seed()
	if err != nil {
		return nil, err
	}
	defer keys.Wipe()
	return keys.Sign(nonce)
}

func (l *login) checkNkey() error {
	keys, err := l.nkey.seed()
	if err != nil {
		return err
	}
	defer keys.Wipe()
	l.publicKey, err = keys.PublicKey()
	return err
}

func (l *login) checkCreds() error {
	if _, err := l.jwt(); err != nil {
		return err
	}
	_, err := l.creds.sign(nil)
	return err
}

func (l *login) jwt() (string, error) {
	data, err := l.creds.read()
	if err != nil {
		return "", err
	}
	token, err := nkeys.ParseDecoratedJWT(data)
	if err != nil || !strings.HasPrefix(token, "eyJ") || strings.Contains(token, "\n") {
		return "", fmt.Errorf("%v: expected a user JWT and seed; for a seed alone, use --nkey", &l.creds)
	}
	return token, nil
}

// authorities returns the trusted CAs: only those in --tlsca, or those in NATS_CA plus the
// system's.
func (l *login) authorities() (*x509.CertPool, error) {
	data, err := l.ca.read()
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if l.ca.inherited {
		if system, err := x509.SystemCertPool(); err == nil {
			pool = system
		}
	}
	if !pool.AppendCertsFromPEM(data) {
		return nil, fmt.Errorf("%v: expected a PEM certificate, which starts with BEGIN CERTIFICATE", &l.ca)
	}
	return pool, nil
}

func (l *login) certificate() (tls.Certificate, error) {
	if l.cert.path == "" || l.key.path == "" {
		return tls.Certificate{}, errors.New("incomplete client certificate: both --tlscert (NATS_CERT) and --tlskey " +
			"(NATS_KEY) are required")
	}
	cert, err := l.cert.read()
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := l.key.read()
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return pair, fmt.Errorf("%v with %v: %w", &l.cert, &l.key, err)
	}
	return pair, nil
}
