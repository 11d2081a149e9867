package programs

import (
	"crypto/x509"
	"encoding/pem"
	"testing"
)

func TestCertificateNamesEachAddressOfItsNode(t *testing.T) {
	s := secondOfThree()
	file, _ := s.expand("{tls-cert}")
	block, _ := pem.Decode([]byte(s.files[file]))
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]bool{"n2": true, "localhost": true, "127.0.0.1": true, "127.0.1.2": true,
		"10.0.1.2": true, "10.0.1.1": false} {
		if err := certificate.VerifyHostname(host); (err == nil) != want {
			t.Errorf("%s: %v", host, err)
		}
	}
}
