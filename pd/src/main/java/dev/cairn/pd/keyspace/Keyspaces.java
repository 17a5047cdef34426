package dev.cairn.pd.keyspace;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.keyspace.KeyspaceException.Reason;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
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

/// The keyspaces of a cluster. Clients of API V2 name theirs, and are told its id: the three bytes
/// that follow the first one of all their keys.
///
/// There is always one called [#DEFAULT], with id 0. None is ever forgotten, so that no id is given
/// out twice:
///
/// | state | next |
/// |---|---|
/// | enabled | disabled |
/// | disabled | enabled, archived |
/// | archived | tombstone |
///
/// Thread-safe; every change is durable when its call returns.
public final class Keyspaces {
  /// The one that clients take who do not choose.
  public static final String DEFAULT = "DEFAULT";

  private static final String GC_TYPE = "gc_management_type";
  private static final String GC_TYPE_IN_EFFECT = "gc_management_type_in_effect";
  private static final String KEYSPACE_LEVEL = "keyspace_level";
  private static final int ID_MAX = 0xff_ffff;
  private static final Pattern NAME = Pattern.compile("[-A-Za-z0-9_]{1,20}");

  /// What TiKV's clients may look for in the configuration of each.
  private static final Map<String, String> COMMON =
      Map.of("tso_keyspace_group_id", "0", "user_kind", "basic");

  private static final Map<KeyspaceState, Set<KeyspaceState>> NEXT =
      Map.of(
          KeyspaceState.ENABLED, Set.of(KeyspaceState.DISABLED),
          KeyspaceState.DISABLED, Set.of(KeyspaceState.ENABLED, KeyspaceState.ARCHIVED),
          KeyspaceState.ARCHIVED, Set.of(KeyspaceState.TOMBSTONE),
          KeyspaceState.TOMBSTONE, Set.of());

  private final MetaStore meta;
  private final Clock clock;
  private final TreeMap<Integer, KeyspaceMeta> all = new TreeMap<>();

  /// Those kept in `meta`; the first time, the default one is.
  public Keyspaces(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    for (var pair : meta.range(MetaKeys.KEYSPACES, Integer.MAX_VALUE)) {
      try {
        var keyspace = KeyspaceMeta.parseFrom(pair.value());
        all.put(keyspace.getId(), keyspace);
      } catch (InvalidProtocolBufferException broken) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT, "PD's memory is unreadable at '" + pair.key() + "'", broken);
      }
    }
    if (all.isEmpty()) {
      begin(0, DEFAULT, Map.of());
    }
  }

  /// The one of that name. Throws [KeyspaceException], as all that follow.
  public synchronized KeyspaceMeta get(String name) {
    var found = find(name);
    if (found == null) {
      throw new KeyspaceException(Reason.UNKNOWN, "keyspace does not exist: " + name);
    }
    return found;
  }

  /// The one with that id.
  public synchronized KeyspaceMeta get(int id) {
    var found = all.get(id);
    if (found == null) {
      throw new KeyspaceException(Reason.UNKNOWN, "keyspace does not exist: id " + id);
    }
    return found;
  }

  /// Those from `id` on, ascending.
  public synchronized List<KeyspaceMeta> from(int id) {
    return List.copyOf(all.tailMap(id, true).values());
  }

  /// A new one.
  ///
  /// @param name 1 to 20 letters, digits, `-` and `_`
  /// @param config whatever its users want to keep with it
  public synchronized KeyspaceMeta create(String name, Map<String, String> config) {
    if (!NAME.matcher(name).matches()) {
      throw new KeyspaceException(
          Reason.ILLEGAL, "a keyspace's name is 1 to 20 letters, digits, - and _, not " + name);
    }
    if (find(name) != null) {
      throw new KeyspaceException(Reason.TAKEN, "keyspace already exists: " + name);
    }
    int id = all.lastKey() + 1;
    if (id > ID_MAX) {
      throw new KeyspaceException(Reason.ILLEGAL, "all " + ID_MAX + " ids are taken");
    }
    return begin(id, name, config);
  }

  /// Changes the state of one, or does nothing if it has that state.
  public synchronized KeyspaceMeta change(int id, KeyspaceState state) {
    var before = get(id);
    if (before.getState() == state) {
      return before;
    }
    if (id == 0) {
      throw new KeyspaceException(Reason.ILLEGAL, "the default keyspace must stay as it is");
    }
    var next = NEXT.getOrDefault(before.getState(), Set.of());
    if (!next.contains(state)) {
      throw new KeyspaceException(
          Reason.ILLEGAL,
          "keyspace %s is %s, and cannot be %s after that, only %s"
              .formatted(before.getName(), text(before.getState()), text(state), next));
    }
    return keep(before.toBuilder().setState(state).setStateChangedAt(seconds()).build());
  }

  /// Changes what is kept with one; what is null goes.
  public synchronized KeyspaceMeta configure(String name, Map<String, @Nullable String> changes) {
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
    return keep(next.build());
  }

  /// Whether a keyspace is configured to have its own safe points. Fixed at its creation.
  public static boolean hasKeyspaceLevelGc(KeyspaceMeta keyspace) {
    String configured = keyspace.getConfigOrDefault(GC_TYPE, "");
    return keyspace.getConfigOrDefault(GC_TYPE_IN_EFFECT, configured).equals(KEYSPACE_LEVEL);
  }

  private @Nullable KeyspaceMeta find(String name) {
    return all.values().stream().filter(one -> one.getName().equals(name)).findAny().orElse(null);
  }

  private KeyspaceMeta begin(int id, String name, Map<String, String> config) {
    long now = seconds();
    return keep(
        KeyspaceMeta.newBuilder()
            .setId(id)
            .setName(name)
            .setState(KeyspaceState.ENABLED)
            .setCreatedAt(now)
            .setStateChangedAt(now)
            .putAllConfig(config)
            .putAllConfig(COMMON)
            .build());
  }

  private KeyspaceMeta keep(KeyspaceMeta keyspace) {
    meta.apply(new MetaBatch().put(MetaKeys.keyspace(keyspace.getId()), keyspace.toByteArray()));
    all.put(keyspace.getId(), keyspace);
    return keyspace;
  }

  private long seconds() {
    return TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis());
  }

  private static String text(KeyspaceState state) {
    return state.name().toLowerCase(Locale.ROOT);
  }
}
