package main

import (
	"fmt"
	"strconv"
	"strings"
)

// size is a number of bytes. As text, it is a Kubernetes quantity without a fraction, such as `2Gi`.
type size int64

const gibibyte size = 1 << 30

var units = map[string]size{
	"": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40,
}

func (s *size) UnmarshalText(text []byte) error {
	digits := strings.TrimRight(string(text), "kKMGTi")
	number, err := strconv.ParseInt(digits, 10, 64)
	unit, isKnown := units[string(text[len(digits):])]
	if err != nil || !isKnown {
		return fmt.Errorf("%q is not a size", text)
	}
	*s = size(number) * unit
	return nil
}

func (s size) MarshalText() ([]byte, error) {
	return []byte(s.String()), nil
}

func (s size) String() string {
	if s%gibibyte == 0 {
		return fmt.Sprintf("%dGi", s/gibibyte)
	}
	return strconv.FormatInt(int64(s), 10)
}

// roundedUp returns the next whole number of gibibytes, which is how clouds sell disks.
func (s size) roundedUp() size {
	return (s + gibibyte - 1) / gibibyte * gibibyte
}
