package runner

import (
	"context"
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/reckon/link"
)

// withMTU is blameMTU for the error of a step that has timed out.
func withMTU(step context.Context, links link.Matrix, err error) error {
	if !errors.Is(step.Err(), context.DeadlineExceeded) {
		return err
	}
	return blameMTU(links, err)
}

// blameMTU adds the links' smallest MTU to the error. Nothing tells a sender that its packets are too large, so no
// process can name this cause.
func blameMTU(links link.Matrix, err error) error {
	mtu := 0
	for _, shape := range links {
		if shape.MTU > 0 && (mtu == 0 || shape.MTU < mtu) {
			mtu = shape.MTU
		}
	}
	if err == nil || mtu == 0 {
		return err
	}
	return fmt.Errorf("links drop packets above their MTU of %d bytes, which stalls TLS and large messages: %w",
		mtu, err)
}
