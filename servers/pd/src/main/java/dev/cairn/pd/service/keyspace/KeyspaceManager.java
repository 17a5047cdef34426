package dev.cairn.pd.service.keyspace;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.pd.service.keyspace.KeyspaceException.Reason;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kvproto.keyspacepb.KeyspaceMeta;
import kvproto.keyspacepb.KeyspaceState;
import org.jspecify.annotations.Nullable;

/// Manages the cluster's keyspaces. An API V2 client names its keyspace and receives the id, which
/// forms the three bytes after the first byte of each of its keys.
///
/// The keyspace [#DEFAULT], with id 0, always exists. Records are never deleted, so no id is
/// reused. The state transitions are:
///
/// | state | next |
/// |---|---|
/// | enabled | disabled |
/// | disabled | enabled, archived |
/// | archived | tombstone |
///
/// Thread-safe; every change is durable when its call returns.
public final class KeyspaceManager {
  /// The keyspace of clients that do not name one.
  public static final String DEFAULT = "DEFAULT";

  private static final String GC_TYPE = "gc_management_type";
  private static final String GC_TYPE_IN_EFFECT = "gc_management_type_in_effect";
  private static final String KEYSPACE_LEVEL = "keyspace_level";
  private static final int ID_MAX = 0xff_ffff;
  private static final int SKIPPED_IDS = 10_000;
  private static final Pattern NAME = Pattern.compile("[-A-Za-z0-9_]{1,20}");

  /// Config entries that TiKV clients may expect in every keyspace.
  private static final Map<String, String> COMMON_CONFIG =
      Map.of("tso_keyspace_group_id", "0", "user_kind", "basic");

  private static final Map<KeyspaceState, Set<KeyspaceState>> TRANSITIONS =
      Map.of(
          KeyspaceState.ENABLED, Set.of(KeyspaceState.DISABLED),
          KeyspaceState.DISABLED, Set.of(KeyspaceState.ENABLED, KeyspaceState.ARCHIVED),
          KeyspaceState.ARCHIVED, Set.of(KeyspaceState.TOMBSTONE),
          KeyspaceState.TOMBSTONE, Set.of());

  private final MetaStore meta;
  private final Clock clock;
  private final TreeMap<Integer, KeyspaceMeta> byId = new TreeMap<>();

  /// Loads the keyspaces from `meta`, creating the default one on first use.
  public KeyspaceManager(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    for (var pair : meta.range(MetaKeys.KEYSPACES, Integer.MAX_VALUE)) {
      var keyspace = decode(pair.key(), pair.value());
      byId.put(keyspace.getId(), keyspace);
    }
    if (byId.isEmpty()) {
      insert(0, DEFAULT, Map.of());
    }
  }

  /// The keyspace with that name. This and the other methods throw [KeyspaceException] on
  /// rejection.
  public synchronized KeyspaceMeta get(String name) {
    var found = find(name);
    if (found == null) {
      throw new KeyspaceException(Reason.UNKNOWN, "keyspace does not exist: " + name);
    }
    return found;
  }

  /// The keyspace with that id.
  public synchronized KeyspaceMeta get(int id) {
    var found = byId.get(id);
    if (found == null) {
      throw new KeyspaceException(Reason.UNKNOWN, "keyspace does not exist: id " + id);
    }
    return found;
  }

  /// The keyspaces with an id of at least `id`, in id order.
  public synchronized List<KeyspaceMeta> listFrom(int id) {
    return List.copyOf(byId.tailMap(id, true).values());
  }

  /// Creates a keyspace.
  ///
  /// @param name 1 to 20 letters, digits, `-` and `_`
  /// @param config arbitrary entries to store with it
  public synchronized KeyspaceMeta create(String name, Map<String, String> config) {
    int id = nextId();
    if (id > ID_MAX) {
      throw new KeyspaceException(
          Reason.ILLEGAL,
          "the sequence of keyspace ids has ended; choose an unused id with 'cairn ctl keyspace create --id'");
    }
    return create(id, name, config);
  }

  /// Creates a keyspace with an id that no other has, even if the sequence has skipped it.
  public synchronized KeyspaceMeta create(int id, String name, Map<String, String> config) {
    checkName(name);
    if (id < 1 || id > ID_MAX) {
      throw new KeyspaceException(Reason.ILLEGAL, "a keyspace id must be between 1 and " + ID_MAX);
    }
    if (find(name) != null) {
      throw new KeyspaceException(Reason.TAKEN, "keyspace already exists: " + name);
    }
    var owner = byId.get(id);
    if (owner != null) {
      throw new KeyspaceException(
          Reason.TAKEN, "keyspace %s already has id %d".formatted(owner.getName(), id));
    }
    return insert(id, name, config);
  }

  /// The next id of the sequence. It is above every id that is in use, skipped or reserved.
  public synchronized int nextId() {
    return Math.clamp(
        MetaNumberCodec.read(meta, MetaKeys.KEYSPACE_ID_FLOOR, 0), byId.lastKey() + 1, ID_MAX + 1);
  }

  /// Makes the sequence skip the ids below `floor`, which keys or roles may still refer to.
  public synchronized void reserveIdsBelow(int floor) {
    if (floor > nextId()) {
      meta.apply(new MetaBatch().put(MetaKeys.KEYSPACE_ID_FLOOR, floor));
    }
  }

