package matrix

import (
	"fmt"
	"strconv"
	"strings"
)

// A Shard is part Index of Of parts of a matrix, counted from 1. The zero value is the whole
// matrix.
type Shard struct{ Index, Of int }

// ParseShard parses "2/4", the second of four parts, and "all", the whole matrix.
func ParseShard(s string) (Shard, error) {
	if s == "all" {
		return Shard{}, nil
	}
	i, n, ok := strings.Cut(s, "/")
	index, ierr := strconv.Atoi(i)
	of, nerr := strconv.Atoi(n)
	if !ok || ierr != nil || nerr != nil || index < 1 || index > of {
		return Shard{}, fmt.Errorf("shard %s: want i/n with i from 1 to n, for example 2/4, or all", s)
	}
	return Shard{index, of}, nil
}

func (s Shard) String() string {
	if s.Of == 0 {
		return "1/1"
	}
	return fmt.Sprintf("%d/%d", s.Index, s.Of)
}

// MarshalText returns the shard as ParseShard reads it.
func (s Shard) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses what MarshalText returns.
func (s *Shard) UnmarshalText(b []byte) (err error) {
	*s, err = ParseShard(string(b))
	return err
}

// Has reports whether the cell is in the shard. Shards take turns along the shuffled order, so that
// each is a fair sample of the matrix and all end at about the same time.
func (s Shard) Has(c *Cell) bool { return s.Takes(uint64(c.Order - 1)) }

// Takes reports whether element n of a list, counted from 0, is in the shard.
func (s Shard) Takes(n uint64) bool { return s.Of == 0 || n%uint64(s.Of) == uint64(s.Index-1) }
