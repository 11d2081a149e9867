//go:build unix

package farm

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
)

// writeCertificate writes a self-signed certificate for loopback to cert.pem and key.pem.
func (s site) writeCertificate() {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	c := &x509.Certificate{NotAfter: time.Now().AddDate(1, 0, 0), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	for name, block := range map[string]*pem.Block{
		"cert.pem": {Type: "CERTIFICATE", Bytes: must(x509.CreateCertificate(rand.Reader, c, c, key.Public(), key))},
		"key.pem":  {Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))},
	} {
		s.write(name, string(pem.EncodeToMemory(block)))
	}
}

// serverWithAccounts starts a server that requires TLS with cert.pem and the credentials in user.creds, and returns
// its address.
func (s site) serverWithAccounts() string {
	operator, user := must(nkeys.CreateOperator()), must(nkeys.CreateUser())
	system, team := must(nkeys.CreateAccount()), must(nkeys.CreateAccount())
	id := func(k nkeys.KeyPair) string { return must(k.PublicKey()) }
	account := jwt.NewAccountClaims(id(team))
	account.Limits.DiskStorage = jwt.NoLimit
	claims := must(jwt.NewUserClaims(id(user)).Encode(team))
	s.write("user.creds", string(must(jwt.FormatUserConfig(claims, must(user.Seed())))))
	return s.natsServer(fmt.Sprintf(`tls {cert_file: cert.pem, key_file: key.pem, timeout: 60}
		operator: %q, system_account: %q, resolver: MEMORY, resolver_preload: {%[2]q: %q, %q: %q}`,
		must(jwt.NewOperatorClaims(id(operator)).Encode(operator)),
		id(system), must(jwt.NewAccountClaims(id(system)).Encode(operator)), id(team), must(account.Encode(operator))))
}

func TestOnlyTheOwnerReachesAnEmbeddedServer(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	serve, address := s.serve("correct --seeds 1-3", brisk)
	serve.await(s.connect(address), hasTasks)

	// Another user cannot read the token's file, and so connects without a token.
	nc, err := nats.Connect(address, nats.Timeout(patience))
	nc.Close()
	if !errors.Is(err, nats.ErrAuthorization) {
		t.Errorf("a client without the token gets the error %v", err)
	}

	elsewhere := newSite(t, "planted")
	elsewhere.start("status --patience 10m --url", address).exits(0, "0 of 3 runs")
	elsewhere.start("work --slots 1 --url", address)
	serve.exits(0, `"runs":3,`, "the token is in ")
}

func TestEmbeddedServerOpensTheStoreOfAServerWithoutAToken(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	address := freeAddress()
	s.write("nats.conf", `jetstream {store_dir: data, sync_interval: always}, listen: "`+address+`"`)
	open := s.start("nats-server nats.conf")
	s.start("work --slots 1 --url", address)
	s.start("serve correct --seeds 1-3 --url", address, brisk).exits(0)
	open.kill()

	serve, _ := s.serve("correct --seeds 1-3 --store data", brisk) // it has no worker
	serve.exits(0, `"runs":3,`)
}

func TestTokenInTheURLCounts(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	address := s.natsServer("authorization {token: secret, timeout: 60}")
	s.start("status --patience 10m --url nats://secret@"+address).exits(2, "there is no hunt")
}

func TestEmbeddedServerWithTokenAndTLS(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	s.writeCertificate()
	s.write("token", "secret\n")
	s.write("wrong", "other\n")
	serve, address := s.serve("correct --seeds 1-3 --token-file token --tls-cert cert.pem --tls-key key.pem", brisk)
	work := "work --slots 1 --url tls://" + address
	s.start(work, "--token-file token").exits(2, "certificate")
	s.start(work, "--tls-ca cert.pem").exits(2, "Authorization Violation")
	s.start(work, "--tls-ca cert.pem --token-file wrong").exits(2, "Authorization Violation")
	s.start(work, "--tls-ca cert.pem --token-file token")
	serve.exits(0, `"runs":3,`)
}

func TestExternalServerWithCredentialsAndTLS(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	s.writeCertificate()
	to := "--patience 10m --tls-ca cert.pem --url tls://" + s.serverWithAccounts()
	s.start("status", to).exits(2, "Authorization Violation")
	to += " --creds user.creds"
	s.start("work --slots 1", to)
	s.start("serve buggy --seeds 1-20", brisk, to).exits(1)
	s.start("status --download found", to).exits(0, "20 of 20 runs", "VIOLATION: buggy seed", "in buggy: found/buggy-",
		" shrunk; needs ", "replay found/buggy-", "page    found/index.html")
}
