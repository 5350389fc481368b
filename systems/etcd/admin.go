package etcd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/api/v3/version"
	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

var _ admin.System = (*etcd)(nil)

// gaveUp matches the errors with which a member ends a request whose outcome it does not know.
var gaveUp = regexp.MustCompile(`timed out|deadline exceeded|cancell?ed|server stopped`)

// unavailable matches the errors of a member that is overloaded or between leaders. The plan's load and links can cause
// those in a healthy cluster, and they concern every request alike.
var unavailable = regexp.MustCompile(`too many requests|not? leader|leader changed|proposal dropped`)

// Refusal implements admin.System.
func (*etcd) Refusal(err error) string {
	if converted, ok := errors.AsType[rpctypes.EtcdError](err); ok { // by etcd's client
		err = grpcstatus.Error(converted.Code(), converted.Error())
	}
	answer, ok := errors.AsType[interface {
		error
		GRPCStatus() *grpcstatus.Status
	}](err)
	if !ok {
		return ""
	}
	s := answer.GRPCStatus()
	codesOfGRPC := []codes.Code{codes.Canceled, codes.DeadlineExceeded, codes.Unavailable, codes.Internal}
	isOfConnection := slices.Contains(codesOfGRPC, s.Code()) && !strings.HasPrefix(s.Message(), "etcdserver:")
	if isOfConnection || gaveUp.MatchString(s.Message()) || unavailable.MatchString(s.Message()) {
		return ""
	}
	return s.Message()
}

// Members returns the cluster's members and learners by ID, from a linearizable read through the given member.
func (e *etcd) Members(
	ctx context.Context, through reckon.Member, dial reckon.Dial,
) (all map[uint64]string, learners map[uint64]bool, err error) {
	c, err := e.conn(through, dial)
	if err != nil {
		return nil, nil, err
	}
	// etcd 3.4 lists members from its own state, so read linearizably first. Otherwise a leader that has not applied
	// its first entry could be asked for a change, which raft ignores and etcd waits for forever.
	if minorVersion(e.versionNumber()) == "3.4" {
		if _, err := pb.NewKVClient(c).Range(ctx, &pb.RangeRequest{Key: []byte(history.ServingKey)}); err != nil {
			return nil, nil, fmt.Errorf("ask %s for the members: %w", through.Name, err)
		}
	}
	list, err := pb.NewClusterClient(c).MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
	if err != nil {
		return nil, nil, fmt.Errorf("ask %s for the members: %w", through.Name, err)
	}
	all = map[uint64]string{}
	learners = map[uint64]bool{}
	for _, m := range list.Members {
		all[m.ID] = m.Name // empty if the member has never been started
		for _, url := range m.PeerURLs {
			if m.Name == "" {
				all[m.ID] = url
			}
		}
		if m.IsLearner {
			learners[m.ID] = true
		}
	}
	return all, learners, nil
}

// lookUpMember returns a cluster client and the member ID of m.
func (e *etcd) lookUpMember(
	ctx context.Context, m, through reckon.Member, dial reckon.Dial,
) (pb.ClusterClient, uint64, error) {
	all, _, err := e.Members(ctx, through, dial)
	if err != nil {
		return nil, 0, err
	}
	for id, name := range all {
		if name == m.Name || name == e.peerURL(m) {
			c, err := e.conn(through, dial)
			return pb.NewClusterClient(c), id, err
		}
	}
	return nil, 0, fmt.Errorf("%s knows no member %s", through.Name, m.Name)
}

// Remove removes the member from the cluster.
func (e *etcd) Remove(ctx context.Context, m, through reckon.Member, dial reckon.Dial) error {
	c, id, err := e.lookUpMember(ctx, m, through, dial)
	if err != nil {
		return err
	}
	_, err = c.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: id})
	return err
}

// Add announces a new member at the member's address.
func (e *etcd) Add(ctx context.Context, m, through reckon.Member, learner bool, dial reckon.Dial) error {
	c, err := e.conn(through, dial)
	if err != nil {
		return err
	}
	_, err = pb.NewClusterClient(c).MemberAdd(ctx,
		&pb.MemberAddRequest{PeerURLs: []string{e.peerURL(m)}, IsLearner: learner})
	if e.Refusal(err) != "" {
		all, _, _ := e.Members(ctx, through, dial) // without a list, the refusal stands
		if slices.Contains(slices.Collect(maps.Values(all)), e.peerURL(m)) {
			return nil // an earlier request succeeded without an answer
		}
	}
	return err
}

// Promote makes the learner a member that votes. etcd refuses it until the learner has nine tenths of
// the leader's log.
func (e *etcd) Promote(ctx context.Context, m, through reckon.Member, dial reckon.Dial) error {
	c, id, err := e.lookUpMember(ctx, m, through, dial)
	if err != nil {
		return err
	}
	_, err = c.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: id})
	return err
}

// Full raises etcd's NOSPACE alarm, as a member does when its database reaches the quota. If full is false, it clears
// all NOSPACE alarms.
func (e *etcd) Full(ctx context.Context, through reckon.Member, full bool, dial reckon.Dial) error {
	c, err := e.conn(through, dial)
	if err != nil {
		return err
	}
	status, err := e.status(ctx, through, dial)
	if err != nil {
		return err
	}
	if full {
		_, err = pb.NewMaintenanceClient(c).Alarm(ctx, &pb.AlarmRequest{
			Action: pb.AlarmRequest_ACTIVATE, MemberID: status.Header.MemberId, Alarm: pb.AlarmType_NOSPACE,
		})
		return err
	}
	all, err := pb.NewMaintenanceClient(c).Alarm(ctx, &pb.AlarmRequest{
		Action: pb.AlarmRequest_GET, Alarm: pb.AlarmType_NOSPACE,
	})
	if err != nil {
		return err
	}
	for _, a := range all.Alarms {
		disarm := &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, MemberID: a.MemberID, Alarm: a.Alarm}
		if _, err := pb.NewMaintenanceClient(c).Alarm(ctx, disarm); err != nil {
			return err
		}
	}
	return nil
}

