package dev.cairn.pd.metadata.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.metadata.format.StoredFormatLevels;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.RecoveryHooks;
import dev.cairn.pd.metadata.raft.ForcedCluster;
import dev.cairn.pd.service.etcd.RevisionJump;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;

/// Writes the metadata of a recovered cluster, while PD serves nothing. Only the last batch makes
/// it the cluster's PD; until then every step can be repeated. Used once.
final class MetadataRebuild {
  /// Skips the timestamps that were handed out just before PD was lost.
  private static final long TIMESTAMP_MARGIN_MILLIS = 3_000;

  private static final int REPLICAS_MAX = 15;

  /// Written only by the last batch.
  private static final Set<Key> IDENTITY =
      Set.of(MetaKeys.CLUSTER_ID, MetaKeys.BOOTSTRAPPED, MetaKeys.ID_BOUND, MetaKeys.TSO_BOUND);

  /// What an operator may have set on the empty PD. It is kept unless a file replaces it.
  private static final List<String> SETTINGS =
      List.of("config/", "scheduler/", "cluster/max-replicas");

  private final MetaStore meta;
  private final Clock clock;
  private final Evidence evidence;
  private final MetadataFile file;
  private final RecoveryHooks hooks;
  private final boolean hasFile;
  private final boolean fromOldMember;
  private final MetaBatch commit = new MetaBatch();
  private final List<String> findings = new ArrayList<>();

  MetadataRebuild(
      MetaStore meta, Clock clock, Evidence evidence, MetadataFile file, RecoveryHooks hooks) {
    this.meta = meta;
    this.hooks = hooks;
    this.clock = clock;
    this.evidence = evidence;
    this.file = file;
    this.hasFile = file.cluster() != 0;
    this.fromOldMember = evidence.request().fromOldMember();
  }

  /// Returns what was found and done. `ignored` describes the stores of other clusters, and
  /// `maxReplicas` is PD's startup setting.
  List<String> run(long cluster, List<String> ignored, int maxReplicas) {
    findings.add("recovered cluster %d at %s".formatted(cluster, time(clock.wallMillis())));
    evidence.reports().forEach(report -> findings.add(report.describe()));
    findings.addAll(ignored);
    if (!fromOldMember) {
      replaceWithFile();
    }
    writeRegions();
    raiseAllocators();
    writeStores();
    warnOfSilentStores();
    restoreKeyspaces();
    raiseFormatLevel();
    raiseSafePoints();
    warnOfLostBreaks();
    warnOfUnknownState();
    if (fromOldMember) {
      findings.add(
          "warning: GC barriers, settings and rules that the old member had not received are lost;"
              + " set them again");
    } else {
      takeOver(cluster, maxReplicas);
    }
    ForcedCluster.putHold(commit, clock.wallMillis());
    var records = new RecoveryRecords(meta);
    meta.apply(records.endCollecting(records.putFindings(commit, findings)));
    return findings;
  }

  /// Also removes what the empty PD did on its own: its safe point and keyspace ids would be wrong.
  private void replaceWithFile() {
    Invariant.check(meta.get(MetaKeys.BOOTSTRAPPED) == null, "a serving PD must not be replaced");
    var out = new BatchWriter(meta);
    for (var entry : meta.range(KeyRange.ALL, Integer.MAX_VALUE)) {
      var key = entry.key();
      boolean isKept =
          !hasFile && SETTINGS.stream().anyMatch(new String(key.bytes(), ISO_8859_1)::startsWith);
      if (MetadataFile.isSaved(key) && !IDENTITY.contains(key) && !isKept) {
        out.delete(key);
      }
    }
    for (var entry : file.range(KeyRange.ALL, Integer.MAX_VALUE)) {
      if (!IDENTITY.contains(entry.key())) {
        out.put(entry.key(), entry.value());
      }
    }
    out.flush();
    findings.add(
        hasFile
            ? "restored the metadata saved at %s; later changes to it are lost"
                .formatted(time(file.savedMillis()))
            : "warning: settings changed online, placement rules, GC barriers, the GC owner, the"
                + " log backup task, the backup schedule and etcd keys are lost");
  }

  private void warnOfLostBreaks() {
    findings.add(
        "warning: watches and standbys cannot resume, since the record of changes outside transactions may be incomplete");
    if (meta.get(MetaKeys.LOG_BACKUP_TASK) != null) {
      findings.add(
          "warning: the log backup has ended. A backup schedule replaces it; otherwise stop the task, start a new one and take a full backup");
    }
  }

  private void writeRegions() {
    var out = new BatchWriter(meta);
    var current = new TreeSet<Key>();
    for (var region : evidence.regions().regions()) {
      current.add(MetaKeys.region(region.id()));
      out.put(MetaKeys.region(region.id()), RegionCodec.toBytes(region));
    }
    meta.range(MetaKeys.REGIONS, Integer.MAX_VALUE).stream()
        .filter(entry -> !current.contains(entry.key()))
        .forEach(entry -> out.delete(entry.key()));
    out.flush();
    findings.add("%d Regions".formatted(current.size()));
    evidence.regions().gaps().forEach(gap -> findings.add("warning: no Region holds " + gap));
  }

