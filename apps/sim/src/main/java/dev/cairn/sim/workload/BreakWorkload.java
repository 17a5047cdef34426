package dev.cairn.sim.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.sim.check.BreakKeyHistory;
import dev.cairn.sim.node.SimBreaks;
import dev.cairn.sim.node.StoreBreaks;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SimNetwork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Changes keys outside transactions: imports them at old and fresh commit timestamps, deletes
/// ranges of them with their history, and destroys ranges. Only a refused request is repeated.
final class BreakWorkload implements Workload {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT_NANOS = 20 * SECOND;
  private static final int ATTEMPTS = 3;
  private static final int IMPORTED_KEYS_MAX = 3;
  private static final long IMPORT_AGE_MAX_MILLIS = 100_000;

  private final Client client;
  private final BreakKeyHistory history;
  private final BooleanSupplier mayRemove;
  private final SimBreaks breaks;
  private final SimTxnCluster cluster;
  private final SimTxnClient txnClient;
  private final ArrayDeque<Committed> toDestroy = new ArrayDeque<>();
  private int imported;
  private int committed;

  private record Committed(String key, long commitTs) {}

  private enum Outcome {
    /// By a store that was running a log backup task.
    LOGGED,
    APPLIED,
    REFUSED,
    UNDETERMINED;

    boolean isAcknowledged() {
      return this == LOGGED || this == APPLIED;
    }
  }

  private record Route(StoreNode node, RegionContext context, KeyRange range) {}

  /// @param mayRemove whether deletions and destructions may start
  BreakWorkload(Client client, BreakKeyHistory history, BooleanSupplier mayRemove) {
    this.client = client;
    this.history = history;
    this.mayRemove = mayRemove;
    this.breaks = client.cluster().breaks();
    this.cluster = new SimTxnCluster(client, false);
    this.txnClient = new SimTxnClient(client);
  }

  @Override
  public void run() {
    var random = client.random();
    long meanPauseNanos = random.logUniform(SECOND, 4 * SECOND);
    while (breaks.wantsMore() && !client.control().isStopped()) {
      var now = cluster.timestamp();
      if (now.isPresent()) {
        changeSomething(now.getAsLong());
      }
      client.cluster().world().fiber().sleep(random.between(1, 2 * meanPauseNanos));
    }
  }

  private void changeSomething(long now) {
    var random = client.random();
    if (breaks.destroys() && toDestroy.size() < 2) {
      var _ = SimTxnClient.attempt(this::commitDestroyable);
    }
    // Like TiDB, it destroys only what is below the GC safe point, and so has no locks.
    var next = toDestroy.peek();
    boolean removes = mayRemove.getAsBoolean() && random.nextBoolean(0.4);
    if (removes
        && next != null
        && next.commitTs() < client.cluster().gcSafePoint()
        && random.nextBoolean(0.7)) {
      destroy(toDestroy.remove().key(), now);
    } else if (removes && imported > 0) {
      deleteSome(now);
    } else {
      long age = random.nextBoolean(0.6) ? 0 : random.logUniform(100, IMPORT_AGE_MAX_MILLIS);
      importSome(Math.max(1, now - Timestamps.ofMillis(age)));
    }
  }

  private String importedKey(int number) {
    return breaks.prefix() + "i" + (1_000_000 + number);
  }

  private void importSome(long commitTs) {
    var keys = new ArrayList<String>();
    var puts = new ArrayList<Mutation.Put>();
    for (int i = client.random().nextInt(IMPORTED_KEYS_MAX); i >= 0; i--) {
      var key = importedKey(imported++);
      var value =
          key + ".".repeat(client.random().nextBoolean(0.3) ? WriteRecord.SHORT_VALUE_MAX : 0);
      history.beginWrite(key, value, commitTs);
      keys.add(key);
      puts.addAll(importedVersion(key, value.getBytes(UTF_8), commitTs));
    }
    boolean asFiles = client.random().nextBoolean(2 * client.cluster().ingestedShare());
    var outcome =
        inRegionOf(
            keys.getFirst(),
            route ->
                call(
                    route.node(),
                    (store, done) -> {
                      if (asFiles) {
                        store.kv().ingest(route.context(), puts, listener(done));
                      } else {
                        var command = new WriteCommand.Mutate(List.copyOf(puts));
                        store.kv().write(route.context(), command, listener(done));
                      }
                    }));
    if (outcome.isAcknowledged()) {
      cluster.timestamp().ifPresent(ts -> keys.forEach(key -> history.acknowledgeWrite(key, ts)));
    }
  }

  private static List<Mutation.Put> importedVersion(String key, byte[] value, long commitTs) {
    byte[] version = StoredKeys.version(stored(key), commitTs);
    boolean isShort = value.length <= WriteRecord.SHORT_VALUE_MAX;
    var record = WriteRecord.of(WriteRecord.Kind.PUT, commitTs, isShort ? value : null);
    var put = new Mutation.Put(ColumnFamily.WRITE, version, record.encode());
    return isShort
        ? List.of(put)
        : List.of(new Mutation.Put(ColumnFamily.DEFAULT, version, value), put);
  }

