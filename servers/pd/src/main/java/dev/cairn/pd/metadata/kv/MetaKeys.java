package dev.cairn.pd.metadata.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.HexFormat;

/// The key layout of PD's metadata:
///
/// ```
/// cluster/id              number   the cluster id
/// cluster/bootstrapped    number   bootstrap time, Unix ms
/// cluster/max-replicas    number
/// cluster/raw-format      number   the code of the stores' raw format; absent until it is known
/// member/<id>             pdpb.Member   a voter
/// learner/<id>            pdpb.Member   a joining member
/// former-member/<id>      pdpb.Member   a removed member's last record
/// former-member/group/<id>   text   a Raft group that was forced to end: its peer addresses
/// former-member/cluster-id   number   the first cluster id of these members
/// former-member/acknowledged/<id>/<id>   number   by group and member: a log index that it has
/// member-settings/<id>    text     key=value lines: a member's settings when it last led
/// member-labels/<id>      text     see member.MemberLabels
/// id/bound                number   lower ids may have been allocated
/// tso/bound               number   timestamps with a lower physical part may have been issued
/// tso/external            number   see tso.ExternalTimestamp
/// store/<id>              metapb.Store
/// store-tuning/<id>       4 doubles: weights and limits; id 0 holds the defaults for new stores
/// message-limit/<id>      number   the largest gRPC message that a store accepts, in bytes
/// purged-store/<id>       number   when a tombstone store's record was deleted, Unix ms
/// region/<id>             metapb.Region
/// gc/safe-point           number
/// gc/readable             number   the txn safe point
/// gc/keeper               number   when a client took over GC, Unix ms; absent while PD runs GC
/// gc/takeover-point       number   the txn safe point at that time
/// gc/service/<name>       number, number: safe point, expiry in Unix ms
/// gc/barrier-time         number   when the expiry times were last right, Unix ms; may be absent
/// gc/keyspace/<id>/...             the same six for a keyspace with keyspace-level GC
/// gc/time                 number   see gc.GcHorizon, Unix ms; may be absent
/// etcd/compacted          number   the etcd compaction revision
/// etcd/event/<id>/<n>     mvccpb.Event   the change with main revision <id> and sub revision <n>
/// etcd/lease/<id>         number   the granted TTL in seconds
/// config/<group>/<key>    text      a setting changed at runtime, or an override with a TTL
/// scheduler/<name>        text      on or off
/// rule/<group>/<name>     JSON      a placement rule; {} marks the default rule as deleted
/// rule-group/<name>       JSON
/// keyspace/<id>           keyspacepb.KeyspaceMeta
/// cluster/keyspace-id-floor  number   no new keyspace gets a lower id
/// region-label/<id>       JSON      a Region label rule
/// break/<id>              cairnpb.BreakInfo   a break in history
/// revoked-key/<hash>      text     the name of a revoked certificate
/// write-fences            cairnpb.FenceSet
/// log-backup/task         cairnpb.LogTaskInfo   with its checkpoint and storage credentials
/// backup-history/record   cairnpb.BackupHistoryRecord
/// backup-history/term/<id>   cairnpb.BackupClaim   the last of a leader's term
/// backup-history/store/<id>  cairnpb.ClaimingStore
/// backup-schedule/record  cairnpb.BackupScheduleRecord
/// backup-schedule/ages    cairnpb.TimestampAges
/// rescue/finished         number   when unsafe recovery finished, Unix ms
/// rescue/store/<id>       number   when a store was declared failed, Unix ms
/// rescue/region/<id>      text     the recovery action for a Region that lost its quorum
/// rescue/new/<id>         metapb.Region   an empty Region that recovery creates on a store
/// recovery/replaced-id    number   the cluster id that PD had before `pd-recover`
/// recovery/held           number   since when replica scheduling waits for the operator, Unix ms
/// recovery/backup-schedule-url  text   the schedule's storage URL, if it has credentials
/// recovery/...                     see recovery.RecoveryRecords
/// ```
///
/// An `<id>` is 16 hex digits, so that keys sort by id; `<n>` is 8.
public final class MetaKeys {
  public static final Key CLUSTER_ID = Key.of("cluster/id");

  /// The bootstrap time; absent before bootstrap.
  public static final Key BOOTSTRAPPED = Key.of("cluster/bootstrapped");

  public static final Key MAX_REPLICAS = Key.of("cluster/max-replicas");

  public static final Key RAW_FORMAT = Key.of("cluster/raw-format");

  /// The first id that has certainly not been allocated.
  public static final Key ID_BOUND = Key.of("id/bound");

  /// The first physical time, in ms, for which no timestamp can have been issued.
  public static final Key TSO_BOUND = Key.of("tso/bound");

  /// The external timestamp, which clients set and read.
  public static final Key TSO_EXTERNAL = Key.of("tso/external");

