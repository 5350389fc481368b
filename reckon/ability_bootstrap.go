package reckon

import (
	"context"
)

// Bootstrapper is a system whose new cluster forms sooner if one member is started before the others.
type Bootstrapper interface {
	// FirstMember returns the member to start first.
	FirstMember(members []Member) Member
	// AwaitPeerServer returns when the member answers its peers, when that cannot be found out, or when ctx ends. dial
	// connects from the member's own host.
	AwaitPeerServer(ctx context.Context, m Member, dial Dial)
}
