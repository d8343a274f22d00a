# The settings of grype for deploy/scan.
fail-on-severity: high
check-for-app-update: false
show-suppressed: true
db:
  auto-update: false # the script updates it once, so that all parts are scanned with the same one
  require-update-check: true
  max-update-check-frequency: 0s
  validate-age: true
  max-allowed-built-age: 120h

# Findings that do not stop a release. Exempt one only if it cannot affect Synod or its users, and say why:
#
#   - vulnerability: CVE-2000-0001
#     package: {name: libc6}
#     reason: Only nscd has this bug, and the images do not contain it.
ignore:
  - fix-state: wont-fix
    package: {type: deb}
    reason: The distribution has judged that this needs no fix.
