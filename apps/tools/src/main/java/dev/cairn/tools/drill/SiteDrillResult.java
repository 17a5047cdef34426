package dev.cairn.tools.drill;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.TreeMap;

/// The result of `site-down`. Missing writes alone do not fail it, since replication is
/// asynchronous.
public final class SiteDrillResult {
  private final SiteLoss.Claim claim;
  private final List<SiteWrite> acknowledged;
  private final List<SiteWrite> missing;
  private final Duration outage;
  private final List<String> problems;

  /// @param outage from the loss of the primary to the standby's first write
  /// @param within the longest outage with which the drill passes
  SiteDrillResult(SiteLoss loss, Duration outage, Duration within) {
    this.claim = loss.claim();
    this.acknowledged = loss.acknowledged();
    this.missing = loss.missing();
    this.outage = outage;
    this.problems = new ArrayList<>(loss.problems());
    for (var kind : SiteWrite.Kind.values()) {
      if (acknowledged.stream().noneMatch(write -> write.kind() == kind)) {
        problems.add("the primary acknowledged no " + label(kind) + " write");
      }
    }
    if (outage.compareTo(within) > 0) {
      problems.add(
          "the standby took writes after %.2f s; the limit is %d s (--within)"
              .formatted(seconds(outage), within.toSeconds()));
    }
  }

  public boolean passed() {
    return problems.isEmpty();
  }

  public List<String> lines() {
    var table = new TextTable("CLIENT", "ACKNOWLEDGED", "MISSING", "NUMBERS OF THE MISSING WRITES");
    acknowledged.stream()
        .collect(groupingBy(SiteWrite::writerName, TreeMap::new, toList()))
        .forEach((writer, writes) -> {
          var lost = missing.stream().filter(write -> write.writerName().equals(writer)).toList();
          table.row(writer, writes.size(), lost.size(), numbers(lost));
        });
    var lines = new ArrayList<>(table.lines());
    lines.add("");
    lines.add(
        "The standby took writes %.2f s after the primary was lost.".formatted(seconds(outage)));
    lines.add(
        "It lacks %,d of %,d acknowledged writes, from the primary's last %.2f s."
            .formatted(missing.size(), acknowledged.size(), seconds(lostPeriod())));
    lines.add("");
    lines.addAll(problems);
    lines.add(
        passed()
            ? "Passed: the standby has every write that the cut-over claims, and its transactions"
                + " are a past state of the primary."
            : "FAILED.");
    return lines;
  }

  /// Such as `7, 9-12`.
  private static String numbers(List<SiteWrite> writes) {
    var runs = new ArrayList<String>();
    int start = 0;
    for (int i = 0; i < writes.size(); i++) {
      int number = writes.get(i).sequence();
      if (i + 1 == writes.size() || writes.get(i + 1).sequence() != number + 1) {
        runs.add(start == i ? "" + number : writes.get(start).sequence() + "-" + number);
        start = i + 1;
      }
    }
    return String.join(", ", runs);
  }

  /// From the first missing write to the last acknowledged one.
  private Duration lostPeriod() {
    long last = millis(acknowledged).getMax();
    var lost = millis(missing);
    return lost.getCount() == 0 ? Duration.ZERO : Duration.ofMillis(last - lost.getMin());
  }

  private static LongSummaryStatistics millis(List<SiteWrite> writes) {
    return writes.stream()
        .mapToLong(SiteWrite::timestamp)
        .filter(timestamp -> timestamp != SiteWrite.NO_TIMESTAMP)
        .map(Timestamps::physicalMillis)
        .summaryStatistics();
  }

  /// Timestamps are strings, because many JSON readers would round them.
  public ObjectNode json() {
    var out = JsonNodeFactory.instance.objectNode();
    out.put("drill", DrillKind.SITE_DOWN.label()).put("good", passed());
    out.put("writes_s", seconds(outage)).put("lost_s", seconds(lostPeriod()));
    out.put("txn_timestamp", Long.toString(claim.txnTimestamp()));
    out.put("raw_timestamp", Long.toString(claim.rawTimestamp()));
    out.put("acknowledged", acknowledged.size());
    var list = out.putArray("missing");
    for (var write : missing) {
      var node = list.addObject().put("kind", label(write.kind()));
      write.keys().forEach(node.putArray("keys")::add);
      if (write.timestamp() != SiteWrite.NO_TIMESTAMP) {
        node.put("timestamp", Long.toString(write.timestamp()));
      }
    }
    problems.forEach(out.putArray("problems")::add);
    return out;
  }

  private static String label(SiteWrite.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }
}
