package results

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"

	"github.com/reckon-bench/reckon/reckon/lib/argv"
	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// ReadSecrets returns the secrets in the directory's private file. A published directory has none.
func ReadSecrets(dir string) plan.Secrets {
	content, _ := ReadRegular(filepath.Join(dir, plan.PrivateFile))
	return plan.ParseSecrets(content)
}

// WritePrivate writes the directory's private file, unless there is nothing to keep in it.
func WritePrivate(dir string, sums plan.PrivateSums, secrets plan.Secrets) error {
	if len(sums)+len(secrets) == 0 {
		return nil
	}
	return atomicfile.ReplaceFile(filepath.Join(dir, plan.PrivateFile), plan.PrivateContent(sums, secrets), 0o600)
}

// readPrivate completes the plan with what the private file has. It masks the secrets that earlier releases recorded.
func (d *Dir) readPrivate(f *PlanFile) {
	content, _ := ReadRegular(d.Path(plan.PrivateFile)) // a published run has none
	f.Origin.Withheld.Fill(content)
	f.Secrets = plan.ParseSecrets(content)

	exposed := plan.Secrets{}
	exposed.MaskFlags(f.Flags)
	if f.Observed != nil { // only its command line has the commands
		args, _ := argv.Split(f.Command) // reckon quoted it
		exposed.MaskArguments(args)
	}
	if len(exposed) == 0 {
		return
	}
	if f.Origin.Cell { // the masks must tell it from the other cells
		index, _ := ReadRegular(d.Path("..", "..", "index.json"))
		exposed = plan.SecretsInIndex(index)
	}
	f.Flags = exposed.MaskFlags(f.Flags)
	filter := plan.NewSecretFilter(exposed)
	f.Command = filter.RedactNamed(f.Command)
	if system, ok := f.Versions["system"]; ok {
		f.Versions["system"] = filter.RedactNamed(system)
	}
	maps.Copy(f.Secrets, exposed)
	f.ExposesSecrets = true
	if values := f.Flags["program"]; len(values) == 1 && plan.IsMasked("program", values[0]) {
		withholdFile(f, "program")
	}
}

// reveal gives the flags their real values, which only making a run needs.
func (d *Dir) reveal(f *PlanFile) (err error) {
	if f.Flags, err = f.Secrets.Reveal(f.Flags); err != nil {
		return fmt.Errorf("%w: only %s of the original run has it; restore that file, "+
			"or put the secret into the command in %s and run that", err, plan.PrivateFile, d.Path(PlanName))
	}
	return nil
}

// newFilter returns the filter for the run's secrets.
func (d *Dir) newFilter() *plan.SecretFilter { return plan.NewSecretFilter(ReadSecrets(d.path)) }

// newErrorFilter returns the filter for the secrets of a user's client, or nil if it has none. The errors of reckon's
// own clients stay as they are, because checks read them.
func (d *Dir) newErrorFilter() *plan.SecretFilter {
	secrets := ReadSecrets(d.path).Of("client-cmd", "program", "program-set")
	if len(secrets) == 0 {
		return nil
	}
	return plan.NewSecretFilter(secrets)
}

const errorName = `,"error":`

var errorField = regexp.MustCompile(errorName + `"(?:[^"\\]|\\.)*"`)

// redactErrors masks the secrets in the errors of encoded operations.
func (d *Dir) redactErrors(lines []byte) []byte {
	filter := d.errorFilter()
	if filter == nil {
		return lines
	}
	return errorField.ReplaceAllFunc(lines, func(field []byte) []byte {
		var text string
		if json.Unmarshal(field[len(errorName):], &text) != nil {
			return field
		}
		redacted := filter.Redact(text)
		if redacted == text {
			return field
		}
		encoded, _ := json.Marshal(redacted) // it is a string
		return append([]byte(errorName), encoded...)
	})
}

// A filteredLog hides secrets in what is written to it. hideSecretsInLogs finds those that span two writes.
type filteredLog struct {
	file   *os.File
	filter *plan.SecretFilter
}

func (l filteredLog) Write(p []byte) (int, error) { return l.file.Write(l.filter.Hide(p)) }

func (l filteredLog) Close() error { return l.file.Close() }

// File returns the log itself, for a process that may outlive the run. Its secrets are hidden when the run ends.
func (l filteredLog) File() *os.File { return l.file }

// hideSecretsInLogs overwrites the secrets in the logs.
func (d *Dir) hideSecretsInLogs() error {
	var errs []error
	for _, path := range files.Glob(d.Path(LogsDir), "*.log") {
		if d.filter().Longest() > 0 {
			errs = append(errs, hideSecrets(path, d.filter()))
		}
	}
	return errors.Join(errs...)
}

// hideSecrets overwrites the filter's secrets in a log.
func hideSecrets(path string, filter *plan.SecretFilter) error {
	const chunkBytes = 1 << 20
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	chunk := make([]byte, chunkBytes+filter.Longest()) // chunks overlap
	for at := int64(0); err == nil; at += chunkBytes {
		var n int
		n, err = f.ReadAt(chunk, at)
		if hidden := filter.Hide(chunk[:n]); !bytes.Equal(hidden, chunk[:n]) {
			if _, writeErr := f.WriteAt(hidden, at); writeErr != nil {
				err = writeErr
			}
		}
	}
	if err == io.EOF {
		err = nil
	}
	return errors.Join(err, f.Close())
}
