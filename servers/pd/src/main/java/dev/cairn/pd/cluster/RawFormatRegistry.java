package dev.cairn.pd.cluster;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the cluster's raw format, and keeps stores with another one away from its data.
///
/// The *members* are the stores that are registered or hold replicas, unless their data is declared
/// lost. Only their reports decide:
///
/// | record | reports | the record becomes |
/// |---|---|---|
/// | any | all members have the same format | that format |
/// | none | most members with replicas have the same format | that format |
///
/// The first row covers bootstrap, and the change of format that a cluster without data allows: a
/// store that has data does not start with another format, so it cannot report one. The second row
/// covers stored metadata without the record, and a PD that was recovered without a metadata file.
///
/// Reports are not persisted, because a store can change while another member leads. Not
/// thread-safe.
public final class RawFormatRegistry {
  private static final Logger log = LoggerFactory.getLogger(RawFormatRegistry.class);

  private final MetaStore meta;
  private final StoresInfo stores;
  private final RegionsInfo regions;
  private final Map<Long, RawFormat> reports = new HashMap<>();
  private final Set<Long> logged = new HashSet<>();
  private @Nullable RawFormat recorded;

  /// The recorded format or, without one, the only format that members with replicas have reported.
  private @Nullable RawFormat expected;

  RawFormatRegistry(MetaStore meta, StoresInfo stores, RegionsInfo regions) {
    this.meta = meta;
    this.stores = stores;
    this.regions = regions;
    long code = MetaNumberCodec.read(meta, MetaKeys.RAW_FORMAT, -1);
    this.recorded = code < 0 ? null : RawFormat.ofCode((byte) code);
    this.expected = recorded;
  }

  /// The cluster's format, or null if it is not recorded yet.
  public @Nullable RawFormat recorded() {
    return recorded;
  }

  /// Notes the format of a registered store. [#update] acts on it.
  public void report(long store, RawFormat format) {
    if (stores.get(store) != null) {
      reports.put(store, format);
    }
  }

  /// The format that the store has told this PD leader, or null.
  public @Nullable RawFormat reported(long store) {
    return reports.get(store);
  }

  /// The reason why a store with that format must not register, or null.
  @Nullable PutStoreResult checkPut(long store, RawFormat format) {
    var members = members();
    boolean isMember = members.contains(store);
    if (isMember) {
      reports.put(store, format);
    }
    update();
    if (members.isEmpty() || (isMember && recorded == null) || format == expected) {
      return null;
    }
    if (expected == null) {
      return new PutStoreResult.FormatUnknown(store);
    }
    return new PutStoreResult.FormatMismatch(
        "store %d %s; start it with the cluster's settings%s"
            .formatted(
                store,
                difference(format, expected),
                isMember
                    ? ", or delete it by force if it has data in its own format. To change a"
                        + " cluster that has no data, start every store with the new settings,"
                        + " then start again those that were refused"
                    : ""));
  }

  /// Notes that a store has registered. `format` is null if it reports none.
  void onRegistered(long store, @Nullable RawFormat format) {
    if (format == null) {
      reports.remove(store);
    } else {
      reports.put(store, format);
    }
    update();
  }

  /// Whether the store may be given a replica.
  boolean allowsReplicas(long store) {
    if (expected == null) {
      return true;
    }
    var format = reports.get(store);
    return format == null ? recorded == null : format == expected;
  }

  /// What to do about the store's format if it is known to differ from the cluster's, or null.
  public @Nullable String problem(long store) {
    var format = reports.get(store);
    return format == null || expected == null || format == expected
        ? null
        : "it %s, so it gets no replicas; restart it with the cluster's settings, or delete it if it has data"
            .formatted(difference(format, expected));
  }

  private static String difference(RawFormat store, RawFormat cluster) {
    var own = settings(store);
    var required = settings(cluster);
    own.removeAll(settings(cluster));
    required.removeAll(settings(store));
    return "has %s, but the cluster has %s"
        .formatted(String.join(" and ", own), String.join(" and ", required));
  }

  private static List<String> settings(RawFormat format) {
    return new ArrayList<>(
        List.of(
            "storage.api-version = " + (format == RawFormat.V2 ? 2 : 1),
            "storage.enable-ttl = " + format.hasExpiry()));
  }

  /// Applies the class's table, and logs each store that differs once.
  public void update() {
    if (reports.isEmpty()) {
      return;
    }
    var members = members();
    reports.keySet().retainAll(members);
    var holders = members.stream().filter(id -> regions.storeTotals(id).peers() > 0).toList();
    for (var format : RawFormat.values()) {
      boolean isAgreed =
          (!members.isEmpty() && count(members, format) == members.size())
              || (recorded == null && 2 * count(holders, format) > holders.size());
      if (isAgreed && format != recorded) {
        meta.apply(new MetaBatch().put(MetaKeys.RAW_FORMAT, format.code()));
        recorded = format;
        log.atInfo().addKeyValue("format", format).log("recorded the cluster's raw format");
      }
    }
    var seen = holders.stream().map(reports::get).filter(Objects::nonNull).distinct().toList();
    expected = recorded == null && seen.size() == 1 ? seen.getFirst() : recorded;
    members.forEach(this::logProblem);
  }

  private int count(Collection<Long> ids, RawFormat format) {
    return Collections.frequency(ids.stream().map(reports::get).toList(), format);
  }

  private void logProblem(long store) {
    var problem = problem(store);
    if (problem == null) {
      logged.remove(store);
    } else if (logged.add(store)) {
      log.atError()
          .addKeyValue("store", store)
          .addKeyValue("reason", problem)
          .log("store has another raw format than the cluster");
    }
  }

  /// After a recovery, Regions name stores that have not registered yet.
  private Set<Long> members() {
    var ids = new TreeSet<>(regions.storeIds());
    stores.all().forEach(store -> ids.add(store.id()));
    ids.removeIf(stores::isGone);
    return ids;
  }
}
