package embedded

import (
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rogpeppe/go-internal/lockedfile"
)

// All users of a computer can reach its loopback addresses. So a server whose owner has chosen no token uses one from a
// file that only the owner can read.
//
// The file belongs to the port, and not to the store: a worker has only the address, and may run in any folder. The
// token never changes, so workers can reconnect after a restart, and a second server that fails to get the port cannot
// lock them out.

// tokenFile returns the name of the file with the user's token for a port.
func tokenFile(port int) (string, error) {
	dir := os.Getenv("XDG_STATE_HOME")
	if !filepath.IsAbs(dir) {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		dir = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(dir, "schism", "farm-"+strconv.Itoa(port)+".token"), nil
}

// keepToken returns the token in a file. If there is none, it first writes a new one.
func keepToken(name string) (token string, err error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return "", err
	}
	file, err := lockedfile.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	data, err := io.ReadAll(file)
	if token = strings.TrimSpace(string(data)); token != "" || err != nil {
		return token, err
	}
	token = rand.Text()
	_, err = io.WriteString(file, token+"\n")
	return token, err
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// freePort returns a port of host that is not in use.
func freePort(host string) (int, error) {
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return 0, err
	}
	return l.Addr().(*net.TCPAddr).Port, l.Close()
}

// addOwnToken gives o the user's token for its port, and returns the name of the token's file.
func addOwnToken(o *server.Options) (name string, err error) {
	if o.Port == server.RANDOM_PORT { // the file must exist before the server accepts a client
		if o.Port, err = freePort(o.Host); err != nil {
			return "", err
		}
	}
	if name, err = tokenFile(o.Port); err != nil {
		return "", err
	}
	o.Authorization, err = keepToken(name)
	return name, err
}
