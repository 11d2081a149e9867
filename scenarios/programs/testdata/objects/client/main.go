// Command client is a client program for the keys of the server objects. It declares no error as a refusal.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"

	"schism/checker/model"
	"schism/scenarios/programs/simclient"
)

func main() { simclient.Serve(perform) }

func perform(_ context.Context, call simclient.Call) (model.Reply, error) {
	in := call.Request
	form := url.Values{"key": {in.Key}, "value": {in.Value}}
	response, err := http.PostForm("http://"+call.Server+":8080/"+in.Do, form)
	if err != nil {
		return model.Reply{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return model.Reply{}, errors.New(response.Status)
	}
	var body struct{ Result model.Reply }
	err = json.NewDecoder(response.Body).Decode(&body)
	return body.Result, err
}
