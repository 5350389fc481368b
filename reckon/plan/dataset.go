package plan

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// Prepare calls Parts.Prepare, and extends the bounds for the members' initial data.
func (p *Plan) Prepare(ctx context.Context, progress io.Writer) error {
	if err := p.Parts.Prepare(ctx, progress); err != nil {
		return err
	}
	p.Use(p.Prepared)
	return nil
}

// Use calls Parts.Use, and extends the bounds for the members' initial data.
func (p *Plan) Use(found *reckon.Prepared) {
	p.Parts.Use(found)
	if p.Dataset() != nil {
		p.setBounds()
	}
}

// Dataset returns the data with which the members start. It is nil if they start empty, and before Prepare.
func (p *Plan) Dataset() *reckon.Dataset {
	if p.Prepared == nil {
		return nil
	}
	return p.Prepared.Data
}

// HasUserData reports whether the members hold the user's own data, of which nothing may reach a result.
func (p *Plan) HasUserData() bool {
	s := p.Prefiller()
	return s != nil && s.HasUserData()
}

// checkUserData refuses what would record the user's data, or use the store outside the load's prefix.
func (p *Plan) checkUserData() error {
	switch {
	case !p.HasUserData():
		return nil
	case p.Options.Pcap:
		return errors.New("--pcap would record the snapshot's data as members send it to each other; " +
			"use --database-size in place of --from-snapshot")
	case p.Options.ClientCmd != "":
		return errors.New("--client-cmd: reckon cannot keep your program away from the snapshot's keys; " +
			"use --database-size in place of --from-snapshot")
	case p.Setting.HasWorkers || p.Front() != nil:
		return fmt.Errorf("workload %s: reckon cannot keep its processes away from the snapshot's keys; "+
			"use --database-size in place of --from-snapshot", p.Args.Workload)
	}
	return nil
}

// slowestDatabaseRate is how many bytes of its database a member must load, hash or send in a second.
const slowestDatabaseRate = 16 << 20

// datasetTime bounds how long a member takes to load or receive the dataset.
func (p *Plan) datasetTime() time.Duration {
	d := p.Dataset()
	if d == nil {
		return 0
	}
	return (time.Duration(d.Bytes/slowestDatabaseRate)*time.Second + p.Timeouts().SendTime(d.Bytes)).Round(time.Second)
}

// PreloadSize returns how many keys are written before the load, and about how many bytes their values have.
func (p *Plan) PreloadSize() (keys int, bytes int64) {
	// Generating every value of a large preload is slow. Beyond sampleKeys, the number of keys is taken from the final
	// reads, and the size is extrapolated.
	const sampleKeys = 1000
	for _, w := range p.Preloaders() {
		n := 0
		size := int64(0)
		reader, hasFinals := w.Value.(reckon.FinalReader)
		oneClient := p.Setting
		oneClient.Clients = oneClient.Clients[:min(1, len(oneClient.Clients))] // a single client preloads all keys
		for op := range w.Value.Preload(oneClient, 0, 0) {
			n = n + 1
			size = size + int64(len(op.Value))
			if n == sampleKeys && hasFinals && p.Front() == nil {
				n = 0
				for range reader.Final(p.Setting) {
					n++
				}
				size = size / sampleKeys * int64(n)
				break
			}
		}
		keys = keys + n
		bytes = bytes + size
	}
	return keys, bytes
}
