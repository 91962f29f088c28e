package naming

import (
	"fmt"
	"strings"
)

// Split returns the parts of a name of the form "service" or "service.endpoint", and reports whether it is valid.
func Split(name string) (service, endpoint string, ok bool) {
	service, endpoint, dotted := strings.Cut(name, ".")
	isEndpointValid := !dotted || validPart(strings.TrimPrefix(endpoint, "$"))
	return service, endpoint, IsService(service) && isEndpointValid
}

// IsService reports whether s is a valid service name. It also accepts names with one slash, which the map/… and lease/… layers use.
func IsService(s string) bool {
	layer, name, slash := strings.Cut(s, "/")
	isNameValid := !slash || validPart(name)
	return validPart(layer) && isNameValid
}

func validPart(s string) bool {
	if len(s) < 1 || len(s) > 64 {
		return false
	}
	for _, c := range []byte(s) {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '-', c == '_':
		default:
			return false
		}
	}
	return true
}

// CheckLease returns an error if name is not a valid lease name.
func CheckLease(name string) error {
	_, endpoint, ok := Split(LeaseService + name)
	if !ok || endpoint != "" {
		return fmt.Errorf("lease name %q: expected 1 to 64 ASCII letters, digits, - and _", name)
	}
	return nil
}
