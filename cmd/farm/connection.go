package farm

import (
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/spf13/cobra"

	"schism/checker/textfile"
	"schism/cmd/farm/internal/embedded"
	"schism/cmd/farm/internal/queue"
)

// defaultAddress is the address of the embedded server.
const defaultAddress = "127.0.0.1:4222"

// connection holds the flags with which a subcommand reaches a hunt.
type connection struct {
	queue.Config
	creds, tokenFile, ca, cert, key string
}

// addFlags adds the flags to c, with the given defaults.
func (o *connection) addFlags(c *cobra.Command, url string, patience time.Duration) {
	f := c.Flags()
	f.StringVar(&o.URL, "url", url, "NATS servers, separated by commas; tls://HOST requires TLS")
	f.StringVar(&o.Name, "name", "hunt", "the name of the hunt, which separates it from others on the servers")
	f.StringVar(&o.creds, "creds", "", "authenticate with this NATS credentials `file`")
	f.StringVar(&o.tokenFile, "token-file", "", "authenticate with the token in this `file`")
	f.StringVar(&o.ca, "tls-ca", "", "require TLS, and trust the certificates in this `file`")
	f.StringVar(&o.cert, "tls-cert", "", "present the certificate in this `file`")
	f.StringVar(&o.key, "tls-key", "", "the `file` with the key of --tls-cert")
	f.DurationVar(&o.Patience, "patience", patience, "give up after an outage of this length")
	c.MarkFlagsRequiredTogether("tls-cert", "tls-key")
	c.PreRun = func(*cobra.Command, []string) { o.Log = log.New(c.ErrOrStderr(), c.Root().Name()+": ", 0) }
}

// token returns the content of --token-file, or "" without that flag.
func (o *connection) token() (string, error) {
	if o.tokenFile == "" {
		return "", nil
	}
	data, err := os.ReadFile(o.tokenFile)
	token := strings.TrimSpace(string(textfile.Decode(data)))
	if err == nil && token == "" {
		err = fmt.Errorf("--token-file: %s is empty", o.tokenFile)
	}
	return token, err
}

// withOwnToken returns the option that presents the token of the user's embedded server, if url names such a server.
func withOwnToken(url string) nats.Option {
	if strings.Contains(url, "@") { // the client refuses a handler beside a token in the URL
		return nats.Token("")
	}
	return embedded.AsOwner()
}

// connect connects to the servers of --url.
func (o *connection) connect(c *cobra.Command) (*queue.Conn, error) {
	if strings.TrimSpace(o.URL) == "" {
		return nil, errors.New("--url is empty")
	}
	token, err := o.token()
	if err != nil {
		return nil, err
	}
	o.Options = []nats.Option{nats.Token(token)}
	if token == "" && o.creds == "" {
		o.Options = []nats.Option{withOwnToken(o.URL)}
	}
	if o.creds != "" {
		o.Options = append(o.Options, nats.UserCredentials(o.creds))
	}
	if o.ca != "" {
		o.Options = append(o.Options, nats.RootCAs(o.ca))
	}
	if o.cert != "" {
		o.Options = append(o.Options, nats.ClientCert(o.cert, o.key))
	}
	return queue.Connect(c.Context(), o.Config)
}
