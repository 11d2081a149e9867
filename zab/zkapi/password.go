//go:build !lessononly

package zkapi

import "crypto/sha1"

func hashPassword(userPassword string) [sha1.Size]byte { return sha1.Sum([]byte(userPassword)) }