  /// The cluster-wide GC state.
  public static final Gc CLUSTER_GC = new Gc("gc/");

  /// A time that has certainly passed, whatever the wall clocks read.
  public static final Key GC_TIME = Key.of("gc/time");

  /// The voting members.
  public static final KeyRange MEMBERS = prefixRange("member");

  public static final KeyRange MEMBER_SETTINGS = prefixRange("member-settings");

  public static final KeyRange MEMBER_LABELS = prefixRange("member-labels");

  public static final KeyRange LEARNERS = prefixRange("learner");

  /// The Raft groups that `--force-new-cluster` has replaced.
  public static final KeyRange FORMER_GROUPS = prefixRange("former-member/group");

  /// The cluster id that the members started with, which a recovery does not change.
  public static final Key FIRST_CLUSTER_ID = Key.of("former-member/cluster-id");

  public static final KeyRange STORES = prefixRange("store");

  /// Per-store weights and limits.
  public static final KeyRange STORE_TUNINGS = prefixRange("store-tuning");

  public static final KeyRange MESSAGE_LIMITS = prefixRange("message-limit");

  /// The ids of stores that were removed and purged.
  public static final KeyRange PURGED_STORES = prefixRange("purged-store");

  public static final KeyRange REGIONS = prefixRange("region");

  /// The oldest readable etcd revision; absent before the first compaction.
  public static final Key ETCD_COMPACTED = Key.of("etcd/compacted");

  /// The etcd history retained by compaction.
  public static final KeyRange ETCD_EVENTS = prefixRange("etcd/event");

  public static final KeyRange ETCD_LEASES = prefixRange("etcd/lease");

  public static final KeyRange RULES = prefixRange("rule");

  public static final KeyRange RULE_GROUPS = prefixRange("rule-group");

  public static final Key KEYSPACE_ID_FLOOR = Key.of("cluster/keyspace-id-floor");

  public static final KeyRange KEYSPACES = prefixRange("keyspace");

  public static final KeyRange REGION_LABELS = prefixRange("region-label");

  /// The state of each scheduler.
  public static final KeyRange SCHEDULERS = prefixRange("scheduler");

  /// The breaks in history.
  public static final KeyRange BREAKS = prefixRange("break");

  /// The revoked keys of certificates.
  public static final KeyRange REVOKED_KEYS = prefixRange("revoked-key");

  /// All write fences; absent before the first.
  public static final Key WRITE_FENCES = Key.of("write-fences");

  /// The log backup task; absent if there is none.
  public static final Key LOG_BACKUP_TASK = Key.of("log-backup/task");

  /// The history to which new backups belong; absent in the first.
  public static final Key BACKUP_HISTORY = Key.of("backup-history/record");

  public static final KeyRange BACKUP_CLAIMS = prefixRange("backup-history/term");

  /// The backup schedule, without credentials; absent before the first.
  public static final Key BACKUP_SCHEDULE = Key.of("backup-schedule/record");

  /// The ages of timestamps, by which the schedule's retention counts.
  public static final Key BACKUP_SCHEDULE_AGES = Key.of("backup-schedule/ages");

  /// The schedule's URL with its credentials. Saved metadata omits this prefix, also under a leader
  /// of a release that does not know the key.
  public static final Key BACKUP_SCHEDULE_URL = Key.of("recovery/backup-schedule-url");

  /// When the last unsafe recovery finished; absent before the first and while one is running.
  public static final Key RECOVERY_FINISHED = Key.of("rescue/finished");

  /// The failed stores of that recovery.
  public static final KeyRange FAILED_STORES = prefixRange("rescue/store");

  /// Its action for each Region.
  public static final KeyRange RECOVERED_REGIONS = prefixRange("rescue/region");

  /// The empty Regions that it creates.
  public static final KeyRange NEW_REGIONS = prefixRange("rescue/new");

  /// The provisional cluster id of the empty PD that was recovered.
  public static final Key REPLACED_CLUSTER_ID = Key.of("recovery/replaced-id");

  /// Present from a recovery of PD until the operator lets it move replicas again.
  public static final Key SCHEDULING_HELD = Key.of("recovery/held");

  private MetaKeys() {}

  /// The keys of one GC scope.
  public record Gc(String prefix) {
    public Key gcSafePoint() {
      return Key.of(prefix + "safe-point");
    }

    public Key txnSafePoint() {
      return Key.of(prefix + "readable");
    }

    /// Present while a client runs GC.
    public Key clientOwned() {
      return Key.of(prefix + "keeper");
    }

    /// The txn safe point when the client took over.
    public Key takeoverPoint() {
      return Key.of(prefix + "takeover-point");
    }

    /// The time from which the next leader counts the barriers' TTLs.
    public Key barrierTime() {
      return Key.of(prefix + "barrier-time");
    }

