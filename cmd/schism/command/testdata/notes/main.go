// Command notes stands for a real server, which no printed command may start.
package main

import "os"

func main() { os.Exit(7) }
