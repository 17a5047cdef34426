package dev.cairn.net.ready;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.cairn.net.json.Json;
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

  private ReadyRoutes() {}

  /// The routes of a process.
  public static List<StatusRoute> of(Readiness readiness) {
    var routes = new ArrayList<StatusRoute>();
    routes.add(new StatusRoute("/ready", query -> respond(readiness, query)).known());
    for (var report : readiness.checks()) {
      var name = report.check().name();
      routes.add(
          new StatusRoute("/ready/" + name, query -> respond(readiness, name, query)).known());
    }
    return routes;
  }

  private static StatusReply respond(Readiness readiness, String query) {
    if (query.isEmpty() && readiness.isReady(ReadinessLevel.BASIC)) {
      return OK;
    }
    return withParsedQuery(
        query,
        request -> {
          var checks = readiness.checks();
          for (var name : request.excluded()) {
            if (checks.stream().noneMatch(report -> report.check().name().equals(name))) {
              return StatusReply.text(400, "cannot exclude unknown check '%s'%n".formatted(name));
            }
          }
          return respond(checks, request);
        });
  }

  private static StatusReply respond(Readiness readiness, String name, String query) {
    return withParsedQuery(
        query,
        request -> {
          var selected =
              readiness.checks().stream()
                  .filter(report -> report.check().name().equals(name))
                  .toList();
          return respond(
              selected,
              new ReadyQuery(
                  ReadinessLevel.ADVISORY, request.verbose(), request.live(), request.excluded()));
        });
  }

  private static StatusReply withParsedQuery(
      String query, Function<ReadyQuery, StatusReply> responder) {
    ReadyQuery request;
    try {
      request = ReadyQuery.parse(query);
    } catch (IllegalArgumentException invalid) {
      return StatusReply.text(400, invalid.getMessage() + "\n");
    }
    return responder.apply(request);
  }

  private static StatusReply respond(List<CheckReport> checks, ReadyQuery request) {
    var reasons = new ArrayList<String>();
    var warnings = new ArrayList<String>();
    for (var report : checks) {
      if (request.counts(report) && !report.isReady(request.live())) {
        reasons.add(report.check().name() + ": " + report.message());
      } else if (request.warnsOf(report) && report.lastLookMillis() != 0 && !report.isReadyNow()) {
        warnings.add("warning: " + report.check().name() + ": " + report.message());
      }
    }
    int status = reasons.isEmpty() ? 200 : 503;
    if (request.verbose()) {
      return new StatusReply(status, "application/json", json(checks, request, reasons.isEmpty()));
    }
    if (reasons.isEmpty() && warnings.isEmpty()) {
      return OK;
    }
    var lines = new ArrayList<>(reasons.isEmpty() ? List.of("ok") : reasons);
    lines.addAll(warnings);
    return StatusReply.text(status, String.join("\n", lines) + "\n");
  }

  private static String json(List<CheckReport> checks, ReadyQuery request, boolean ready) {
    var tree = new LinkedHashMap<String, Object>();
    tree.put("ready", ready);
    tree.put("level", lower(request.grade()));
    var subsystems = new TreeMap<String, Map<String, Object>>();
    for (var report : checks) {
      if (report.check().isAboutStarting()) {
        tree.put(report.check().name().replace('-', '_'), report.isReady(request.live()));
      }
      subsystems
          .computeIfAbsent(lower(report.check().subsystem()), _ -> new LinkedHashMap<>())
          .put(report.check().name(), toJsonFields(report, request));
    }
    tree.put("subsystems", subsystems);
    try {
      return Json.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(tree) + "\n";
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("readiness cannot be written as JSON", e);
    }
  }

  private static Map<String, Object> toJsonFields(CheckReport report, ReadyQuery request) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("ready", report.isReady(request.live()));
    fields.put("counts", request.counts(report));
    fields.put("level", lower(report.check().grade()));
    fields.put("since_unix_ms", report.sinceMillis());
    fields.put("last_healthy_unix_ms", report.lastHealthyMillis());
    fields.put("last_look_unix_ms", report.lastLookMillis());
    fields.put("took_us", report.tookMicros());
    fields.put("failed_looks", report.failures());
    fields.put("message", report.message());
    fields.put("details", new TreeMap<>(report.details()));
    return fields;
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
