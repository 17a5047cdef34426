package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.config.DurationText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/// `cairn ctl clients`.
@Command(
    name = "clients",
    description = {
      "Shows who holds the oldest locks, contends for keys and causes the load.",
      "",
      "A client is named by its certificate or token, or else by its label and address. The"
          + " figures are a few seconds old, and rates are over ten seconds. 'cairn ctl abort' and"
          + " 'cairn ctl block' stop a transaction or a client.",
      ""
    })
final class ClientsCtl extends CtlSubcommand {
  private static final double KIB = 1 << 10;

  @Override
  public Integer call() {
    var view = http().get("/dashboard/api/clients");
    if (!view.path("unreported").isEmpty()) {
      note(
          "warning: the clients and locks of these stores are unknown, because they have not"
              + " reported: "
              + joined(view.path("unreported")));
    }
    if (flags().json()) {
      say(PdHttpClient.pretty(view));
      return Exit.OK;
    }
    section(
        "Oldest locks",
        view.path("locks"),
        List.of(
            "TRANSACTION", "CLIENT", "AGE", "KEY", "BLOCKING FOR", "WAITERS", "WAITING CLIENTS"),
        ClientsCtl::addLock);
    section(
        "Contended keys",
        view.path("contended"),
        List.of("KEY", "REQUESTS", "LAST", "CLIENTS"),
        ClientsCtl::addContended);
    section(
        "Latest deadlocks",
        view.path("deadlocks"),
        List.of("TIME", "KEY", "FAILED TRANSACTION", "CLIENT", "LOCK HOLDER", "HOLDER'S CLIENT"),
        ClientsCtl::addDeadlock);
    section(
        "Load by client",
        view.path("load"),
        List.of("CLIENT", "REQUESTS/S", "KIB/S", "SCANNED KEYS/S", "REJECTIONS/S"),
        ClientsCtl::addLoad);
    say(
        "Blocked clients: "
            + (view.path("blocked").isEmpty() ? "none" : joined(view.path("blocked"))));
    return Exit.OK;
  }

  private void section(
      String title, JsonNode rows, List<String> headers, BiConsumer<TextTable, JsonNode> addRow) {
    say(title + (rows.isEmpty() ? ": none" : ":"));
    if (!rows.isEmpty()) {
      var table = new TextTable(headers.toArray(String[]::new));
      rows.forEach(row -> addRow.accept(table, row));
      table.lines().forEach(this::say);
    }
    say("");
  }

  private static void addLock(TextTable table, JsonNode lock) {
    long blockingMillis = lock.path("blockingMillis").asLong();
    table.row(
        lock.path("transaction").asText(),
        client(lock.path("client")),
        duration(lock.path("ageMillis").asLong()),
        key(lock),
        blockingMillis == 0 ? "-" : duration(blockingMillis),
        lock.path("waiters").asInt(),
        joined(lock.path("waitingClients")));
  }

  private static void addContended(TextTable table, JsonNode contended) {
    table.row(
        key(contended),
        contended.path("count").asLong(),
        time(contended),
        joined(contended.path("clients")));
  }

  private static void addDeadlock(TextTable table, JsonNode deadlock) {
    table.row(
        time(deadlock),
        key(deadlock),
        deadlock.path("transaction").asText(),
        client(deadlock.path("client")),
        deadlock.path("holder").asText(),
        client(deadlock.path("holderClient")));
  }

  private static void addLoad(TextTable table, JsonNode load) {
    var client = load.path("client").asText();
    table.row(
        client.isEmpty() ? "(all others)" : client,
        rate(load.path("requests").asDouble()),
        rate(load.path("bytes").asDouble() / KIB),
        rate(load.path("scannedKeys").asDouble()),
        rate(load.path("rejections").asDouble()));
  }

  private static String client(JsonNode name) {
    return name.asText().isEmpty() ? "(unknown)" : name.asText();
  }

  /// In API V2, such as `[shop] order/1`.
  private static String key(JsonNode row) {
    var key = row.at("/key/text").asText() + (row.at("/key/truncated").asBoolean() ? "..." : "");
    return row.hasNonNull("keyspace") ? "[" + row.path("keyspace").asText() + "] " + key : key;
  }

  private static Instant time(JsonNode row) {
    return Instant.ofEpochMilli(row.path("time").asLong()).truncatedTo(ChronoUnit.SECONDS);
  }

  private static String duration(long millis) {
    return DurationText.of(Duration.ofMillis(millis).truncatedTo(ChronoUnit.SECONDS));
  }

  private static String rate(double perSecond) {
    return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%.0f", perSecond);
  }

  private static String joined(JsonNode texts) {
    return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
  }
}
