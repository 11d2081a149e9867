// Twin has the same name as another program of the module.
package main

import "fmt"

func main() { fmt.Print("a") }
