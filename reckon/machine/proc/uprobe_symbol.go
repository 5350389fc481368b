package proc

import (
	"debug/elf"
	"debug/gosym"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// The code in uprobe*.go reports when any process enters a function of a program, by a probe of the kernel's (uprobe,
// perf_event_open(2)) that ends with the process that attached it.

// FindFunction returns where the function begins in the program's file. Programs written in Go have their
// functions' names even when they are stripped.
func FindFunction(path, function string) (offset uint64, err error) {
	f, err := elf.Open(path)
	if err != nil {
		return 0, fmt.Errorf("look for the function %s: %w", function, err)
	}
	defer f.Close()
	address, err := address(f, function)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, err)
	}
	for _, p := range f.Progs {
		if p.Type == elf.PT_LOAD && p.Flags&elf.PF_X != 0 && address >= p.Vaddr && address < p.Vaddr+p.Filesz {
			return address - p.Vaddr + p.Off, nil
		}
	}
	return 0, fmt.Errorf("%s: the function %s is not in its code", path, function)
}

func address(f *elf.File, function string) (uint64, error) {
	symbols, err := f.Symbols()
	if err != nil && !errors.Is(err, elf.ErrNoSymbols) {
		return 0, err
	}
	for _, s := range symbols {
		if s.Name == function && elf.ST_TYPE(s.Info) == elf.STT_FUNC {
			return s.Value, nil
		}
	}
	switch table, text := f.Section(".gopclntab"), f.Section(".text"); {
	case table != nil && text != nil:
		return goAddress(f, table, text, function)
	case err != nil:
		return 0, errors.New("has no symbols: it was stripped")
	}
	return 0, fmt.Errorf("has no function %s", function)
}

// goAddress looks the function up in the table that the Go runtime uses. It has distances from the beginning of
// Go's code, which is that of all code unless the program was linked with code in C: then its entry point is in C.
func goAddress(f *elf.File, table, text *elf.Section, function string) (uint64, error) {
	data, err := table.Data()
	if err != nil {
		return 0, err
	}
	symbols, err := gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr))
	if err != nil {
		return 0, err
	}
	fn := symbols.LookupFunc(function)
	if fn == nil {
		return 0, unknown(function, symbols)
	}
	if entry := symbols.LookupFunc("_rt0_" + runtime.GOARCH + "_linux"); entry == nil || entry.Entry != f.Entry {
		return 0, fmt.Errorf("was linked with code in C and stripped, which hides where %s is: "+
			"build it without -ldflags=-s", function)
	}
	return fn.Entry, nil
}

// unknown suggests functions whose last part is that of the one that there is not.
func unknown(function string, symbols *gosym.Table) error {
	last := function[strings.LastIndexAny(function, "./")+1:]
	var near []string
	for _, f := range symbols.Funcs {
		if strings.HasSuffix(f.Name, "."+last) {
			near = append(near, f.Name)
		}
	}
	if len(near) == 0 {
		return fmt.Errorf("has no function %s (one that the compiler inlined everywhere is gone)", function)
	}
	return flags.Suggest("function", function, near[:min(len(near), 5)])
}

// ExecutablePath returns the path of this program, for which an empty path stands in a reckon.Command.
func ExecutablePath(path string) (string, error) {
	if path != "" {
		return path, nil
	}
	return os.Executable()
}
