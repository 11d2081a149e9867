package container

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	summaryVariable   = "GITHUB_STEP_SUMMARY"
	workspaceVariable = "GITHUB_WORKSPACE"
)

var (
	// goSettings lists the settings of the go command that also apply in the container.
	goSettings = []string{"GOFLAGS", "GOEXPERIMENT", "GOPROXY", "GOPRIVATE", "GONOPROXY", "GOSUMDB", "GONOSUMDB",
		"GOINSECURE"}
	// commonVariables lists the variables that are passed on beside those of schism.
	commonVariables = []string{
		"GOWORK", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "COLUMNS", "NO_COLOR",
		"GITHUB_ACTIONS", "GITHUB_SHA", summaryVariable, workspaceVariable, "TF_BUILD",
		"JOB_COMPLETION_INDEX", "SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT",
		"SLURM_ARRAY_TASK_MIN", "SLURM_ARRAY_TASK_MAX", "SLURM_ARRAY_TASK_STEP",
	}
	// hostVariables lists the variables of schism that apply only to the host.
	hostVariables = []string{engineVariable, imageVariable, mountVariable, startVariable, "SCHISM_CACHE",
		"SCHISM_EMULATOR"}
)

// isPassed reports whether a variable of the host, given as NAME=VALUE, also applies in the container.
func isPassed(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	own := strings.HasPrefix(name, "SCHISM_") && !slices.Contains(hostVariables, name)
	// Only this value of TERM matters to schism, and the image may lack the description of another terminal.
	return own || slices.Contains(commonVariables, name) || variable == "TERM=dumb"
}

// passedVariables returns the user's variables for the container, as NAME=VALUE. The engine takes their values from
// its environment, since other users can read its arguments, and GOPROXY may hold a password.
func (p *plan) passedVariables() (variables []string) {
	for _, name := range goSettings {
		if value := p.goEnv[name]; value != "" {
			variables = append(variables, name+"="+value)
		}
	}

	for _, variable := range p.environ {
		// Paths are compared with the workspace, and the working directory has no symbolic links either.
		if name, value, _ := strings.Cut(variable, "="); name == workspaceVariable && value != "" {
			variable = name + "=" + resolve(value)
		}
		if isPassed(variable) {
			variables = append(variables, p.translate(variable))
		}
	}
	return variables
}

// shareSummary shares the file of GitHub's summary, if there is one. It does not share that file's folder, whose other
// files set the environment of the job's later steps.
func (p *plan) shareSummary(name string) error {
	file := absolute(p.dir, name)
	isDevice := strings.HasPrefix(file, "/dev/") // the container has its own /dev/stdout
	if name == "" || isDevice || within(p.folders, file) {
		return nil
	}

	// An engine mounts only a file that exists.
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	p.files = append(p.files, file)
	return f.Close()
}
