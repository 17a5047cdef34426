package dev.cairn.cli.ctl;

import dev.cairn.base.config.DurationText;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.pdapi.ClientsResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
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
    var response = http().get(ClientsResponse.ROUTE);
    var view = PdJson.read(ClientsResponse.ROUTE, response, ClientsResponse.class);
    if (!view.unreported().isEmpty()) {
      note(
          "warning: the clients and locks of these stores are unknown, because they have not"
              + " reported: "
              + joined(view.unreported()));
    }
    if (flags().json()) {
      say(PdHttpClient.pretty(response));
      return Exit.OK;
    }
    section(
        "Oldest locks",
        view.locks(),
        List.of(
            "TRANSACTION", "CLIENT", "AGE", "KEY", "BLOCKING FOR", "WAITERS", "WAITING CLIENTS"),
        ClientsCtl::addLock);
    section(
        "Contended keys",
        view.contended(),
        List.of("KEY", "REQUESTS", "LAST", "CLIENTS"),
        ClientsCtl::addContended);
    section(
        "Latest deadlocks",
        view.deadlocks(),
        List.of("TIME", "KEY", "FAILED TRANSACTION", "CLIENT", "LOCK HOLDER", "HOLDER'S CLIENT"),
        ClientsCtl::addDeadlock);
    section(
        "Load by client",
        view.load(),
        List.of("CLIENT", "REQUESTS/S", "KIB/S", "SCANNED KEYS/S", "REJECTIONS/S"),
        ClientsCtl::addLoad);
    say("Blocked clients: " + (view.blocked().isEmpty() ? "none" : joined(view.blocked())));
    return Exit.OK;
  }

  private <T> void section(
      String title, List<T> rows, List<String> headers, BiConsumer<TextTable, T> addRow) {
    say(title + (rows.isEmpty() ? ": none" : ":"));
    if (!rows.isEmpty()) {
      var table = new TextTable(headers.toArray(String[]::new));
      rows.forEach(row -> addRow.accept(table, row));
      table.lines().forEach(this::say);
    }
    say("");
  }

  private static void addLock(TextTable table, ClientsResponse.Lock lock) {
    long blockingMillis = lock.blockingMillis();
    table.row(
        lock.transaction(),
        client(lock.client()),
        duration(lock.ageMillis()),
        key(lock.keyspace(), lock.key()),
        blockingMillis == 0 ? "-" : duration(blockingMillis),
        lock.waiters(),
        joined(lock.waitingClients()));
  }

  private static void addContended(TextTable table, ClientsResponse.Contended contended) {
    table.row(
        key(contended.keyspace(), contended.key()),
        contended.count(),
        time(contended.time()),
        joined(contended.clients()));
  }

  private static void addDeadlock(TextTable table, ClientsResponse.Deadlock deadlock) {
    table.row(
        time(deadlock.time()),
        key(deadlock.keyspace(), deadlock.key()),
        deadlock.transaction(),
        client(deadlock.client()),
        deadlock.holder(),
        client(deadlock.holderClient()));
  }

  private static void addLoad(TextTable table, ClientsResponse.Load load) {
    var client = load.client();
    table.row(
        client.isEmpty() ? "(all others)" : client,
        rate(load.requests()),
        rate(load.bytes() / KIB),
        rate(load.scannedKeys()),
        rate(load.rejections()));
  }

  private static String client(String name) {
    return name.isEmpty() ? "(unknown)" : name;
  }

  /// In API V2, such as `[shop] order/1`.
  private static String key(String keyspace, ClientsResponse.Key key) {
    return (keyspace.isEmpty() ? "" : "[" + keyspace + "] ")
        + key.text()
        + (key.truncated() ? "..." : "");
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }

  private static String duration(long millis) {
    return DurationText.of(Duration.ofMillis(millis).truncatedTo(ChronoUnit.SECONDS));
  }

  private static String rate(double perSecond) {
    return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%.0f", perSecond);
  }

  private static String joined(List<String> texts) {
    return String.join(", ", texts);
  }
}
