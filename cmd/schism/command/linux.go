package command

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"schism/cmd/internal/container"
)

func (p *program) newLinux() *cobra.Command {
	c := &cobra.Command{
		Use:   "linux [NAME=VALUE ...] COMMAND [ARGUMENT ...]",
		Short: "Run a command in a Linux container",
		Long: "Linux runs a command in a Docker or Podman container that has your release of Go and schism. On\n" +
			"macOS and Windows, use it to run \"go test\" on whole programs. The other subcommands start the\n" +
			"container automatically.\n\n" +
			"The container can see the current folder, any folder that you name with -C, and the Git\n" +
			"repository around them. It also sees your modules and workspaces, their local dependencies, and\n" +
			"Go's module cache. The SCHISM_ variables, GOFLAGS and Go's download settings are passed on, as\n" +
			"are the variables of CI systems that schism reads, and the file of GitHub's summary. To set\n" +
			"another variable, write NAME=VALUE before the command.\n\n" +
			"The container's name begins with schism-. The container ends when this command ends, even if\n" +
			"the command is killed.\n\n" +
			"Builds are kept in a volume whose name begins with schism-cache. Temporary files, such as the\n" +
			"case of a failure, are kept in schism/linux/tmp in your cache folder. You may remove both between\n" +
			"calls.\n\n" +
			"Exit code: that of the command, 2 if no engine runs, 125 if the engine cannot start the\n" +
			"container.",
		Example: p.example("linux go test -C simulation -failfast", "linux SCHISM_RUNS=100 go test", "linux bash"),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("want a command, as in: " + p.again("linux", "go", "test"))
			}
			return p.runInContainer(c, args)
		},
		DisableFlagsInUseLine: true,
	}
	c.Flags().SetInterspersed(false) // later flags belong to the command
	return c
}

// runInContainer runs a command in a Linux container, and returns its exit code as the result of a subcommand.
func (p *program) runInContainer(c *cobra.Command, args []string) error {
	code, err := p.containerCommand(c, args).Run(c.Context())
	switch {
	case err == nil:
		return exitCode(code)
	case c.Context().Err() != nil:
		return exitInterrupted
	}
	return err
}

// containerCommand returns the command args for a container, with the streams of c.
func (p *program) containerCommand(c *cobra.Command, args []string) container.Command {
	return container.Command{
		Args: args, Start: p.start, Source: builtFrom(),
		Stdout: unescaped(c.OutOrStdout()), Stderr: unescaped(c.ErrOrStderr()),
	}
}

// unescaped returns the writer behind an [output], for a program that needs the terminal itself.
func unescaped(w io.Writer) io.Writer {
	if o, ok := w.(*output); ok {
		return o.to
	}
	return w
}

// fromHost returns the text with which the user starts a program that lies beside this process. It differs from start
// only in the container.
func fromHost(start string) string {
	if host := container.HostStart(); host != "" {
		return host + " linux " + start
	}
	return start
}
