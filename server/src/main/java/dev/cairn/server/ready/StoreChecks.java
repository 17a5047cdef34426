package dev.cairn.server.ready;

import static dev.cairn.net.ready.Grade.BASIC;
import static dev.cairn.net.ready.Grade.FULL;
import static dev.cairn.net.ready.Subsystem.RAFT;
import static dev.cairn.net.ready.Subsystem.RESOURCES;
import static dev.cairn.net.ready.Subsystem.SCHEDULING;
import static dev.cairn.net.ready.Subsystem.STORAGE;
import static dev.cairn.net.ready.Subsystem.VERSIONS;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.WatchedLoops;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.ready.Finding;
import dev.cairn.net.ready.MachineChecks;
import dev.cairn.net.ready.NamedCheck;
import dev.cairn.net.ready.ReadyCheck;
import dev.cairn.net.ready.ThreadsCheck;
import dev.cairn.server.placement.PdContact;
import dev.cairn.server.placement.StoreFormat;
import dev.cairn.store.Store;
import dev.cairn.store.region.EngineProbe;
import dev.cairn.store.report.StoreCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What must be well for a store to be ready.
///
/// | check | grade | not ready when |
/// |---|---|---|
/// | `storage-engine` | basic | a family cannot be read, or nothing written; the store stops |
/// | `raft-log` | basic | the disk under the Raft log does not answer |
/// | `connected-to-pd` | basic, until it was well once | PD takes no heartbeats |
/// | `raft-peers-caught-up` | basic, until it was well once | too many Regions miss what others know |
/// | `disk-responsive` | basic | a disk is hung |
/// | `disk-latency` | full | a disk is slow |
/// | `semi-sync` | full | a Region led here has fallen back to a plain majority |
/// | `compaction` | full | writes are refused until the engine has cleaned up |
/// | `raft-leaders` | full | a Region here knows no leader |
/// | `raft-apply` | full | a Region here has yet to apply much |
/// | `threads` | full | a thread does nothing of what it is asked for |
/// | `pd` | full | PD takes no heartbeats |
/// | `clock` | full | it differs from PD's |
/// | `disk-space`, `file-descriptors`, `heap` | full | there is (nearly) none left |
/// | `versions` | full | others in the cluster are more than one major version away |
public final class StoreChecks {
  /// TiKV's stores tell PD every ten seconds that they are there; three may get lost.
  private static final Duration PD_SILENCE_MAX = Duration.ofSeconds(30);

  private static final long CLOCK_SKEW_MILLIS_MAX = 5_000;
  private static final int PHYSICAL_SHIFT = 18;
  private static final Duration SELDOM = Duration.ofSeconds(10);
  private static final int NAMED_MAX = 5;
  private static final Pattern MAJOR = Pattern.compile("v?(\\d{1,4})\\.");

  /// Less than a look may take, so that the answer is not merely that it hangs.
  private static final Duration DISK_PATIENCE = Duration.ofSeconds(4);

  private final Parts parts;
  private final CatchingUp catchingUp;

  /// What is looked at.
  ///
  /// @param store null while it is starting
  /// @param engine tries the store's, asked for once it has started
  /// @param ended why the store serves no more; empty while it does
  /// @param version what this store tells others that it is
  /// @param format its format levels
  public record Parts(
      Supplier<@Nullable Store> store,
      Supplier<String> ended,
      Supplier<EngineProbe> engine,
      PdClient pd,
      PdContact contact,
      WatchedLoops threads,
      Clock clock,
      String version,
      StoreFormat format) {}

  private StoreChecks(Parts parts) {
    this.parts = parts;
    this.catchingUp = new CatchingUp(parts.clock());
  }

  /// All of them.
  public static List<ReadyCheck> of(Parts parts) {
    var checks = new StoreChecks(parts);
    var all = new ArrayList<>(MachineChecks.all());
    all.add(ThreadsCheck.of(parts.threads));
    all.addAll(checks.own());
    all.addAll(HealthChecks.of(parts.store));
    return all;
  }

  private List<ReadyCheck> own() {
    return List.of(
        new NamedCheck("storage-engine", STORAGE, BASIC, this::engine),
        new NamedCheck("raft-log", STORAGE, BASIC, this::raftLog),
        new NamedCheck("connected-to-pd", SCHEDULING, BASIC, this::pd).aboutStarting(),
        new NamedCheck("raft-peers-caught-up", RAFT, BASIC, ofStore(catchingUp::look))
            .aboutStarting(),
        new NamedCheck("compaction", STORAGE, FULL, ofStore(StoreChecks::compaction)),
        new NamedCheck("raft-leaders", RAFT, FULL, ofStore(StoreChecks::leaders)),
        new NamedCheck("raft-apply", RAFT, FULL, ofStore(StoreChecks::apply)),
        new NamedCheck("pd", SCHEDULING, FULL, this::pd),
        new NamedCheck("clock", SCHEDULING, FULL, this::clock).every(SELDOM),
        new NamedCheck("disk-space", RESOURCES, FULL, ofStore(StoreChecks::disk)),
        new NamedCheck("versions", VERSIONS, FULL, this::versions).every(SELDOM));
  }