  /// Adds to `changes` that new keyspaces skip a range of ids, because keyspaces that `meta` lacks
  /// may have them. A keyspace that got such an id would see their data.
  public static void skipIds(MetaView meta, MetaBatch changes) {
    long highest = MetaNumberCodec.read(meta, MetaKeys.KEYSPACE_ID_FLOOR, 0);
    for (var pair : meta.range(MetaKeys.KEYSPACES, Integer.MAX_VALUE)) {
      highest = Math.max(highest, decode(pair.key(), pair.value()).getId());
    }
    changes.put(MetaKeys.KEYSPACE_ID_FLOOR, highest + SKIPPED_IDS);
  }

  private static KeyspaceMeta decode(Key key, byte[] value) {
    try {
      return KeyspaceMeta.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT, "corrupt keyspace record in PD metadata at key '" + key + "'", e);
    }
  }

  /// Throws [KeyspaceException] unless `name` is a valid name.
  public static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new KeyspaceException(
          Reason.ILLEGAL, "a keyspace name must be 1 to 20 letters, digits, - and _, not " + name);
    }
  }

  /// The name of a keyspace whose record was lost.
  public static String placeholderName(int id) {
    return "recovered-" + id;
  }

  /// Recreates a keyspace that the stores know, unless it exists. It gets `name` if that is free
  /// and it has no real name yet.
  public synchronized KeyspaceMeta recover(int id, @Nullable String name, boolean keyspaceLevelGc) {
    var keyspace = byId.get(id);
    if (keyspace == null) {
      var config = keyspaceLevelGc ? Map.of(GC_TYPE, KEYSPACE_LEVEL) : Map.<String, String>of();
      keyspace = insert(id, placeholderName(id), config);
    }
    return name != null && find(name) == null && keyspace.getName().equals(placeholderName(id))
        ? save(keyspace.toBuilder().setName(name).build())
        : keyspace;
  }

  /// Changes a keyspace's state. Does nothing if it already has that state.
  public synchronized KeyspaceMeta updateState(int id, KeyspaceState state) {
    var before = get(id);
    if (before.getState() == state) {
      return before;
    }
    if (id == 0) {
      throw new KeyspaceException(
          Reason.ILLEGAL, "the state of the default keyspace cannot be changed");
    }
    var next = TRANSITIONS.getOrDefault(before.getState(), Set.of());
    if (!next.contains(state)) {
      throw new KeyspaceException(
          Reason.ILLEGAL,
          "keyspace %s is %s and cannot become %s; allowed states: %s"
              .formatted(before.getName(), text(before.getState()), text(state), next));
    }
    return save(before.toBuilder().setState(state).setStateChangedAt(nowSeconds()).build());
  }

  /// Updates a keyspace's config. A null value removes the entry.
  public synchronized KeyspaceMeta updateConfig(
      String name, Map<String, @Nullable String> changes) {
    var before = get(name);
    if (before.getState() == KeyspaceState.ARCHIVED
        || before.getState() == KeyspaceState.TOMBSTONE) {
      throw new KeyspaceException(
          Reason.ILLEGAL, "keyspace " + name + " is " + text(before.getState()));
    }
    var next = before.toBuilder();
    changes.forEach((key, value) -> {
      if (value == null) {
        next.removeConfig(key);
      } else {
        next.putConfig(key, value);
      }
    });
    // A change of scope would let stores apply a safe point whose locks were not resolved.
    next.removeConfig(GC_TYPE_IN_EFFECT);
    if (hasKeyspaceLevelGc(next.build()) != hasKeyspaceLevelGc(before)) {
      next.putConfig(GC_TYPE_IN_EFFECT, hasKeyspaceLevelGc(before) ? KEYSPACE_LEVEL : "unified");
    }
    return save(next.build());
  }

  /// Whether a keyspace is configured to have its own safe points. Fixed at its creation.
  public static boolean hasKeyspaceLevelGc(KeyspaceMeta keyspace) {
    String configured = keyspace.getConfigOrDefault(GC_TYPE, "");
    return keyspace.getConfigOrDefault(GC_TYPE_IN_EFFECT, configured).equals(KEYSPACE_LEVEL);
  }

  private @Nullable KeyspaceMeta find(String name) {
    return byId.values().stream()
        .filter(keyspace -> keyspace.getName().equals(name))
        .findAny()
        .orElse(null);
  }

  private KeyspaceMeta insert(int id, String name, Map<String, String> config) {
    long now = nowSeconds();
    return save(
        KeyspaceMeta.newBuilder()
            .setId(id)
            .setName(name)
            .setState(KeyspaceState.ENABLED)
            .setCreatedAt(now)
            .setStateChangedAt(now)
            .putAllConfig(config)
            .putAllConfig(COMMON_CONFIG)
            .build());
  }

  private KeyspaceMeta save(KeyspaceMeta keyspace) {
    meta.apply(new MetaBatch().put(MetaKeys.keyspace(keyspace.getId()), keyspace.toByteArray()));
    byId.put(keyspace.getId(), keyspace);
    return keyspace;
  }

  private long nowSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis());
  }

  private static String text(KeyspaceState state) {
    return state.name().toLowerCase(Locale.ROOT);
  }
}
