package config

import (
	_ "embed"
	"encoding/json"
	"sync"
)

// sizesJSON has measurements of encoders. Trees in users' backups depend on them, so they must never change.
//
//   - gzip-LEVEL: Go 1.26's compress/gzip
//   - former-gzip-LEVEL: Go 1.27's, with which the releases up to b2770565 calibrated if that Go built them
//   - lz4: github.com/pierrec/lz4/v4 v4.2.0, at the levels 2 to 9
//   - former-zstd-SPEED: github.com/klauspost/compress v1.20.4
//
//go:embed sizes.json
var sizesJSON []byte

// measuredSizes returns those measurements by name.
var measuredSizes = sync.OnceValue(func() (all map[string]*sampleSizes) {
	if err := json.Unmarshal(sizesJSON, &all); err != nil {
		panic(err)
	}
	return all
})
