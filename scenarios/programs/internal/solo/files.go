package solo

import (
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/volume"
)

// Files maps clean absolute paths to their content. A directory has a slash at its end.
type Files map[string]string

// Image returns the value for [Config.Disk].
func (f Files) Image() (image wire.Frame) {
	volume.New(volume.Config{Files: f}).Open(image.Add)
	return image
}

// TempDir is the result of os.TempDir in a simulated process.
const TempDir = "/tmp"

// home is the result of os.UserHomeDir there.
const home = "/root"

// System returns the files of a minimal host.
func System() Files {
	return Files{
		TempDir + "/": "", home + "/": "",
		"/etc/hosts": "127.0.0.1 localhost\n127.0.1.1 n1\n", "/etc/nsswitch.conf": "hosts: files dns\n",
		"/etc/passwd": "root:x:0:0:root:/root:/bin/sh\n", "/etc/group": "root:x:0:\n",
	}
}

// Environment returns the variables that go with [System].
func Environment() []string { return []string{"HOME=" + home, "USER=root", "PATH=" + wire.ProgramDir} }
