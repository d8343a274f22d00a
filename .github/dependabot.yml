# One pull request a month for each kind of dependency, and separate ones for major versions. The libraries that the
# clients for Go and Node require are left out, because their oldest versions are a promise to applications.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: monthly}
    groups:
      maven: {update-types: [minor, patch]}
  - package-ecosystem: npm
    directories: [/clients/node, /clients/node/nestjs, /tests/servers]
    schedule: {interval: monthly}
    allow:
      - dependency-type: development
    groups:
      npm: {update-types: [minor, patch]}
  - package-ecosystem: pip
    directories: [/clients/python, /clients/python/conformance, /deploy, /deploy/rehearsal, /tests/servers]
    schedule: {interval: monthly}
    groups:
      pip: {update-types: [minor, patch]}
  - package-ecosystem: gomod
    directories: [/clients/go/checks, /bench/*, /tests/harness/slowdisk, /tests/servers/programs]
    schedule: {interval: monthly}
    groups:
      go: {update-types: [minor, patch]}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions: {patterns: ["*"]}
