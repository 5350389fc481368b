// Package plot draws a measure of many runs against what varies between them: one axis of their plans
// on x, another as colour, and a figure for each combination of the rest. Start with [DrawFigures].
//
// # Runs and points
//
// A figure has every run whose measurements count, even if its verdict is unknown. Simulated runs with the same plan,
// seed and values count once. A note names the runs that are left out. A point is the median of its runs, and its
// interval comes from order statistics. For a measure during or after the fault, a run without a fault shows its whole
// run. If most points would need a cross for unanswered operations, one note replaces the crosses.
// Notes stand in the caption. The picture has one line that counts them, and that names simulated runs, invalid runs
// and unanswered operations without a cross.
//
// The picture has names in the order of the matrix file, and numbers by size. If a single fault had a random target, it
// draws hits on the leader and on followers apart: on the axis that names the faults, or else in colours. Where neither
// has room, and over time, a note says that they are pooled. The CSV files have the same order and points.
//
// An axis of time takes the unit that the user's label names, and stays in milliseconds if that names none. Without a
// label, it is in seconds if it goes beyond one. A flag's times on x have the unit of the matrix file, unless the axis
// has a label or limits.
//
// A figure is left out, with a warning, if no run measured what it shows or if its limits exclude every point. If two
// figures would have the same file name, the first gets a hash. The overview continues in overview_2 and so on above 30
// configurations, in up to twelve parts. A figure of the file that is named overview replaces it.
//
// # Time on x
//
// A window holds 50 operations, or 100 for latencies, unless the run is short or its faults follow each other closely.
// It grows to hold what a quantile needs, if at least three windows remain. A new window begins at each injection. If
// the user gives a width, all windows have exactly that length.
//
// Goodput and throughput count an operation when its answer arrived. The other measures count it when it was due, or
// when a fault caught it in flight. A latency is "no answer" if that quantile of all operations is unanswered, and a
// mean if the median is. "No answer" ranks above all latencies in the median and the range of the runs.
//
// If the runs have several faults, a panel names them. If each configuration has one run and there was an election, a
// last panel shows which node led. A diamond marks each election, even if the same node won it.
//
// # Panels of different kinds
//
// Each panel has the x axis of its kind, and neighbours in a column share theirs if it is the same. A figure with
// verification also has the inconclusive runs that have passes, but its other panels leave them out.
//
// A CDF of latencies pools the operations of a configuration's runs. Its band reaches from the lowest to the highest
// share that a single run has at each latency. Alone, it has colours for x and dashes for a second axis, unless the
// user chooses the colours. Runs without a fault get no dash if they have a colour of their own.
//
// # Nodes and traffic
//
// If the leader or the fault's target differs between repeats, nodes are named by their role: leader, target or other
// followers. They keep their names if --leader and --fault-target are fixed.
//
// For the nodes' metrics, a single run shows each node's samples, and a dead node leaves a gap. Several runs show the
// total CPU, the largest memory or database, and the lowest revision. Colours for nodes split those lines.
//
// Traffic has one panel for pairs of nodes, and one for pairs with a client. A line adds up both directions, with IP
// headers and reckon's probes. Of more than six pairs, only the five busiest are named, but the CSV file has every
// direction of every pair. Only the first run of a configuration is shown, because repeats elect different leaders.
//
// # A measure on x
//
// Each curve joins the rates of one configuration, and ends at the last rate with a conclusive run. If neither --rate
// nor --in-flight varies, it follows the number that varies most. A point stands at the medians of its runs, and single
// runs are not drawn.
//
// # Default figures
//
// A matrix without figures shows curves of latency if it sweeps a number, time, size or rate. A closed loop adds
// throughput. The missed SLO comes first if a run left over 1 % of its operations unanswered. The page also links the
// figures of [Defaults].
package plot
