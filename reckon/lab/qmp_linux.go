package lab

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

// A monitor controls QEMU by its machine protocol (QMP): a JSON object a line, both ways.
type monitor struct {
	out     *json.Encoder
	answers chan answer
	paused  chan struct{} // gets one when the machine has stopped

	mu sync.Mutex // one command at a time
}

type answer struct {
	Return json.RawMessage
	Error  *struct{ Desc string }
	Event  string
}

// attach reads the monitor's lines until the socket ends, which closes paused.
func attach(socket *os.File) *monitor {
	m := &monitor{out: json.NewEncoder(socket), answers: make(chan answer), paused: make(chan struct{}, 1)}
	go func() {
		defer close(m.paused)
		defer close(m.answers)
		in := json.NewDecoder(socket)
		for {
			var a answer
			if in.Decode(&a) != nil {
				return
			}
			switch {
			case a.Event == "STOP":
				select {
				case m.paused <- struct{}{}:
				default: // gdb stops it, and nobody waits
				}
			case a.Return != nil || a.Error != nil:
				m.answers <- a
			}
		}
	}()
	return m
}

var errMachineEnded = errors.New("the machine has ended")

// do carries out a command and stores what it returns in result, unless that is nil.
func (m *monitor) do(command string, arguments any, result any) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	type request struct {
		Execute   string `json:"execute"`
		Arguments any    `json:"arguments,omitempty"`
	}
	if err := m.out.Encode(request{command, arguments}); err != nil {
		return errMachineEnded
	}
	a, ok := <-m.answers
	switch {
	case !ok:
		return errMachineEnded
	case a.Error != nil:
		return fmt.Errorf("QEMU: %s: %s", command, a.Error.Desc)
	case result != nil:
		return json.Unmarshal(a.Return, result)
	}
	return nil
}

type arguments map[string]any

// job carries out a command that QEMU does in the background, and waits for its end.
func (m *monitor) job(command string, a arguments) error {
	a["job-id"] = "job"
	if err := m.do(command, a, nil); err != nil {
		return err
	}
	for {
		var jobs []struct{ Status, Error string }
		if err := m.do("query-jobs", nil, &jobs); err != nil {
			return err
		}
		if len(jobs) == 1 && jobs[0].Status == "concluded" {
			if err := m.do("job-dismiss", arguments{"id": "job"}, nil); err != nil {
				return err
			}
			if jobs[0].Error != "" {
				return fmt.Errorf("QEMU: %s: %s", command, jobs[0].Error)
			}
			return nil
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// State is the name of the block device that holds the machine's saved state. It is no device of the
// guest's.
const state = "state"

// openState opens the file for states, which is made to hold them if it is new.
func (m *monitor) openState(path string, isNew bool) error {
	if err := m.do("blockdev-add", arguments{"driver": "file", "node-name": "state-file", "filename": path}, nil); err != nil {
		return err
	}
	if isNew {
		if err := m.job("blockdev-create", arguments{"options": arguments{"driver": "qcow2", "file": "state-file", "size": 1 << 20}}); err != nil {
			return err
		}
	}
	return m.do("blockdev-add", arguments{"driver": "qcow2", "node-name": state, "file": "state-file"}, nil)
}

// keep saves the state of a machine that has no job yet into the new file, and ends the machine.
func (m *monitor) keep(path string) error {
	if err := m.openState(path, true); err != nil {
		return err
	}
	if err := m.save(); err != nil {
		return err
	}
	return m.do("quit", nil, nil)
}

// resume returns the machine, which has not started, to the state that keep saved.
func (m *monitor) resume(path string) error {
	if err := m.openState(path, false); err != nil {
		return err
	}
	return m.load()
}

func (m *monitor) save() error {
	return m.job("snapshot-save", arguments{"tag": "break", "vmstate": state, "devices": []string{state}})
}

func (m *monitor) load() error {
	return m.job("snapshot-load", arguments{"tag": "break", "vmstate": state, "devices": []string{state}})
}

func (m *monitor) discard() error {
	return m.job("snapshot-delete", arguments{"tag": "break", "devices": []string{state}})
}
