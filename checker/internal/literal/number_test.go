package literal

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
)

func TestNumbersHaveOneSpelling(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		text := fmt.Sprintf("%+d.%02de%d", r.IntN(41)-20, r.IntN(3)*r.IntN(50), r.IntN(13)-6)
		exact, _ := new(big.Rat).SetString(text)
		digits, _ := exact.FloatPrec()
		if got, ok := Number(text); !ok || got != exact.FloatString(digits) {
			t.Fatalf("%s is %q, want %s", text, got, exact.FloatString(digits))
		}
	}
	for _, text := range []string{"", "-", "007", "1e", "1e999", "1.2.3", "0x10", "1/2", ".", "-N"} {
		if got, ok := Number(text); ok {
			t.Errorf("%q is the number %s", text, got)
		}
	}
}
