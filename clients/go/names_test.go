package synod

import (
	"strings"
	"testing"
)

func TestAnEscapedNameIsThatOfTheOtherClients(t *testing.T) {
	long := strings.Repeat("x", 160)
	for text, want := range map[string]string{
		"orders/a_b-4.2": "orders/a_b-4.2",
		"order:42":       "order_42.da68380de022bac727782efee3c495d4",
		"":               ".e3b0c44298fc1c149afbf4c8996fb924",
		"größe":          "gr__e.d353a2671b67afff0941ae456e5c76e9",
		"🔒":              "_.6ae1d2ee2e9592ea2e665661450a09fe",
		long:             long,
		long + "x":       long[:64] + ".fdb7f3c40645e79ca4c5d1638753243c",
	} {
		if got := Escape(text); got != want {
			t.Errorf("got %q for %q, want %q", got, text, want)
		}
	}
}
