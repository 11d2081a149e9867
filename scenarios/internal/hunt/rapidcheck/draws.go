package rapidcheck

import (
	"math/bits"
	"reflect"

	"pgregory.net/rapid"
)

// Seed returns the value of -rapid.seed whose first check has the draws of t, which has not drawn yet.
// It returns 0 if there is none, as while rapid shrinks a failure or replays a file.
//
// Rapid prints the seed only for a failure that it has shrunk and written to a file, and has no method for it. So
// Seed reads the state of its generator, Bob Jenkins's small one, and undoes the rounds that follow the seeding.
// The first state has a constant and three copies of the seed, so another generator gives 0, and no wrong seed.
func Seed(t *rapid.T) uint64 {
	var state [4]uint64
	for i, name := range []string{"a", "b", "c", "d"} {
		word := fieldAt(reflect.ValueOf(t), "s", "ctx", name)
		if !word.CanUint() {
			return 0
		}
		state[i] = word.Uint()
	}

	const rounds, constant = 20, 0xf1ea5eed
	for range rounds {
		e := state[3] - state[0]
		d := state[2] - e
		c := state[1] - bits.RotateLeft64(d, 37)
		b := state[0] ^ bits.RotateLeft64(c, 13)
		state = [4]uint64{e + bits.RotateLeft64(b, 7), b, c, d}
	}
	if seed := state[1]; state == [4]uint64{constant, seed, seed, seed} {
		return seed
	}
	return 0
}

// Replays reports whether t draws recorded bits, as while rapid shrinks a failure or replays a file.
func Replays(t *rapid.T) bool { return fieldAt(reflect.ValueOf(t), "s", "buf").IsValid() }

// fieldAt follows a path of fields through pointers and interfaces. It returns the zero Value if one is missing.
func fieldAt(v reflect.Value, path ...string) reflect.Value {
	for _, name := range path {
		for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
			v = v.Elem()
		}
		if v.Kind() != reflect.Struct {
			return reflect.Value{}
		}
		v = v.FieldByName(name)
	}
	return v
}
