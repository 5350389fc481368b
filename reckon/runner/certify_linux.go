package runner

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// createCertificates creates the run's certificates if the system uses TLS.
func (r *run) createCertificates() error {
	if !r.plan.Setting.Certified.Members {
		return nil
	}
	dir, err := r.journal.Scratch("certificates")
	if err != nil {
		return err
	}
	if r.drivers.Certificates, err = r.bed.Certify(dir); err != nil {
		return err
	}
	for _, s := range []reckon.System{r.plan.System, r.plan.Next} {
		admin.Trust(s, r.drivers.Certificates, admin.Observer)
	}
	return nil
}