  private void raiseAllocators() {
    long seenMillis = Timestamps.physicalMillis(evidence.highestTimestamp());
    long tsoBound =
        Math.max(
            Math.max(seenMillis, stored(MetaKeys.TSO_BOUND)) + TIMESTAMP_MARGIN_MILLIS,
            clock.wallMillis());
    long seenId = Math.max(evidence.highest(StoreSurvey::highestId), evidence.request().allocId());
    // The time makes a second recovery skip the first one's ids even if no store has seen them.
    long idBound =
        Math.max(
            Math.max(seenId, stored(MetaKeys.ID_BOUND)) + IdAllocator.LOST_IDS_MARGIN,
            tsoBound * ForcedCluster.IDS_PER_MILLI);
    commit.put(MetaKeys.TSO_BOUND, tsoBound).put(MetaKeys.ID_BOUND, idBound);

    hooks.onRecovery(meta, Timestamps.ofMillis(tsoBound), commit);
    commit.delete(GcStateManager.globalBarrierKey(GcStateManager.LOG_BACKUP));
    var clients = new TreeSet<String>();
    savedBlocks().forEach(blocks -> clients.addAll(blocks.clients()));
    clients.forEach(client -> findings.add("the client '%s' stays blocked".formatted(client)));
    // No store knows the etcd revision, so the time stands in for it.
    int tokens =
        RevisionJump.add(
            meta,
            ForcedCluster.REVISION_MARGIN,
            tsoBound * ForcedCluster.IDS_PER_MILLI,
            clients,
            commit);
    if (tokens > 0) {
      findings.add(
          "warning: %d tokens of the HTTP API are disabled, since PD may have lost their revocation; see `cairn token list --disabled` and `cairn token enable`"
              .formatted(tokens));
    }
    findings.add("new ids start at " + idBound);
    findings.add(
        "new timestamps start at " + DecodedSurvey.describe(Timestamps.ofMillis(tsoBound)));
  }

  private Stream<BlockFile.Contents> savedBlocks() {
    return evidence.reports().stream()
        .flatMap(report -> Stream.ofNullable(report.survey().blocks()));
  }

  private long stored(Key key) {
    return Math.max(MetaNumberCodec.read(meta, key, 0), MetaNumberCodec.read(file, key, 0));
  }

  /// A store that is not running registers when it starts.
  private void writeStores() {
    for (var report : evidence.reports()) {
      var store = report.registration();
      if (store == null || meta.get(MetaKeys.purgedStore(store.id())) != null) {
        continue;
      }
      var key = MetaKeys.store(store.id());
      byte[] stored = meta.get(key);
      if (stored != null) {
        var known = MetapbCodec.decodeStore(key, stored);
        if (known.startTimestamp() == store.startTimestamp()
            && known.address().equals(store.address())) {
          continue;
        }
        var labels = new TreeMap<String, StoreMeta.Label>();
        known.labels().forEach(label -> labels.put(label.key(), label));
        store.labels().forEach(label -> labels.put(label.key(), label));
        store =
            store
                .withLabels(List.copyOf(labels.values()))
                .withState(known.state(), known.physicallyDestroyed());
      }
      commit.put(key, MetapbCodec.encode(store));
    }
    for (long id : evidence.goneStores()) {
      commit.delete(MetaKeys.store(id)).put(MetaKeys.purgedStore(id), clock.wallMillis());
      findings.add("store %d is gone and can never join again".formatted(id));
    }
  }

  private void warnOfSilentStores() {
    var expected = new TreeSet<>(evidence.goneStores());
    evidence.reports().forEach(report -> expected.add(report.survey().store()));
    for (var entry : meta.range(MetaKeys.STORES, Integer.MAX_VALUE)) {
      var store = MetapbCodec.decodeStore(entry.key(), entry.value());
      if (store.state() != StoreMeta.State.TOMBSTONE && !expected.contains(store.id())) {
        findings.add(
            "warning: store %d at %s has not reported; if it was removed, run `cairn ctl store delete %d`"
                .formatted(store.id(), store.address(), store.id()));
      }
    }
  }