// Defragmented returns how many defragmentations the member has finished, and whether one is in progress. etcd reports
// the latter since 3.5.
func (e *etcd) Defragmented(ctx context.Context, m reckon.Member, dial reckon.Dial) (times int, busy bool, err error) {
	finished, err := e.Measure(ctx, m, "etcd_disk_backend_defrag_duration_seconds_count", dial)
	if err != nil {
		return 0, false, err
	}
	inFlight, err := e.Measure(ctx, m, "etcd_disk_defrag_inflight", dial)
	return int(finished), inFlight > 0, err
}

// Space returns the size of the member's database, and what it has compacted.
func (e *etcd) Space(ctx context.Context, m reckon.Member, dial reckon.Dial) (admin.Space, error) {
	status, err := e.status(ctx, m, dial)
	if err != nil {
		return admin.Space{}, err
	}
	const (
		oldest      = "etcd_debugging_mvcc_compact_revision"
		compactions = "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count"
		compacted   = "etcd_debugging_mvcc_db_compaction_keys_total"
	)
	sample, err := e.measureAll(ctx, m, dial, oldest, compactions, compacted)
	return admin.Space{
		Bytes: status.DbSize, OldestRevision: max(reckon.FirstRevision, int64(sample[oldest])),
		Compactions: int64(sample[compactions]), Compacted: int64(sample[compacted]),
	}, err
}

// Running returns the version that the member reports in its status.
func (e *etcd) Running(ctx context.Context, m reckon.Member, dial reckon.Dial) (string, error) {
	status, err := e.status(ctx, m, dial)
	if err != nil {
		return "", err
	}
	return status.Version, nil
}

// minorVersion returns the major and minor version: "3.6" for "3.6.16".
func minorVersion(version string) string {
	parts := strings.SplitN(version, ".", 3)
	return strings.Join(parts[:min(2, len(parts))], ".")
}

// Lower enables a downgrade. etcd allows one by one minor version.
func (e *etcd) Lower(ctx context.Context, to string, through reckon.Member, dial reckon.Dial) error {
	c, err := e.conn(through, dial)
	if err != nil {
		return err
	}
	_, err = pb.NewMaintenanceClient(c).Downgrade(ctx,
		&pb.DowngradeRequest{Action: pb.DowngradeRequest_ENABLE, Version: minorVersion(to)})
	return err
}

// Lowered returns an error if the member's storage version is not yet that of to. etcd reports it since 3.6.
func (e *etcd) Lowered(ctx context.Context, to string, m reckon.Member, dial reckon.Dial) error {
	status, err := e.status(ctx, m, dial)
	if err != nil {
		return err
	}
	if status.StorageVersion != "" && minorVersion(status.StorageVersion) != minorVersion(to) {
		return fmt.Errorf("the storage of %s is of version %s", m.Name, status.StorageVersion)
	}
	return nil
}

// CanBecome returns an error unless etcd can switch to next. It moves by one minor version at a time.
func (e *etcd) CanBecome(next reckon.System, lower bool) error {
	to, ok := next.(*etcd)
	if !ok {
		return errors.New("the other version is not etcd")
	}
	if err := to.checkFlags(); to.builtIn() && err != nil { // any other etcd was asked when it was prepared
		return fmt.Errorf("members are switched to etcd %s: %w", to.versionNumber(), err)
	}
	from := e.versionNumber()
	toVersion := to.versionNumber()
	var major, fromMinor, toMinor int
	_, err := fmt.Sscanf(from+" "+toVersion, "%d.%d.%d %d.%d", &major, &fromMinor, new(int), new(int), &toMinor)
	if err != nil {
		return nil // a custom version, such as main-abc123
	}
	switch {
	case lower && toMinor != fromMinor-1:
		return noFlagError(fmt.Sprintf("etcd %s can be downgraded to %d.%d only, not to %s: "+
			"want --to-version v%[2]d.%[3]d", from, major, fromMinor-1, toVersion))
	case !lower && toMinor < fromMinor:
		return noFlagError(fmt.Sprintf("etcd %s is older than %s, which the members run: that is the fault downgrade",
			toVersion, from))
	case !lower && toMinor > fromMinor+1:
		return noFlagError(fmt.Sprintf("etcd %s can be upgraded to %d.%d only, not to %s at once: "+
			"want --to-version v%[2]d.%[3]d", from, major, fromMinor+1, toVersion))
	}
	return nil
}

// versionNumber returns the version that runs, as "3.6.16".
func (e *etcd) versionNumber() string {
	if e.builtIn() {
		return version.Version
	}
	return e.program.Version
}

// CanLower refuses versions before 3.6. etcd 3.5 has a rolling downgrade too, but by another procedure.
func (e *etcd) CanLower() error {
	for _, old := range []string{"3.4", "3.5"} {
		if minorVersion(strings.TrimPrefix(e.edition.version, "v")) == old {
			return fmt.Errorf("reckon cannot downgrade etcd %s; it can downgrade 3.6 and later", old)
		}
	}
	return nil
}
