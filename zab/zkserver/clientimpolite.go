package zkserver

import (
	"schism/sim"
	"schism/zab/zkapi"
)

// asides are the requests that an impolite client sends before and behind its operations. None changes the tree or
// leaves a watch, so that the history can do without them. Servers must refuse the last three.
var asides = [...]zkapi.Op{
	{Kind: zkapi.GetChildren, Path: "/"},
	{Kind: zkapi.Sync, Path: "/"},
	{Kind: zkapi.Exists, Path: "/x"},
	{Kind: zkapi.Delete, Path: "/never-there", Version: zkapi.AnyVersion},
	{Kind: zkapi.Check, Path: "/", Version: zkapi.AnyVersion},
	{Kind: zkapi.DeleteContainer, Path: "/x"},
	{Kind: zkapi.GetData, Path: "/", Data: "a read has no data"},
}

// sendAsides sends up to two asides if the client is impolite. Its session and the number of its last request decide
// which.
func (c *Client) sendAsides(out *sim.Effects) {
	if !c.cfg.Impolite {
		return
	}
	for range c.whim(3) {
		c.send(asides[c.whim(len(asides))], out)
	}
}

// password returns the password with which the client takes up its session: a wrong one in one of eight attempts of an
// impolite client.
func (c *Client) password() zkapi.Password {
	if c.cfg.Impolite && c.whim(8) == 0 {
		return c.link.password + 1
	}
	return c.link.password
}

// HasSentWrongPassword reports whether the client's latest request to connect has had a wrong password, and has not
// succeeded. The client takes the refusal for an expiry, although its session lives on.
func (c *Client) HasSentWrongPassword() bool { return c.link.hasWrongPassword }

// whim returns a number below n that follows from the state of the connection.
func (c *Client) whim(n int) int {
	l := &c.link
	return int(sim.Digest(l.session).Mix(uint64(l.xid)).Mix(uint64(l.dials)) % sim.Digest(n))
}
