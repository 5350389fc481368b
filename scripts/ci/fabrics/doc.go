// Package fabrics has only tests. They run etcd in the lab, whose kernel has netem, because most users get that fabric
// and most test machines lack it.
//
//	make test-netem      # the main job and every network fault under netem
//	make test-fabrics    # the main faults under netem and under the switch, compared
//
// The comparison runs six faults on both topologies. It expects valid runs whose median latencies before the fault
// agree within 5 %. It then runs two faults with 1 % loss, and expects bounds that netem without loss must miss.
package fabrics
