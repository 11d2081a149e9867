// Broken does not compile.
package main

import "os"

func main() { os.Exit(missing) }