  private Supplier<Finding> ofStore(Function<StoreCondition, Finding> look) {
    return () -> {
      var store = parts.store.get();
      return store == null
          ? Finding.notReady("the store is starting")
          : look.apply(store.condition());
    };
  }

  private Finding engine() {
    var ended = parts.ended.get();
    if (!ended.isEmpty()) {
      return Finding.notReady(ended);
    }
    if (parts.store.get() == null) {
      return Finding.notReady("the store is starting");
    }
    parts.engine.get().run();
    return Finding.READY;
  }

  private Finding raftLog() {
    var store = parts.store.get();
    return Finding.unless(
        store == null || store.awaitLog(DISK_PATIENCE)
            ? ""
            : "the disk under the Raft log has not answered for %d s: nothing is written"
                .formatted(DISK_PATIENCE.toSeconds()),
        Map.of());
  }

  private static Finding compaction(StoreCondition store) {
    return Finding.unless(store.engineBehind(), Map.of());
  }

  private static Finding leaders(StoreCondition store) {
    return regions("know no leader", store.leaderless(), store.regions());
  }

  private static Finding apply(StoreCondition store) {
    return regions("have yet to apply much that is committed", store.behind(), store.regions());
  }

  private static Finding regions(String trouble, List<Long> some, int all) {
    var named =
        some.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "));
    return Finding.unless(
        some.isEmpty()
            ? ""
            : "%d of %d Regions %s, such as %s".formatted(some.size(), all, trouble, named),
        Map.of("regions", all, "late", some.size()));
  }

  private static Finding disk(StoreCondition store) {
    return Finding.unless(
        switch (store.disk()) {
          case NORMAL -> "";
          case ALMOST_FULL -> "the disk is almost full: what adds data is refused";
          case ALREADY_FULL -> "the disk is full: nothing is written";
        },
        Map.of("usage", store.disk().name()));
  }

  private Finding pd() {
    var age = parts.contact.age();
    if (age.isEmpty()) {
      return Finding.notReady("PD has not taken a heartbeat of this store yet");
    }
    long seconds = age.get().toSeconds();
    return Finding.unless(
        age.get().compareTo(PD_SILENCE_MAX) < 0
            ? ""
            : "PD has taken no heartbeat for " + seconds + " s",
        Map.of("last_heartbeat_seconds", seconds));
  }

  private Finding clock() {
    long before = parts.clock.wallMillis();
    long theirs = PdClient.await(parts.pd.timestamp()) >>> PHYSICAL_SHIFT;
    long after = parts.clock.wallMillis();
    // PD may be ahead of its own clock by as much as it has promised not to go back.
    long skew = Math.max(0, Math.max(before - theirs, theirs - after));
    return Finding.unless(
        skew <= CLOCK_SKEW_MILLIS_MAX
            ? ""
            : "the clock differs from PD's by %d ms; synchronise both".formatted(skew),
        Map.of("skew_ms", skew));
  }

  /// Clients choose by the version what a store can do.
  private Finding versions() {
    var versions = new TreeMap<String, Object>();
    for (var member : PdClient.await(parts.pd.members()).getMembersList()) {
      versions.put("pd " + member.getName(), member.getBinaryVersion());
    }
    for (var store : PdClient.await(parts.pd.stores(false))) {
      versions.put("store " + store.getId(), store.getVersion());
    }
    var others =
        versions.entrySet().stream()
            .filter(one -> isForeign(String.valueOf(one.getValue())))
            .map(one -> one.getKey() + " is " + one.getValue())
            .collect(Collectors.joining(", "));
    // Shown but not judged: a rolling upgrade waits for readiness while levels differ.
    var report = parts.format.report();
    versions.put("format_level_supported", report.supported().number());
    versions.put("format_level_marked", report.marked().number());
    versions.put("format_level_active", parts.format.active().number());
    return Finding.unless(
        others.isEmpty() ? "" : "this store is " + parts.version + ", but " + others, versions);
  }

  /// Neighbours are what an upgrade leads through, one store after another.
  private boolean isForeign(String version) {
    return major(version).isPresent()
        && Math.abs(major(version).getAsInt() - major(parts.version).orElseThrow()) > 1;
  }

  private static OptionalInt major(String version) {
    var found = MAJOR.matcher(version);
    return found.lookingAt()
        ? OptionalInt.of(Integer.parseInt(found.group(1)))
        : OptionalInt.empty();
  }
}
