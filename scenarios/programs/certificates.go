package programs

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"sync"
	"time"

	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// holder is the subject of a certificate.
type holder struct {
	id sim.NodeID
	// name and host are the names of an instance of a dependency, or "".
	name, host string
}

// issued caches the results of credentials.
var issued sync.Map

// credentials returns the PEM files of a node by their placeholders. The keys derive from the names, and Ed25519 signs
// without randomness, so the files are the same in every run. They protect nothing.
func credentials(h holder) map[string]string {
	if files, ok := issued.Load(h); ok {
		return files.(map[string]string)
	}
	id := h.id
	ca, caKey := identity("schism", 1)
	ca.IsCA = true
	ca.KeyUsage = x509.KeyUsageCertSign
	leaf, key := identity(id.String(), 1+int64(id))
	leaf.DNSNames = []string{id.String(), "localhost"}
	if h.host != "" {
		leaf.DNSNames = append(leaf.DNSNames, h.name, h.host)
	}
	leaf.IPAddresses = []net.IP{net.ParseIP(node.IP(id)), net.IPv4(127, 0, 0, 1), net.ParseIP(node.PrivateIP(id))}
	leaf.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	files := map[string]string{
		"tls-ca":   pemOf("CERTIFICATE")(x509.CreateCertificate(nil, ca, ca, caKey.Public(), caKey)),
		"tls-cert": pemOf("CERTIFICATE")(x509.CreateCertificate(nil, leaf, ca, key.Public(), caKey)),
		"tls-key":  pemOf("PRIVATE KEY")(x509.MarshalPKCS8PrivateKey(key)),
	}
	issued.Store(h, files)
	return files
}

func identity(name string, serial int64) (*x509.Certificate, ed25519.PrivateKey) {
	seed := sha256.Sum256([]byte(name))
	start := time.Unix(0, node.Epoch).UTC()
	return &x509.Certificate{
		SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: name},
		NotBefore: start.AddDate(-10, 0, 0), NotAfter: start.AddDate(10, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, BasicConstraintsValid: true,
	}, ed25519.NewKeyFromSeed(seed[:])
}

// pemOf returns a function that encodes the result of a call to x509.
func pemOf(kind string) func([]byte, error) string {
	return func(der []byte, err error) string {
		if err != nil {
			panic("programs: making a certificate: " + err.Error())
		}
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
}