  private void restoreKeyspaces() {
    var keyspaces = new KeyspaceManager(meta, clock);
    var names = evidence.request().keyspaceNames();
    var ownGc = evidence.safePoints().keyspaces().keySet();
    var known = keyspaces.listFrom(0).stream().map(KeyspaceMeta::getId).collect(Collectors.toSet());
    var ids = new TreeSet<>(ownGc);
    ids.addAll(names.keySet());
    evidence.reports().forEach(report -> ids.addAll(report.survey().keyspaces()));
    var refused = new TreeSet<Integer>();
    savedBlocks().forEach(blocks -> refused.addAll(blocks.keyspaces().keySet()));
    ids.addAll(refused);
    for (int id : ids) {
      var wanted = names.get(id);
      var keyspace = keyspaces.recover(id, wanted, ownGc.contains(id));
      if (refused.contains(id) && keyspace.getState() == KeyspaceState.ENABLED) {
        keyspace = keyspaces.updateState(id, KeyspaceState.DISABLED);
        findings.add(
            "keyspace %d is disabled, because the stores last knew it as not enabled"
                .formatted(id));
      }
      if (!known.contains(id) && !ownGc.contains(id) && !hasRunningStore()) {
        findings.add(
            "warning: stopped stores cannot tell whether keyspace %d had keyspace-level GC. It now shares the cluster's safe point, so any older history that it kept is deleted"
                .formatted(id));
      }
      var name = keyspace.getName();
      if (wanted != null && !wanted.equals(name)) {
        findings.add(
            "warning: keyspace %d is named %s, not %s: it has a name, or the name is taken"
                .formatted(id, name, wanted));
      } else if (name.equals(KeyspaceManager.placeholderName(id))) {
        findings.add(
            "warning: the name of keyspace %d is lost and it is now %s; name it with `cairn pd-recover --from-old-member --keyspace NAME=%d`"
                .formatted(id, name, id));
      }
    }
    // A client may still use the id of a keyspace that has left no trace on the stores.
    KeyspaceManager.skipIds(meta, commit);
  }

  /// A store lists keyspace safe points only at level 2. At level 1 PD would stop listing them, and
  /// GC would delete versions that those keyspaces keep.
  private void raiseFormatLevel() {
    var levels = new StoredFormatLevels(meta);
    var marked =
        evidence.reports().stream()
            .mapToInt(report -> report.survey().formatLevel())
            .summaryStatistics();
    var active = levels.active().max(new FormatLevel(marked.getMin()));
    if (!evidence.safePoints().keyspaces().isEmpty()) {
      active = active.max(FormatLevel.LEVEL_2);
    }
    var required = levels.required().max(new FormatLevel(marked.getMax())).max(active);
    var hold = levels.hold();
    if (!hasFile && !fromOldMember && !required.includes(FormatLevel.SUPPORTED)) {
      hold = required;
      findings.add(
          "the format level is held at %s, in case it was before; see `cairn ctl format-level`"
              .formatted(required));
    }
    StoredFormatLevels.put(
        commit, new ClusterFormat(required, active), hold == null ? null : hold.max(required));
    if (!active.includes(FormatLevel.LEVEL_2)
        && evidence.reports().stream().anyMatch(report -> report.registration() == null)) {
      findings.add(
          "warning: stopped stores at format level 1 do not know the GC safe point; do not read at"
              + " timestamps from before this recovery");
    }
  }

  private void raiseSafePoints() {
    var found = evidence.safePoints();
    long clusterWide = raise(MetaKeys.CLUSTER_GC, found.clusterWide());
    findings.add("GC safe point: " + DecodedSurvey.describe(clusterWide));
    new TreeMap<>(found.keyspaces())
        .forEach((id, point) -> {
          var keys = MetaKeys.keyspaceGc(id);
          if (meta.get(keys.gcSafePoint()) == null) {
            commit.put(keys.clientOwned(), clock.wallMillis());
          }
          findings.add(
              "GC safe point of keyspace %d: %s"
                  .formatted(id, DecodedSurvey.describe(raise(keys, point))));
        });
  }

  private long raise(MetaKeys.Gc keys, long found) {
    long known = MetaNumberCodec.read(meta, keys.gcSafePoint(), 0);
    long safePoint = Long.compareUnsigned(known, found) > 0 ? known : found;
    commit.put(keys.gcSafePoint(), safePoint);
    return safePoint;
  }

  /// What neither the stores nor the old metadata can tell.
  private void warnOfUnknownState() {
    if (!hasRunningStore() && evidence.request().timestamp() == 0) {
      findings.add(
          "warning: no store has kept running, so timestamps that reached no store's data are unknown. If the lost PD's clock was ahead and an application holds one, run `cairn pd-recover --from-old-member --timestamp TS` before clients return");
    }
    findings.add(
        "warning: PD cannot tell whether a store listed above had been removed%s. If one had, stop it and run `cairn ctl store delete ID`"
            .formatted(hasFile || fromOldMember ? " after the last change that PD knows" : ""));
  }

  /// Whether a store has served since before PD was lost, and so remembers what PD last told it.
  private boolean hasRunningStore() {
    return evidence.reports().stream().anyMatch(report -> report.registration() != null);
  }

  private void takeOver(long cluster, int configuredReplicas) {
    long replicas = MetaNumberCodec.read(meta, MetaKeys.MAX_REPLICAS, configuredReplicas);
    int usual = evidence.regions().usualVoterCount();
    if (!hasFile) {
      replicas = Math.max(replicas, Math.min(usual, REPLICAS_MAX));
    }
    findings.add("max-replicas is %d; most Regions have %d voters".formatted(replicas, usual));
    commit
        .put(MetaKeys.REPLACED_CLUSTER_ID, MetaNumberCodec.read(meta, MetaKeys.CLUSTER_ID, 0))
        .put(MetaKeys.CLUSTER_ID, cluster)
        .put(
            MetaKeys.BOOTSTRAPPED,
            MetaNumberCodec.read(file, MetaKeys.BOOTSTRAPPED, clock.wallMillis()))
        .put(MetaKeys.MAX_REPLICAS, replicas);
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }
}
