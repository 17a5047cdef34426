package dev.cairn.net.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records admin actions and denials as lines of JSON.
///
/// Callers only queue an event; the loop formats and writes it. Denials are limited per period, in
/// total and per name, so that they can neither fill the queue nor quickly rotate admin actions
/// out. What is left out is counted in one line per period. Thread-safe.
final class AuditLog {
  static final int DENIALS_PER_PERIOD_MAX = 100;
  static final int DENIALS_PER_NAME_MAX = 20;
  static final int QUEUED_MAX = 10_000;

  private static final Logger log = LoggerFactory.getLogger(AuditLog.class);
  private static final int ROUTE_CHARS_MAX = 200;

  private final Loop loop;
  private final Clock clock;
  private final @Nullable AuditFile file;
  private final Map<String, Integer> denialsByName = new HashMap<>();
  private List<Event> queued = new ArrayList<>();
  private int denials;
  private long omittedDenials;
  private long omittedActions;

  private record Event(long millis, Caller caller, String route, String result) {}

  /// Writes to `file`, or to the server's log if that is null.
  AuditLog(Loop loop, Clock clock, @Nullable AuditFile file) {
    this.loop = loop;
    this.clock = clock;
    this.file = file;
  }

  synchronized void action(Caller caller, String route, String result) {
    if (!offer(caller, route, result)) {
      omittedActions++;
    }
  }

  synchronized void denial(Caller caller, String route) {
    if (denials < DENIALS_PER_PERIOD_MAX
        && denialsByName.getOrDefault(caller.name(), 0) < DENIALS_PER_NAME_MAX
        && offer(caller, route, "denied")) {
      denials++;
      denialsByName.merge(caller.name(), 1, Integer::sum);
    } else {
      omittedDenials++;
    }
  }

  private boolean offer(Caller caller, String route, String result) {
    if (queued.size() >= QUEUED_MAX) {
      return false;
    }
    var shortened = route.substring(0, Math.min(route.length(), ROUTE_CHARS_MAX));
    queued.add(new Event(clock.wallMillis(), caller, shortened, result));
    if (queued.size() == 1) {
      loop.execute(() -> write(takeQueued().stream().map(AuditLog::toJson).toList()));
    }
    return true;
  }

  private synchronized List<Event> takeQueued() {
    var taken = queued;
    queued = new ArrayList<>();
    return taken;
  }

  /// Reports what was left out and renews the limits. Runs on the loop.
  void endPeriod() {
    write(resetLimits());
  }

  private synchronized List<ObjectNode> resetLimits() {
    var summary =
        line(clock.wallMillis())
            .put("result", "omitted")
            .put("denials", omittedDenials)
            .put("actions", omittedActions);
    boolean isComplete = omittedDenials == 0 && omittedActions == 0;
    denials = 0;
    denialsByName.clear();
    omittedDenials = 0;
    omittedActions = 0;
    return isComplete ? List.of() : List.of(summary);
  }

  private static ObjectNode toJson(Event event) {
    var peer =
        event.caller.address() instanceof InetSocketAddress socket
            ? HostPort.of(socket).toString()
            : "";
    var line =
        line(event.millis)
            .put("name", event.caller.name())
            .put("peer", peer)
            .put("route", event.route)
            .put("result", event.result);
    return event.caller.proxy() == null ? line : line.put("proxy", event.caller.proxy());
  }

  private static ObjectNode line(long millis) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("time", Instant.ofEpochMilli(millis).toString());
  }

  private void write(List<ObjectNode> lines) {
    if (!lines.isEmpty() && !tryAppend(lines)) {
      lines.forEach(line -> log.atInfo().addKeyValue("event", line.toString()).log("audit"));
    }
  }

  private boolean tryAppend(List<ObjectNode> lines) {
    if (file == null) {
      return false;
    }
    var text = new StringBuilder();
    lines.forEach(line -> text.append(line).append('\n'));
    try {
      file.append(text.toString());
      return true;
    } catch (IOException e) {
      log.atError()
          .addKeyValue("file", file.path())
          .addKeyValue("reason", e.toString())
          .log("cannot write the audit log; its events go to this log until the file is writable");
      return false;
    }
  }
}
