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
	return len(s) >= 1 && len(s) <= 64 && strings.IndexFunc(s, func(r rune) bool {
		switch {
		case '0' <= r && r <= '9', 'A' <= r && r <= 'Z', 'a' <= r && r <= 'z':
			return false
		}
		return r != '-' && r != '_'
	}) < 0
}

// CheckLease returns an error if name is not a valid lease name.
func CheckLease(name string) error {
	_, endpoint, ok := Split(LeaseService + name)
	if !ok || endpoint != "" {
		return fmt.Errorf("lease name %q: expected 1 to 64 ASCII letters, digits, - and _", name)
	}
	return nil
}
