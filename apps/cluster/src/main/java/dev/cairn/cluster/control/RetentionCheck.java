package dev.cairn.cluster.control;

import dev.cairn.base.config.DurationText;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// Finds the settings that make a server keep less than before. Only an explicit value may do so.
record RetentionCheck(ServerSettings settings, Observation seen) {
  private static final Limit VERSIONS =
      new Limit(
          "schedule.gc-life-time",
          "10m",
          text -> DurationText.parse(text).toNanos(),
          "older versions of keys, unless the value was set online");
  private static final List<Limit> LOG_FILES =
      List.of(
          new Limit("log.file.max-backups", "5", Long::parseLong, "older log files"),
          new Limit("log.file.max-days", "0", Long::parseLong, "older log files"));

  /// A setting for which 0 keeps everything.
  private record Limit(String key, String byDefault, ToLongFunction<String> parse, String deleted) {
    boolean shrinks(String before, String after) {
      try {
        long from = parse.applyAsLong(before);
        long to = parse.applyAsLong(after);
        return to > 0 && (from == 0 || to < from);
      } catch (IllegalArgumentException _) {
        // The release reports a malformed value.
        return false;
      }
    }
  }

  List<Finding> run() {
    var findings = new ArrayList<Finding>();
    var anyMember =
        seen.instances().stream()
            .map(Instance::server)
            .filter(server -> server.isPd() && settings.hasData(server))
            .findFirst();
    for (var server : seen.wanted()) {
      if (settings.hasData(server)) {
        LOG_FILES.forEach(limit -> check(limit, server, server).ifPresent(findings::add));
      }
      if (server.isPd() && anyMember.isPresent()) {
        // A new member's value applies to the cluster once it leads.
        check(VERSIONS, settings.hasData(server) ? server : anyMember.get(), server)
            .ifPresent(findings::add);
      }
    }
    return findings;
  }

  private Optional<Finding> check(Limit limit, Server installed, Server wanted) {
    var before = settings.before(installed, limit.key).orElse(limit.byDefault);
    var given = settings.after(wanted, limit.key);
    var after = given.orElse(limit.byDefault);
    if (!limit.shrinks(before, after)) {
      return Optional.empty();
    }
    var change =
        "change %s of %s from %s to %s, which deletes %s"
            .formatted(limit.key, wanted.name(), before, after, limit.deleted);
    return Optional.of(
        given.isPresent()
            ? new Finding(Finding.Kind.DELETION, wanted, limit.key, change)
            : Finding.refusal(
                wanted, limit.key, "the default would " + change + "; set one of the two values"));
  }
}
