package dev.cairn.net.revocation;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the revoked keys of every PD member periodically. A store or PD member also sends those
/// that a member lacks, which restores them after PD has lost its data. Does nothing without mutual
/// TLS. Thread-safe.
public final class RevocationExchange implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RevocationExchange.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String PATH = RevocationRoute.PD_PREFIX + RevocationRoute.PATH;

  private final Revocations revocations;
  private final Supplier<List<String>> members;
  private final JsonHttpClient http;
  private final Loops loops;
  private final @Nullable Loop timer;
  private final Map<String, CompletableFuture<String>> latest = new HashMap<>();

  /// Starts the periodic exchanges.
  ///
  /// @param tls for the connections to PD
  /// @param members their client addresses or URLs; must not block
  public RevocationExchange(
      Revocations revocations,
      Tls tls,
      Supplier<List<String>> members,
      Loops loops,
      Consumer<Throwable> onFatal) {
    this.revocations = revocations;
    this.members = members;
    this.loops = loops;
    this.http = new JsonHttpClient(TIMEOUT, tls);
    boolean isNeeded = revocations.tls().isMutual() && !tls.credentials().chain().isEmpty();
    this.timer = isNeeded ? loops.open("revocations", onFatal) : null;
    if (timer != null) {
      Periodic.runLater(timer, INTERVAL, this::runRound);
    }
  }

  private void runRound() {
    var _ = startRound();
    revocations.add(RevokedKeys.NONE);
  }

  /// Waits for an exchange with each member, and returns the failures if all have failed.
  public List<String> catchUp() {
    if (timer == null) {
      return List.of();
    }
    var failures = startRound().stream().map(PdClient::await).toList();
    return failures.contains("") ? List.of() : failures;
  }

  /// Like [#catchUp], but throws [CairnException] (PD_UNREACHABLE) if no member has answered.
  public void catchUpOrThrow() {
    var failures = catchUp();
    if (!failures.isEmpty()) {
      throw new CairnException(
          ErrorCode.PD_UNREACHABLE,
          "cannot get the revoked keys from PD: " + String.join("; ", failures));
    }
  }

  /// A member that does not answer delays no other.
  private synchronized List<CompletableFuture<String>> startRound() {
    latest.values().removeIf(CompletableFuture::isDone);
    return members.get().stream()
        .map(member -> latest.computeIfAbsent(member, this::start))
        .toList();
  }

  private CompletableFuture<String> start(String member) {
    return CompletableFuture.supplyAsync(
        () -> tryExchange(member), task -> loops.spawn("revocations", task));
  }

  /// Returns the failure, or an empty string.
  private String tryExchange(String member) {
    try {
      exchange(HostPort.parseTarget(member, "a PD address"));
      return "";
    } catch (IOException | IllegalArgumentException | CairnException e) {
      log.atDebug()
          .addKeyValue("member", member)
          .addKeyValue("reason", e.getMessage())
          .log("cannot exchange revoked keys");
      return member + ": " + e.getMessage();
    }
  }

  private void exchange(HostPort member) throws IOException {
    var response =
        http.send("GET", http.uri(member, PATH + "?known=" + revocations.keys().digest()), null);
    switch (response.statusCode()) {
      case 200 -> merge(member, RevokedKeys.fromJson(response.body()));
      // A member without mutual TLS answers 403.
      case 204, 403 -> {}
      default -> throw new IOException("HTTP status " + response.statusCode());
    }
  }

  private void merge(HostPort member, RevokedKeys theirs) throws IOException {
    revocations.add(theirs);
    var missing = revocations.keys().without(theirs);
    if (revocations.hasFile() && !missing.isEmpty()) {
      // The next round shows whether the member has taken them.
      var _ = http.send("POST", http.uri(member, PATH), missing.toJson());
    }
  }

  /// Returns when no exchange can write to the data directory any more.
  @Override
  public void close() {
    if (timer != null) {
      timer.close();
    }
    http.close();
    synchronized (this) {
      latest.values().forEach(exchange -> exchange.exceptionally(String::valueOf).join());
    }
  }
}
