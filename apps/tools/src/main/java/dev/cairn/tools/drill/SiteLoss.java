package dev.cairn.tools.drill;

import dev.cairn.tools.drill.SiteWrite.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Compares the writes to a lost primary with what its standby has.
///
/// @param found the standby's pairs after the cut-over
record SiteLoss(List<SiteWrite> writes, Map<String, String> found, Claim claim) {
  /// The timestamps up to which the cut-over says that the standby has all writes.
  ///
  /// @param rawTimestamp 0 if it claims no raw keys
  record Claim(long txnTimestamp, long rawTimestamp) {
    boolean covers(SiteWrite write) {
      return write.timestamp() <= (write.kind() == Kind.TXN ? txnTimestamp : rawTimestamp);
    }
  }

  /// All acknowledged writes, by client and in its order.
  List<SiteWrite> acknowledged() {
    return writes.stream()
        .filter(SiteWrite::isAcknowledged)
        .sorted(Comparator.comparing(SiteWrite::writerName).thenComparingInt(SiteWrite::sequence))
        .toList();
  }

  /// Those of them that the standby lacks.
  List<SiteWrite> missing() {
    return acknowledged().stream().filter(write -> !isPresent(write)).toList();
  }

  private boolean isPresent(SiteWrite write) {
    return write.keys().stream().allMatch(found::containsKey);
  }

  /// The broken guarantees, each with one example.
  List<String> problems() {
    var problems = new ArrayList<String>();
    if (claim.rawTimestamp() == 0) {
      problems.add("the cut-over does not claim the raw keys");
    }
    report(problems, "claimed by the cut-over but missing", missing(), claim::covers);
    report(
        problems,
        "present only in part",
        writes,
        write -> !isPresent(write) && write.keys().stream().anyMatch(found::containsKey));
    long firstMissingCommit =
        missing().stream()
            .filter(write -> write.kind() == Kind.TXN)
            .mapToLong(SiteWrite::timestamp)
            .min()
            .orElse(SiteWrite.NO_TIMESTAMP);
    report(
        problems,
        "present although the commit at " + firstMissingCommit + " is missing",
        acknowledged(),
        write ->
            write.kind() == Kind.TXN
                && write.timestamp() >= firstMissingCommit
                && isPresent(write));
    var foreign = new TreeSet<>(found.keySet());
    writes.stream()
        .flatMap(write -> write.keys().stream())
        .filter(key -> key.equals(found.get(key)))
        .forEach(foreign::remove);
    if (!foreign.isEmpty()) {
      problems.add(
          "pairs that no client wrote: %d, such as %s".formatted(foreign.size(), foreign.first()));
    }
    return problems;
  }

  private static void report(
      List<String> problems, String what, List<SiteWrite> writes, Predicate<SiteWrite> isWrong) {
    var wrong = writes.stream().filter(isWrong).toList();
    if (!wrong.isEmpty()) {
      problems.add(
          "writes that are %s: %d, such as %s"
              .formatted(what, wrong.size(), wrong.getFirst().keys().getFirst()));
    }
  }
}
