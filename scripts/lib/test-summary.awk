# Reads Surefire's XML reports. Prints the skipped tests by reason, with their classes, and the totals.

function attribute(name) {
  if (!match($0, " " name "=\"[^\"]*\"")) return ""
  return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
}

function list(title, prerequisites,    reason, found) {
  for (reason in count) {
    # the wording of Prerequisites and its callers
    if ((reason ~ /is not installed|is missing|this user may not|only Linux/) != prerequisites) continue
    if (!found++) { print title; fflush() }
    printf "%5d  %s (%s)\n", count[reason], reason, classes[reason] | "sort -k2"
  }
  close("sort -k2")
}

/^ *<testcase / {
  tests++
  class = attribute("classname")
  gsub(/^.*\.|[[$].*$/, "", class)
}

/^ *<(failure|error)[ >]/ { failed++ }

# A disabled test has a message. An aborted one has an exception, whose first line has the reason.
/^ *<skipped/ {
  skipped++
  reason = attribute("message")
  if (reason == "") {
    reason = $0
    sub(/^.*CDATA\[[^ ]*: /, "", reason)
  }
  sub(/^Assumption failed: |^.* ==&gt; /, "", reason)
  count[reason]++
  if (!listed[reason, class]++) classes[reason] = classes[reason] (count[reason] > 1 ? ", " : "") class
}

END {
  list("test: skipped because the case does not apply to one of the servers, or to this run:", 0)
  list("test: skipped because this machine lacks something; see scripts/dev/install-test-tools:", 1)
  printf "test: %d tests, %d failed, %d skipped\n", tests, failed, skipped
}