  /// The range ends before the keys of later imports, which a late request must not delete.
  private void deleteSome(long now) {
    int from = (int) client.random().between(Math.max(0, imported - 8), imported - 1);
    int to = (int) client.random().between(from + 1, imported);
    var wanted = SimBreaks.storedRange(importedKey(from), importedKey(to));
    var _ =
        inRegionOf(
            importedKey(from),
            route -> {
              var end = route.range().contains(wanted) ? wanted.end() : route.range().end();
              return delete(route, new KeyRange(wanted.start(), end), now);
            });
  }

  private Outcome delete(Route route, KeyRange range, long now) {
    var command =
        new WriteCommand.Mutate(
            Stream.of(ColumnFamily.LOCK, ColumnFamily.WRITE, ColumnFamily.DEFAULT)
                .<Mutation>map(family ->
                    new Mutation.DeleteRange(family, range.start().bytes(), range.end().bytes()))
                .toList());
    Predicate<String> isDeleted = key -> range.contains(stored(key));
    history.beginRemoval(isDeleted, now);
    history.beginDeletion();
    var outcome =
        call(
            route.node(),
            (store, done) -> store.kv().write(route.context(), command, listener(done)));
    history.endDeletion(outcome == Outcome.UNDETERMINED || outcome == Outcome.APPLIED);
    if (outcome.isAcknowledged()) {
      cluster.timestamp().ifPresent(ts -> history.acknowledgeRemoval(isDeleted, ts));
    }
    return outcome;
  }

  private boolean commitDestroyable() {
    var key = breaks.destroyablePrefix() + (1_000_000 + committed++);
    var transaction = txnClient.transactions().begin();
    history.beginWrite(key, key, transaction.startTs());
    transaction.put(SimTxnClient.bytes(key), SimTxnClient.bytes(key));
    return switch (transaction.commit()) {
      case CommitOutcome.Committed(var commitTs) -> {
        history.acknowledgeWrite(key, commitTs);
        yield toDestroy.add(new Committed(key, commitTs));
      }
      case CommitOutcome.Undetermined _, CommitOutcome.RolledBack _ -> false;
    };
  }

  /// Asks every store at once. Only a store that logs it dates the destruction before its response.
  private void destroy(String key, long now) {
    var range = SimBreaks.storedRange(key, key + "~");
    history.beginRemoval(key::equals, now);
    var isLogged = new AtomicBoolean();
    cluster.runInParallel(
        client.cluster().stores().stream()
            .<Runnable>map(node ->
                () -> {
                  if (call(node, (store, done) -> store.destroyRange(range, done))
                      == Outcome.LOGGED) {
                    isLogged.set(true);
                  }
                })
            .toList());
    if (isLogged.get()) {
      cluster.timestamp().ifPresent(ts -> history.acknowledgeRemoval(key::equals, ts));
    }
  }

  private Outcome inRegionOf(String key, Function<Route, Outcome> request) {
    var outcome = Outcome.REFUSED;
    for (int i = 0; i < ATTEMPTS && outcome == Outcome.REFUSED; i++) {
      outcome = client.control().isStopped() ? outcome : route(key).map(request).orElse(outcome);
    }
    return outcome;
  }

  private Optional<Route> route(String key) {
    var info =
        client
            .session()
            .callPd(pd -> Optional.ofNullable(pd.driver().regionOf(stored(key))))
            .flatMap(found -> found)
            .orElse(null);
    var leader = info == null ? null : info.leader();
    var node = leader == null ? null : client.cluster().nodeOf(leader.store());
    if (info == null || leader == null || node == null) {
      return Optional.empty();
    }
    var region = info.region();
    var context =
        new RegionContext(region.id(), leader.store(), leader.id(), region.epoch(), 0, false);
    return Optional.of(new Route(node, context, region.range()));
  }

  private Outcome call(
      StoreNode node, BiConsumer<StoreBreaks, Consumer<@Nullable RegionError>> request) {
    var network = client.cluster().network();
    var caller = client.cluster().world().fiber();
    int from = client.machine().number();
    int to = node.machine().number();
    var reply = new AtomicReference<@Nullable Outcome>();
    Consumer<Outcome> respond =
        outcome ->
            network.send(
                to,
                from,
                () -> {
                  reply.set(outcome);
                  caller.wake();
                });
    Consumer<StoreBreaks> serve =
        store -> {
          var success = store.isLogging() ? Outcome.LOGGED : Outcome.APPLIED;
          request.accept(store, error -> respond.accept(error == null ? success : outcome(error)));
        };
    Runnable onArrival =
        () -> {
          if (!node.serveBreaks(serve)) {
            respond.accept(Outcome.REFUSED);
          }
        };
    if (network.send(from, to, onArrival) == SimNetwork.SendStatus.CUT) {
      return Outcome.REFUSED;
    }
    caller.await(() -> reply.get() != null, TIMEOUT_NANOS);
    return Objects.requireNonNullElse(reply.get(), Outcome.UNDETERMINED);
  }

  private static Outcome outcome(RegionError error) {
    return error instanceof RegionError.Undetermined ? Outcome.UNDETERMINED : Outcome.REFUSED;
  }

  private static WriteListener listener(Consumer<@Nullable RegionError> done) {
    return outcome ->
        done.accept(outcome instanceof WriteOutcome.Refused(var error) ? error : null);
  }

  private static Key stored(String key) {
    return StoredKeys.of(key.getBytes(UTF_8));
  }
}
