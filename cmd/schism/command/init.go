package command

import (
	_ "embed"
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
)

//go:embed init_test.go.txt
var starterTest string

func newInit() *cobra.Command {
	var servers uint8
	var port uint16
	c := &cobra.Command{
		Use:   "init DIRECTORY",
		Short: "Write a starter test for a Go server",
		Long: "Init writes schism_test.go into the directory of a main package. The test runs the unmodified\n" +
			"program under the default faults. It assumes a key-value service over HTTP; its comments show\n" +
			"how to change that. No existing file is changed.",
		Example: "  schism init ./cmd/myserver\n  schism init . --servers 1 --port 9000",
		Args:    takes(1, 1),
		RunE: func(c *cobra.Command, args []string) error {
			if servers == 0 || servers > 64 || port == 0 {
				return errors.New("want --servers from 1 to 64, and --port from 1 to 65535")
			}
			text := strings.NewReplacer("SERVERS", strconv.Itoa(int(servers)), "PORT", strconv.Itoa(int(port)))
			file, err := writeStarter(args[0], text.Replace(starterTest))
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(c.OutOrStdout(),
				"wrote %s\nCheck its Args and Clients, then run: go test -C %s -failfast\n", file, shellWord(args[0]))
			return err
		},
	}
	c.Flags().Uint8Var(&servers, "servers", 3, "the `number` of servers")
	c.Flags().Uint16Var(&port, "port", 8080, "the `port` on which the program serves HTTP")
	return c
}

// writeStarter creates the test in the main package in dir, and returns the name of its file.
func writeStarter(dir, text string) (string, error) {
	if _, err := os.ReadDir(dir); err != nil {
		return "", fmt.Errorf("want the directory of a main package: %w", err)
	}
	linux := build.Default
	linux.GOOS = "linux"
	pkg, err := linux.ImportDir(dir, 0)
	if err != nil {
		return "", err
	}
	if !pkg.IsCommand() {
		return "", fmt.Errorf("%s holds package %s, want a main package", dir, pkg.Name)
	}
	name := filepath.Join(dir, "schism_test.go")
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("%s exists; edit or remove it", name)
	} else if err != nil {
		return "", err
	}
	_, err = f.WriteString(text)
	return name, errors.Join(err, f.Close())
}
