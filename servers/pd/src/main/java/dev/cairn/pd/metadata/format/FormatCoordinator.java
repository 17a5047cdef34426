package dev.cairn.pd.metadata.format;

import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import dev.cairn.base.format.MemberFormat;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the cluster's format level on the PD leader, in two durable steps:
///
/// 1. The *required* level rises once every node supports it. From then on a node that supports
///    less is refused, and all nodes mark their data directories.
/// 2. The *active* level follows once every node has marked its directory. So no follower can
///    receive a new kind of entry or snapshot into a directory that an older binary would open.
///
/// Reports are not persisted: while another member led, nodes may have been downgraded unrecorded.
/// A node that has not reported in this term therefore blocks both steps.
///
/// Thread-safe. The synchronized methods block on PD's Raft log, and their lock keeps a node from
/// being admitted during a raise. The others may be called on an event loop.
public final class FormatCoordinator {
  private static final Logger log = LoggerFactory.getLogger(FormatCoordinator.class);

  private final MetaStore meta;
  private final StoredFormatLevels stored;
  private final Supplier<List<ClusterNode>> nodes;
  private final long self;
  private final MarkedDirectory directory;
  private final Map<Long, MemberFormat> storeReports = new ConcurrentHashMap<>();
  private final Map<Long, MemberFormat> memberReports = new ConcurrentHashMap<>();
  private volatile ClusterFormat levels;
  private volatile FormatLevel targetLevel;

  /// A coordinator for one term of the PD member `self`, whose data is in `directory`.
  public FormatCoordinator(
      MetaStore meta, Supplier<List<ClusterNode>> nodes, long self, MarkedDirectory directory) {
    this.meta = meta;
    this.stored = new StoredFormatLevels(meta);
    this.nodes = nodes;
    this.self = self;
    this.directory = directory;
    this.levels = new ClusterFormat(stored.required(), stored.active());
    this.targetLevel = limitToHold(FormatLevel.SUPPORTED);
  }

  /// The durable levels.
  public ClusterFormat levels() {
    return levels;
  }

  /// The level that the cluster will reach, unless a node that has not reported yet supports less.
  public FormatLevel target() {
    return targetLevel;
  }

  /// The level at which an administrator holds the cluster, or null.
  public @Nullable FormatLevel hold() {
    return stored.hold();
  }

  /// The nodes that a raise waits for.
  public List<ClusterNode> nodes() {
    return nodes.get();
  }

  /// What `node` last reported in this term, or null.
  public @Nullable MemberFormat reportOf(ClusterNode node) {
    return switch (node.kind()) {
      case PD -> node.id() == self ? MemberFormat.of(directory) : memberReports.get(node.id());
      case STORE -> storeReports.get(node.id());
    };
  }

  /// Records the report in a store's heartbeat.
  public void onStoreReport(long store, MemberFormat report) {
    storeReports.put(store, report);
  }

  /// Records a PD member's report; null if the member did not answer.
  public void onMemberReport(long member, @Nullable MemberFormat report) {
    if (report == null) {
      memberReports.remove(member);
    } else {
      memberReports.put(member, report);
    }
  }

  /// Runs `register` if the store supports the required level; throws [FormatRefusedException] if
  /// not. The response must carry [#levels] as read after this call.
  public synchronized PutStoreResult admitStore(
      long store, MemberFormat report, Supplier<PutStoreResult> register) {
    checkSupported("store " + Long.toUnsignedString(store), report.supported());
    var outcome = register.get();
    if (outcome instanceof PutStoreResult.Accepted) {
      storeReports.put(store, report);
      raiseRequired();
      // A store marks its directory from the response, before it accepts Raft messages.
      storeReports.put(
          store, new MemberFormat(report.supported(), report.marked().max(levels.required())));
      raiseActive();
    }
    return outcome;
  }

  /// Runs `join` if the new PD member supports the required level; throws [FormatRefusedException]
  /// if not. The response must carry [#levels] as read after this call.
  public synchronized <T> T admitMember(String name, FormatLevel supported, Supplier<T> join) {
    checkSupported("PD '" + name + "'", supported);
    return join.get();
  }

  private void checkSupported(String nodeName, FormatLevel supported) {
    if (!supported.includes(levels.required())) {
      throw new FormatRefusedException(nodeName, supported, levels.required());
    }
  }

  /// Keeps the cluster from rising above `level`. Throws [IllegalArgumentException] if it has.
  public synchronized void holdAt(FormatLevel level) {
    if (!level.includes(levels.required())) {
      throw new IllegalArgumentException(
          "cannot hold format level %s: the cluster already requires level %s, and a level is never lowered"
              .formatted(level, levels.required()));
    }
    meta.apply(new MetaBatch().put(StoredFormatLevels.HOLD, level.number()));
    log.atInfo().addKeyValue("format_level", level).log("format level held");
  }

  /// Removes the hold, if there is one.
  public synchronized void release() {
    meta.apply(new MetaBatch().delete(StoredFormatLevels.HOLD));
    log.atInfo().log("format level hold released");
  }

  /// Raises the levels as far as the reports allow. Call about once a second.
  public synchronized void tick() {
    raiseRequired();
    raiseActive();
  }

  private FormatLevel limitToHold(FormatLevel level) {
    var hold = hold();
    return hold == null ? level : level.min(hold);
  }

  private void raiseRequired() {
    targetLevel = limitToHold(lowest(MemberFormat::supported, FormatLevel.SUPPORTED));
    var target = limitToHold(lowest(MemberFormat::supported, FormatLevel.LEVEL_1));
    if (!levels.required().includes(target)) {
      meta.apply(new MetaBatch().put(StoredFormatLevels.REQUIRED, target.number()));
      levels = new ClusterFormat(target, levels.active());
      log.atInfo()
          .addKeyValue("format_level", target)
          .log("required format level raised; binaries that support less are refused from now on");
    }
    directory.mark(levels.required());
  }

  private void raiseActive() {
    var target = lowest(MemberFormat::marked, FormatLevel.LEVEL_1).min(levels.required());
    if (!levels.active().includes(target)) {
      meta.apply(new MetaBatch().put(StoredFormatLevels.ACTIVE, target.number()));
      levels = new ClusterFormat(levels.required(), target);
      log.atInfo().addKeyValue("format_level", target).log("active format level raised");
    }
  }

  /// Level 1 until there is a store, so that a new cluster can be held or given stores of the
  /// previous release.
  private FormatLevel lowest(Function<MemberFormat, FormatLevel> level, FormatLevel ifUnreported) {
    var all = nodes();
    if (all.stream().noneMatch(node -> node.kind() == ClusterNode.Kind.STORE)) {
      return FormatLevel.LEVEL_1;
    }
    var lowest = FormatLevel.SUPPORTED;
    for (var node : all) {
      var report = reportOf(node);
      lowest = lowest.min(report == null ? ifUnreported : level.apply(report));
    }
    return lowest;
  }
}
