package fleet

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A Command tells all nodes to generate or verify a tree.
type Command struct {
	// OpID is a name that no other operation has. If it is empty, the caller picks a number.
	OpID string
	Cmd  kibishii.Command
	Spec kibishii.Spec
	// Timeout is the operation's deadline, in whole seconds; 0 means the workers' default.
	Timeout time.Duration
	Extensions

	freezeLease clientv3.LeaseID // of a cmdFreeze
}

// Extensions are the parts of a command that the original Kibishii does not have.
type Extensions struct {
	Cached      bool `json:"cached,omitempty"`      // see kibishii.Options
	Snapshot    bool `json:"snapshot,omitempty"`    // see kibishii.Options
	RecordFleet bool `json:"recordFleet,omitempty"` // generate: write kibishii.FleetFile
	RollCall    bool `json:"rollCall,omitempty"`    // verify: read only that file
	// Trees, unless nil, has what the caller knows of each node's tree: the last pass that the node completed, and the
	// last that it may have begun. A node then refuses to verify a pass that it did not complete. After it was away, it
	// verifies its tree before it writes again.
	Trees map[string]kibishii.PassRange `json:"trees,omitzero"`
	// After names the operation of the same call that precedes this one. It stands in for Trees, whose size grows with
	// the fleet: the nodes of that operation hold the previous pass. The caller does not wait for them if all have left.
	After string `json:"after,omitempty"`
}

// control is the value of the control key. The first eight fields are the original's.
type control struct {
	OpID          string `json:"opID"`
	Cmd           string `json:"cmd"`
	Levels        string `json:"levels"`
	DirsPerLevel  string `json:"dirsPerLevel"`
	FilesPerLevel string `json:"filesPerLevel"`
	FileLength    string `json:"fileLength"`
	BlockSize     string `json:"blockSize"`
	PassNum       string `json:"passNum"`
	Timeout       string `json:"timeout,omitempty"`    // seconds
	Extensions    string `json:"extensions,omitempty"` // JSON
}

// encode returns the command as a value of the control key.
func (c Command) encode() string {
	v := control{
		OpID: c.OpID, Cmd: string(c.Cmd), Levels: strconv.Itoa(c.Spec.Levels), DirsPerLevel: strconv.Itoa(c.Spec.Dirs),
		FilesPerLevel: strconv.Itoa(c.Spec.Files), FileLength: strconv.FormatInt(c.Spec.Length, 10),
		BlockSize: strconv.FormatInt(c.Spec.BlockSize, 10), PassNum: strconv.FormatInt(int64(c.Spec.Pass), 10),
	}
	if c.Timeout > 0 {
		v.Timeout = strconv.FormatInt(int64(c.Timeout/time.Second), 10)
	}
	if extensions := encode(c.Extensions); extensions != "{}" {
		v.Extensions = extensions
	}
	b, _ := json.Marshal(v) // a struct of strings always encodes
	return string(b)
}

// Validate returns an error if the command must not be sent. The original's workers need a number as opID.
func (c Command) Validate() error {
	if c.OpID != "" && !isDecimal(c.OpID) {
		return fmt.Errorf("opID %q: must be a decimal number", c.OpID)
	}
	return c.checkExecutable()
}

const maxOpIDBytes = 100

// isSafeOpID reports whether the name can be one element of a key, and part of a line.
func isSafeOpID(s string) bool {
	return len(s) <= maxOpIDBytes && !strings.Contains(s, "/") && !strings.ContainsFunc(s, unicode.IsControl)
}

// checkExecutable returns an error if no node could execute the command.
func (c Command) checkExecutable() error {
	switch {
	case !isSafeOpID(c.OpID):
		return fmt.Errorf("opID %q: must have at most %d bytes, and no slash or control character", c.OpID, maxOpIDBytes)
	case c.Cmd != kibishii.CmdGenerate && c.Cmd != kibishii.CmdVerify && c.Cmd != cmdFreeze:
		return fmt.Errorf("cmd %q: must be %s or %s", c.Cmd, kibishii.CmdGenerate, kibishii.CmdVerify)
	case c.Timeout < 0 || c.Timeout%time.Second != 0:
		return fmt.Errorf("timeout %v: must be whole seconds, and not negative", c.Timeout)
	}
	return c.Spec.Validate()
}

func isDecimal(s string) bool {
	_, err := strconv.ParseUint(s, 10, 63)
	return err == nil && !strings.HasPrefix(s, "+")
}

// decodeCommand parses a value of the control key. With an error, the command still has its OpID if that is readable,
// so that the error can be reported to those who wait for the operation.
func decodeCommand(value []byte) (Command, error) {
	fields := map[string]json.RawMessage{}
	d := json.NewDecoder(bytes.NewReader(value))
	err := d.Decode(&fields)
	if err == nil && len(bytes.TrimSpace(value[d.InputOffset():])) > 0 {
		err = errors.New("unexpected data after the JSON object")
	}
	if err != nil {
		return Command{}, fmt.Errorf("no JSON object: %w", err)
	}
	var c Command
	var errs []error
	text := func(name string, required bool) string {
		s, err := stringField(name, fields[name], required)
		errs = append(errs, err)
		return s
	}
	number := func(name string, bits int, required bool) int64 {
		s := text(name, required)
		n, err := strconv.ParseInt(s, 10, bits)
		if err != nil && s != "" {
			errs = append(errs, fmt.Errorf("%s %q: must be a decimal number of %d bits", name, s, bits))
		}
		return n
	}
	c.OpID = text("opID", true)
	c.Cmd = kibishii.Command(text("cmd", true))
	c.Spec = kibishii.Spec{
		Levels: int(number("levels", 32, true)), Dirs: int(number("dirsPerLevel", 32, true)),
		Files: int(number("filesPerLevel", 32, true)), Length: number("fileLength", 64, true),
		BlockSize: number("blockSize", 64, true),
		Pass:      int32(number("passNum", 32, fields["passNum"] != nil)), // the original's README leaves it out
	}
	c.Timeout = time.Duration(number("timeout", 32, false)) * time.Second
	if s := text("extensions", false); s != "" && json.Unmarshal([]byte(s), &c.Extensions) != nil {
		errs = append(errs, fmt.Errorf("extensions %q: must be a JSON object of options", s))
	}
	if err := errors.Join(errs...); err != nil {
		return Command{OpID: salvageOpID(fields["opID"])}, firstError(err)
	}
	return c, c.checkExecutable()
}

// stringField decodes a field that must be a JSON string. raw is nil if the field is absent.
func stringField(name string, raw json.RawMessage, required bool) (s string, err error) {
	switch {
	case raw == nil && !required:
		return "", nil
	case raw == nil:
		return "", fmt.Errorf("%s is missing", name)
	case json.Unmarshal(raw, &s) != nil || raw[0] != '"':
		return "", fmt.Errorf("%s is %s: must be a string", name, raw)
	case s == "" && required:
		return "", fmt.Errorf("%s is empty", name)
	}
	return s, nil
}

// salvageOpID returns the opID of an invalid command, even if it is a number instead of a string. It returns "" if the
// opID cannot be part of a key.
func salvageOpID(raw json.RawMessage) string {
	var s string
	if json.Unmarshal(raw, &s) != nil && !bytes.ContainsAny(raw, "{[") {
		s = string(raw)
	}
	if !isSafeOpID(s) {
		return ""
	}
	return s
}

// firstError returns the first line of a joined error.
func firstError(err error) error {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return errors.New(line)
}
