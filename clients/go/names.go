package synod

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// Escape returns a valid name for any text, such as "order:42". All clients of Synod return the same name, in
// every version. A valid name of at most 160 characters is returned as it is. Any other text gives its first 64
// characters, with "_" for each one that is not allowed, then a dot, and 32 hexadecimal digits of its SHA-256.
func Escape(text string) string {
	plain := strings.Map(func(c rune) rune {
		if 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || strings.ContainsRune("./-", c) {
			return c
		}
		return '_'
	}, text)
	if plain == text && text != "" && len(text) <= 160 {
		return text
	}
	hash := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%.64s.%x", plain, hash[:16])
}
