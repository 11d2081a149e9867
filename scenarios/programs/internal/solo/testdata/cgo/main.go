// Command cgo calls C code, which cannot be simulated.
package main

// #include <unistd.h>
import "C"

import "os"

func main() { os.Exit(int(C.getppid())) }
