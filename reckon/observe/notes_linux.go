package observe

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// Notes returns what people should know before the load: what is not seen of the cluster, and why.
func (s *Session) Notes() []string {
	return slices.Concat(s.sightNotes(), s.quotaNotes(), s.certificateNotes())
}

// which returns the names of the members of which that is true, as a list for people.
func (s *Session) which(is func(Member) bool) string {
	var names []string
	for _, m := range s.members {
		if is(m) {
			names = append(names, m.Name)
		}
	}
	return strings.Join(names, ", ")
}

// sightNotes says which members are not observed, and who is asked about the leader.
func (s *Session) sightNotes() []string {
	var direct []string
	for _, d := range s.behind {
		direct = append(direct, d.member.Name)
	}
	asked := ""
	if len(direct) > 0 {
		asked = "; who leads is asked of " + strings.Join(direct, ", ") + " at their own addresses"
	}
	switch fronts := s.which(func(m Member) bool { return m.Front }); {
	case fronts != "" && asked == "":
		return []string{"several members are behind " + fronts + ": who leads, and which member serves, cannot be known"}
	case fronts != "":
		return []string{"several members are behind " + fronts + ": which of them serves is not seen" + asked}
	case len(s.others) > 0:
		return []string{"not observed, as --endpoints lacks them: " + strings.Join(s.others, ", ") + asked}
	}
	return nil
}

// quotaNotes says where the guard does not know the quota, and what it does then.
func (s *Session) quotaNotes() (all []string) {
	var usual int64
	assumed := s.which(func(m Member) bool {
		quota, guess := s.quota(m.Vitals)
		if guess {
			usual = quota
		}
		return m.Down == nil && guess
	})
	unknown := s.which(func(m Member) bool {
		quota, _ := s.quota(m.Vitals)
		return m.Down == nil && quota == 0
	})
	if assumed != "" {
		all = append(all, fmt.Sprintf("the quota of %s is not known, so etcd's default of %s is assumed "+
			"(--quota-backend-bytes gives another)", assumed, human.Size(float64(usual))))
	}
	if unknown != "" {
		all = append(all, fmt.Sprintf("the quota of %s is not known, and the store is larger than etcd's default: "+
			"only an alarm ends the load (--quota-backend-bytes gives the quota)", unknown))
	}
	return all
}
