about: An acknowledged write survives a power cut.
cluster: {system: simstore, members: 1, election-timeout: 200ms}
lasts: 3s
operations:
  - {at: 0.5s, do: write k=7}
timeline:
  - {at: 1s, do: n1 power-cut lose, for: 0.5s}
