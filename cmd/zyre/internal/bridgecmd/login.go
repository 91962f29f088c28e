package bridgecmd

import (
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

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

// login has the files with which a bridge and its server prove who they are. The flags and
// variables are those of the command nats.
type login struct {
	creds, nkey, ca, cert, key loginFile

	publicKey string // of nkey
}

// loginFile is a file that a flag or a variable names.
type loginFile struct {
	flag, variable string
	path           string
	inherited      bool   // true if the variable names it, which may be meant for another server
	piped          []byte // the text of a file that can be read only once
}

var (
	// secretText matches a seed, a JWT or a key that was given instead of the name of its file.
	secretText = regexp.MustCompile(`S[A-Z2-7]{50}|eyJ|---`)
	padding    = regexp.MustCompile(`(?m)^[ \t]+|[ \t]+$`)
)

func (l *login) add(flags *pflag.FlagSet) {
	l.creds.add(flags, "creds", "NATS_CREDS", "log in with this credentials `file`, as nsc makes it\n")
	l.nkey.add(flags, "nkey", "NATS_NKEY", "log in with the NKey seed in this `file` ")
	l.ca.add(flags, "tlsca", "NATS_CA", "trust the certificate authorities in this `file`\n")
	l.cert.add(flags, "tlscert", "NATS_CERT", "show the server the certificate in this `file`\n")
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

// load reads the variables and checks the files. The server may not need the file of a variable,
// so a bad one is only a warning.
func (l *login) load(cmd *cobra.Command, urlHasUser bool) error {
	switch {
	case l.creds.isFlag() && l.nkey.isFlag():
		return console.Usagef("want --creds or --nkey, not both")
	case l.nkey.isFlag() && urlHasUser:
		return console.Usagef("want --nkey or a user in the URL, not both")
	case !l.creds.isFlag() && !l.nkey.isFlag() && !urlHasUser:
		l.creds.inherit()
		if l.creds.path == "" {
			l.nkey.inherit()
		}
	}
	l.ca.inherit()
	l.cert.inherit()
	l.key.inherit()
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
		err := part.check()
		if err != nil && (part.file.isFlag() || part.other.isFlag()) {
			return &console.UsageError{Err: err}
		}
		if err != nil {
			cmd.PrintErrf("zyre: ignoring %s\n", console.Escape(err.Error()))
			part.file.path = ""
			part.other.path = ""
		}
	}
	return nil
}

// options returns the options of a client. It reads the files for each connection, so they can
// be renewed.
func (l *login) options() []nats.Option {
	var options []nats.Option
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

// dropUnwanted forgets the variables that the server has no use for, according to an error of
// connecting. It returns their names. A flag is never dropped.
func (l *login) dropUnwanted(err error) (variables []string) {
	var files []*loginFile
	switch {
	case errors.Is(err, nats.ErrNkeysNotSupported):
		files = []*loginFile{&l.nkey}
	case errors.Is(err, nats.ErrSecureConnWanted):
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
		return source + " (want the name of a file, not its content)"
	}
	return source + " " + f.path
}

// read returns the text of the file, however an editor has saved it.
func (f *loginFile) read() ([]byte, error) {
	if f.piped != nil {
		return f.piped, nil
	}
	data, err := os.ReadFile(f.path)
	if withPath := (*fs.PathError)(nil); errors.As(err, &withPath) {
		err = withPath.Err
	}
	if err != nil {
		return nil, fmt.Errorf("%v: %w", f, err)
	}
	if text, err := textfile.Decode(data); err == nil { // Otherwise, the odd bytes may be in a comment.
		data = []byte(padding.ReplaceAllString(text, "") + "\n")
	}
	if !isRegular(f.path) {
		f.piped = data
	}
	return data, nil
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// seed returns the keys of the user in the file.
func (f *loginFile) seed() (nkeys.KeyPair, error) {
	data, err := f.read()
	if err != nil {
		return nil, err
	}
	keys, err := nkeys.ParseDecoratedUserNKey(data)
	if err != nil {
		return nil, fmt.Errorf("%v: want the seed of a user in it, which begins with SU: %w", f, err)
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
		return "", fmt.Errorf("%v: want the JWT and the seed of a user in it; for a seed alone, use --nkey", &l.creds)
	}
	return token, nil
}

// authorities returns the authorities of --tlsca alone, or those of NATS_CA and of the system.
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
		return nil, fmt.Errorf("%v: want a certificate in PEM, which begins with BEGIN CERTIFICATE", &l.ca)
	}
	return pool, nil
}

func (l *login) certificate() (tls.Certificate, error) {
	if l.cert.path == "" || l.key.path == "" {
		return tls.Certificate{}, errors.New("half of a client certificate: want both --tlscert (NATS_CERT) and --tlskey (NATS_KEY)")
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