    public Key barrier(String id) {
      return Key.of(prefix + "service/" + id);
    }

    public KeyRange barriers() {
      return prefixRange(prefix + "service");
    }
  }

  public static Key revokedKey(String hash) {
    return Key.of("revoked-key/" + hash);
  }

  public static Key historyBreak(long id) {
    return Key.of("break/" + HexFormat.of().toHexDigits(id));
  }

  /// A store declared failed in unsafe recovery.
  public static Key failedStore(long id) {
    return Key.of("rescue/store/" + HexFormat.of().toHexDigits(id));
  }

  /// A Region that lost its quorum.
  public static Key recoveredRegion(long id) {
    return Key.of("rescue/region/" + HexFormat.of().toHexDigits(id));
  }

  /// An empty Region created by unsafe recovery.
  public static Key newRegion(long id) {
    return Key.of("rescue/new/" + HexFormat.of().toHexDigits(id));
  }

  /// A voting member.
  public static Key member(long id) {
    return Key.of("member/" + HexFormat.of().toHexDigits(id));
  }

  public static Key learner(long id) {
    return Key.of("learner/" + HexFormat.of().toHexDigits(id));
  }

  /// A removed member.
  public static Key formerMember(long id) {
    return Key.of("former-member/" + HexFormat.of().toHexDigits(id));
  }

  /// A committed log index that the member has stored. Saved metadata omits this prefix, also under
  /// a leader of a release that does not know the key.
  public static Key acknowledgedIndex(long group, long member) {
    var hex = HexFormat.of();
    return Key.of(
        "former-member/acknowledged/" + hex.toHexDigits(group) + "/" + hex.toHexDigits(member));
  }

  public static Key formerGroup(long id) {
    return Key.of("former-member/group/" + HexFormat.of().toHexDigits(id));
  }

  public static Key backupClaim(long term) {
    return Key.of("backup-history/term/" + HexFormat.of().toHexDigits(term));
  }

  public static Key claimingStore(long id) {
    return Key.of("backup-history/store/" + HexFormat.of().toHexDigits(id));
  }

  public static Key store(long id) {
    return Key.of("store/" + HexFormat.of().toHexDigits(id));
  }

  public static Key storeTuning(long id) {
    return Key.of("store-tuning/" + HexFormat.of().toHexDigits(id));
  }

  public static Key memberSettings(long member) {
    return Key.of("member-settings/" + HexFormat.of().toHexDigits(member));
  }

  public static Key memberLabels(long member) {
    return Key.of("member-labels/" + HexFormat.of().toHexDigits(member));
  }

  public static Key messageLimit(long store) {
    return Key.of("message-limit/" + HexFormat.of().toHexDigits(store));
  }

  public static Key purgedStore(long id) {
    return Key.of("purged-store/" + HexFormat.of().toHexDigits(id));
  }

  /// The id at the end of a key.
  public static long id(Key key) {
    var text = key.toString();
    return HexFormat.fromHexDigitsToLong(text, text.lastIndexOf('/') + 1, text.length());
  }

  /// The name at the end of a key.
  public static String name(Key key) {
    var path = new String(key.bytes(), UTF_8);
    return path.substring(path.lastIndexOf('/') + 1);
  }

  public static Key region(long id) {
    return Key.of("region/" + HexFormat.of().toHexDigits(id));
  }

  /// The GC state of a keyspace with keyspace-level GC.
  public static Gc keyspaceGc(int id) {
    return new Gc("gc/keyspace/" + HexFormat.of().toHexDigits((long) id) + "/");
  }

  /// The etcd event with the given main and sub revision.
  public static Key etcdEvent(long revision, int subRevision) {
    var hex = HexFormat.of();
    return Key.of("etcd/event/" + hex.toHexDigits(revision) + "/" + hex.toHexDigits(subRevision));
  }

  public static Key etcdLease(long id) {
    return Key.of("etcd/lease/" + HexFormat.of().toHexDigits(id));
  }

  public static Key rule(String name) {
    return Key.of("rule/" + name);
  }

  public static Key ruleGroup(String name) {
    return Key.of("rule-group/" + name);
  }

  public static Key keyspace(int id) {
    return Key.of("keyspace/" + HexFormat.of().toHexDigits((long) id));
  }

  public static Key regionLabel(String id) {
    return Key.of("region-label/" + id);
  }

  public static Key scheduler(String name) {
    return Key.of("scheduler/" + name);
  }

  public static Key setting(String group, String name) {
    return Key.of("config/" + group + "/" + name);
  }

  public static KeyRange settings(String group) {
    return prefixRange("config/" + group);
  }

  /// The keys that start with `prefix` and a slash.
  public static KeyRange prefixRange(String prefix) {
    return new KeyRange(Key.of(prefix + "/"), Key.of(prefix + "0"));
  }
}
