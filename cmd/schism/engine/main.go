//go:build js && wasm

// Command engine is schism in a browser, built as WebAssembly. It runs the experiments of the teaching page and the
// cases of reports. It defines two functions, which take and return JSON text:
//
//	schismRun(experiment)   {"film": …, "grade": …} or {"error": "…"}
//	schismOpen(case)        {"recording": …} or {"error": "…"}
//
// The build tag lessononly leaves out schismOpen, and with it the harness and the scenarios.
package main

import (
	"errors"
	"fmt"
	"syscall/js"

	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/smalljson"
)

func main() {
	define("schismRun", run)
	select {} // the page calls the functions as long as it is open
}

// run runs an experiment.
func run(request []byte) ([]byte, error) {
	answer, err := lesson.Play(request)
	if err != nil {
		return nil, err
	}
	return smalljson.Marshal(answer)
}

// refusal is the answer of a function that has failed.
type refusal struct {
	Error string `json:"error"`
}

// define makes f a global JavaScript function.
func define(name string, f func(request []byte) ([]byte, error)) {
	js.Global().Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any {
		text, err := call(f, args)
		if err != nil {
			text, _ = smalljson.Marshal(refusal{Error: err.Error()})
		}
		return string(text)
	}))
}

// call returns the result of f. It returns a panic as an error, so that the page can keep using the engine.
func call(f func([]byte) ([]byte, error), args []js.Value) (text []byte, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("the engine has failed: %v", failure)
		}
	}()
	if len(args) != 1 || args[0].Type() != js.TypeString {
		return nil, errors.New("want one argument, a string")
	}
	return f([]byte(args[0].String()))
}
