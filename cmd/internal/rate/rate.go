// Package rate formats the speed of a hunt.
package rate

import "fmt"

// Text returns "410 runs/s", or "0.65 runs/s" for fewer than ten runs a second.
func Text(perSecond float64) string {
	if perSecond < 10 {
		return fmt.Sprintf("%.2g runs/s", perSecond)
	}
	return fmt.Sprintf("%.0f runs/s", perSecond)
}
