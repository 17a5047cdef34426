package dev.cairn.net.ready;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// Serves `/ready` and `/ready/NAME`: 200 if the process or the named check is ready, otherwise 503
/// with the reasons. [ReadyQuery] lists the parameters.
///
/// TiKV returns 500 instead of 503, but load balancers expect 503. TiKV's two conditions appear as
/// the same top-level fields of the verbose response.
public final class ReadyRoutes {
  private static final StatusReply OK = StatusReply.text(200, "ok\n");

  /// Initialized on the first verbose request, to keep Jackson off the startup path.
  private static final class Json {
    static final ObjectWriter WRITER = new JsonMapper().writerWithDefaultPrettyPrinter();
  }

  private ReadyRoutes() {}

  /// The routes of a process.
  public static List<StatusRoute> of(Readiness readiness) {
    var routes = new ArrayList<StatusRoute>();
    routes.add(new StatusRoute("/ready", query -> answer(readiness, query)).known());
    for (var one : readiness.checks()) {
      var name = one.check().name();
      routes.add(
          new StatusRoute("/ready/" + name, query -> answer(readiness, name, query)).known());
    }
    return routes;
  }

  private static StatusReply answer(Readiness readiness, String query) {
    if (query.isEmpty() && readiness.isReady(Grade.BASIC)) {
      return OK;
    }
    return parsed(
        query,
        asked -> {
          var checks = readiness.checks();
          for (var name : asked.excluded()) {
            if (checks.stream().noneMatch(one -> one.check().name().equals(name))) {
              return StatusReply.text(400, "cannot exclude unknown check '%s'%n".formatted(name));
            }
          }
          return answer(checks, asked);
        });
  }

  private static StatusReply answer(Readiness readiness, String name, String query) {
    return parsed(
        query,
        asked -> {
          var only =
              readiness.checks().stream().filter(one -> one.check().name().equals(name)).toList();
          return answer(
              only, new ReadyQuery(Grade.FULL, asked.verbose(), asked.live(), asked.excluded()));
        });
  }

  private static StatusReply parsed(String query, Function<ReadyQuery, StatusReply> answer) {
    ReadyQuery asked;
    try {
      asked = ReadyQuery.parse(query);
    } catch (IllegalArgumentException wrong) {
      return StatusReply.text(400, wrong.getMessage() + "\n");
    }
    return answer.apply(asked);
  }

  private static StatusReply answer(List<CheckReport> checks, ReadyQuery asked) {
    var reasons = new ArrayList<String>();
    for (var one : checks) {
      if (asked.counts(one) && !one.isReady(asked.live())) {
        reasons.add(one.check().name() + ": " + one.message());
      }
    }
    int status = reasons.isEmpty() ? 200 : 503;
    if (asked.verbose()) {
      return new StatusReply(status, "application/json", json(checks, asked, reasons.isEmpty()));
    }
    return reasons.isEmpty() ? OK : StatusReply.text(status, String.join("\n", reasons) + "\n");
  }

  private static String json(List<CheckReport> checks, ReadyQuery asked, boolean ready) {
    var tree = new LinkedHashMap<String, Object>();
    tree.put("ready", ready);
    tree.put("level", lower(asked.grade()));
    var subsystems = new TreeMap<String, Map<String, Object>>();
    for (var one : checks) {
      if (one.check().isAboutStarting()) {
        tree.put(one.check().name().replace('-', '_'), one.isReady(asked.live()));
      }
      subsystems
          .computeIfAbsent(lower(one.check().subsystem()), _ -> new LinkedHashMap<>())
          .put(one.check().name(), shape(one, asked));
    }
    tree.put("subsystems", subsystems);
    try {
      return Json.WRITER.writeValueAsString(tree) + "\n";
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("readiness cannot be written as JSON", e);
    }
  }

  private static Map<String, Object> shape(CheckReport one, ReadyQuery asked) {
    var shape = new LinkedHashMap<String, Object>();
    shape.put("ready", one.isReady(asked.live()));
    shape.put("counts", asked.counts(one));
    shape.put("level", lower(one.check().grade()));
    shape.put("since_unix_ms", one.sinceMillis());
    shape.put("last_healthy_unix_ms", one.lastHealthyMillis());
    shape.put("last_look_unix_ms", one.lastLookMillis());
    shape.put("took_us", one.tookMicros());
    shape.put("failed_looks", one.failures());
    shape.put("message", one.message());
    shape.put("details", new TreeMap<>(one.details()));
    return shape;
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
