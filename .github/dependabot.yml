version: 2
updates:
  # The modules below scripts/studies pin the versions that were measured, so they are left out.
  - package-ecosystem: gomod
    directories: [/, /deploy/test, /examples/extension, /examples/raftkv, /examples/stores, /scripts/ci/judges, /scripts/ci/peers]
    schedule:
      interval: weekly
    groups:
      etcd: # the system under test, whose version changes the results
        patterns: ["go.etcd.io/*"]
      libraries:
        patterns: ["*"]
        exclude-patterns: ["go.etcd.io/*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
