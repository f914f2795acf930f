# Reads Surefire's XML reports. Prints the skipped tests by reason, with their classes, and the totals.

function attribute(name) {
  if (!match($0, " " name "=\"[^\"]*\"")) return ""
  return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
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
  sub(/^Assumption failed: /, "", reason)
  count[reason]++
  if (!listed[reason, class]++) classes[reason] = classes[reason] (count[reason] > 1 ? ", " : "") class
}

END {
  for (reason in count) printf "test: skipped %3d: %s (%s)\n", count[reason], reason, classes[reason] | "sort -k4"
  close("sort -k4")
  printf "test: %d tests, %d failed, %d skipped\n", tests, failed, skipped
}
