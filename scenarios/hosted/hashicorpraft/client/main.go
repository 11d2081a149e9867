// Command client posts each operation to a server, and follows its hint to the leader.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"schism/scenarios/programs/simclient"
)

// backoff is the pause after an attempt that has found no leader.
const backoff = 150 * time.Millisecond

// client closes idle connections soon. One to a server that has lost power would cost a write long after the fault.
var client = http.Client{Transport: &http.Transport{
	IdleConnTimeout: 4 * time.Second, DialContext: (&net.Dialer{Timeout: 300 * time.Millisecond}).DialContext,
}}

func main() { simclient.Serve(post) }

func post(ctx context.Context, call simclient.Call) (json.RawMessage, error) {
	request, err := http.NewRequestWithContext(ctx, "POST", "http://"+call.Server+":8080", strings.NewReader(call.Op))
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		time.Sleep(backoff)
		return nil, simclient.ErrUnreachable
	} else if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch leader := response.Header.Get("Leader"); {
	case response.StatusCode == http.StatusOK:
		return body, err
	case leader != "":
		return nil, simclient.Redirect(leader)
	case response.StatusCode == http.StatusServiceUnavailable:
		time.Sleep(backoff)
		return nil, simclient.ErrRefused
	}
	return nil, fmt.Errorf("%s: %s", response.Status, strings.TrimSpace(string(body)))
}
