package farm

import (
	"cmp"
	"crypto/pbkdf2"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
)

// maxOptions limits the encoded options of a job.
const maxOptions = 64 << 10

// Each option is encoded as one of these bytes, its text, and NUL.
const (
	envOption      = 'e'
	returnOption   = 'r'
	setupOption    = 's'
	teardownOption = 't'
)

// Options change how a Worker runs jobs. Workers advertise which of them they support.
type Options struct {
	Env      []string      // NAME=VALUE
	Return   tree.Patterns // the files to send back after each job; needs a tree
	Setup    string        // a shell command line that each worker runs first; needs a tree
	Teardown string        // a shell command line that each worker runs last, if it has started the setup
}

// A Hook is a command line that a worker runs once in a run. Its value is the name of its flag.
type Hook string

// The hooks.
const (
	Setup    Hook = "setup"
	Teardown Hook = "teardown"
)

// script returns the command line of a hook, or nothing for the empty Hook.
func (o Options) script(hook Hook) string {
	switch hook {
	case Setup:
		return o.Setup
	case Teardown:
		return o.Teardown
	}
	return ""
}

func (o Options) hasHooks() bool { return o.Setup != "" || o.Teardown != "" }

var variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// ParseEnv converts the arguments of --env to NAME=VALUE. A name alone gets its value from this
// process. Errors never quote a value.
func ParseEnv(args []string) (env []string, _ error) {
	for _, arg := range args {
		if err := checkVariable(arg); err != nil {
			return nil, err
		}
		if !strings.Contains(arg, "=") {
			value, isSet := os.LookupEnv(arg)
			if !isSet {
				return nil, fmt.Errorf("--env %s: the variable is not set: export it, or pass NAME=VALUE", arg)
			}
			arg += "=" + value
		}
		env = append(env, arg)
	}
	return env, nil
}

func checkVariable(variable string) error {
	name, _, _ := strings.Cut(variable, "=")
	if !variableName.MatchString(name) {
		return errors.New("--env needs NAME or NAME=VALUE, with only letters, digits and underscores in the name")
	}
	if strings.HasPrefix(strings.ToUpper(name), "ZYRE_") { // Windows ignores case.
		return fmt.Errorf("--env %s: ZYRE_* variables are reserved, because workers rely on them to identify the caller: use another name", name)
	}
	return nil
}

// Check returns an error if the options are too large to send.
func (o Options) Check() error {
	if len(o.encode()) > maxOptions {
		return fmt.Errorf("--env, --return, --setup and --teardown exceed %d KiB together: move long values to a file", maxOptions>>10)
	}
	return nil
}

// needsPermission reports whether the options could bypass checks in the worker's own command.
func (o Options) needsPermission() bool { return o.hasHooks() || len(o.Env) > 0 }

func (o Options) needsTree() bool { return o.hasHooks() || len(o.Return) > 0 }

func (o Options) encode() (b []byte) {
	add := func(kind byte, texts ...string) {
		for _, text := range texts {
			b = fmt.Appendf(b, "%c%s\x00", kind, text)
		}
	}
	add(envOption, o.Env...)
	add(returnOption, o.Return...)
	if o.Setup != "" {
		add(setupOption, o.Setup)
	}
	if o.Teardown != "" {
		add(teardownOption, o.Teardown)
	}
	return b
}

// splitRequest validates the options at the start of a job's request, and returns them and the rest.
// size is the value of optionsHeader.
func splitRequest(body []byte, size string) (o Options, input []byte, _ error) {
	encoded, input, ok := cutPrefix(body, size)
	if !ok || len(encoded) > maxOptions {
		return o, nil, errors.New("malformed job options")
	}
	var err error
	var patterns []string
	for option := range strings.FieldsFuncSeq(string(encoded), func(r rune) bool { return r == 0 }) {
		switch text := option[1:]; option[0] {
		case envOption:
			err = checkVariable(text)
			o.Env = append(o.Env, text)
		case returnOption:
			patterns = append(patterns, text)
		case setupOption:
			o.Setup = text
		case teardownOption:
			o.Teardown = text
		default:
			err = fmt.Errorf("unknown job option %q: upgrade zyre on the worker", option[0])
		}
		if err != nil {
			return o, nil, err
		}
	}
	o.Return, err = tree.ParsePatterns(patterns)
	return o, input, err
}

// cutPrefix splits a request after as many bytes as a header states. size is empty without that header.
func cutPrefix(body []byte, size string) (prefix, rest []byte, ok bool) {
	n, err := strconv.Atoi(cmp.Or(size, "0"))
	if err != nil || n < 0 || n > len(body) {
		return nil, nil, false
	}
	return body[:n], body[n:], true
}

// digest identifies the options that can change a job's result, or is empty without any. The job log stores it, so it
// is slow to compute: a variable may be a password.
func (o Options) digest(salt string) string {
	if o.Setup == "" && len(o.Env) == 0 {
		return ""
	}
	const rounds = 100_000
	text := fmt.Sprintf("%q %q", o.Setup, slices.Sorted(slices.Values(o.Env)))
	sum, _ := pbkdf2.Key(sha256.New, text, []byte(salt), rounds, 4) // It fails only for other lengths, or in FIPS mode.
	return fmt.Sprintf("o%x", sum)
}
