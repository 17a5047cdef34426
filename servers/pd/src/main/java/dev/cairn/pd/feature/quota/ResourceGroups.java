package dev.cairn.pd.feature.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.mvccpb.KeyValue;
import kvproto.resource_manager.GroupMode;
import kvproto.resource_manager.KeyspaceIDValue;
import kvproto.resource_manager.ResourceGroup;
import kvproto.resource_manager.TokenLimitSettings;
import org.jspecify.annotations.Nullable;

/// The definitions of resource groups: their etcd keys, the `default` group, and which are valid.
public final class ResourceGroups {
  /// The group that always exists.
  static final String DEFAULT_NAME = "default";

  /// The settings that clients treat as having no limit.
  static final TokenLimitSettings UNLIMITED =
      TokenLimitSettings.newBuilder().setFillRate(Integer.MAX_VALUE).setBurstLimit(-1).build();

  /// Groups are stored below it, under upstream's keys, because clients watch those for changes.
  public static final String DIRECTORY = "resource_group/";

  /// The groups of clients without a keyspace.
  static final String SETTINGS = DIRECTORY + "settings/";

  /// The groups of keyspaces.
  static final String KEYSPACE_SETTINGS = DIRECTORY + "keyspace/settings/";

  /// The keyspace id of a client that uses no keyspace.
  private static final int NO_KEYSPACE = -1;

  private static final int MEDIUM_PRIORITY = 8;
  private static final int PRIORITY_MAX = 16;
  private static final int NAME_BYTES_MAX = 32;

  private ResourceGroups() {}

  /// The `default` group until a client changes it.
  static ResourceGroup defaultGroup() {
    var group =
        ResourceGroup.newBuilder()
            .setName(DEFAULT_NAME)
            .setMode(GroupMode.RUMode)
            .setPriority(MEDIUM_PRIORITY);
    group.getRUSettingsBuilder().getRUBuilder().setSettings(UNLIMITED);
    return group.build();
  }

  /// Why `group` cannot be stored, or null if it can. Limits on runaway queries are accepted
  /// because TiDB enforces them itself.
  public static @Nullable String refusal(ResourceGroup group) {
    int nameBytes = group.getName().getBytes(StandardCharsets.UTF_8).length;
    if (nameBytes == 0 || nameBytes > NAME_BYTES_MAX) {
      return "a resource group's name must have 1 to " + NAME_BYTES_MAX + " bytes";
    }
    if (group.getMode() != GroupMode.RUMode || group.hasRawResourceSettings()) {
      return "Cairn supports only resource groups in RU mode";
    }
    if (limit(group).getFillRate() == 0 && limit(group).getBurstLimit() >= 0) {
      return "RU_PER_SEC must be at least 1";
    }
    if (Integer.compareUnsigned(group.getPriority(), PRIORITY_MAX) > 0) {
      return "a resource group's PRIORITY must be at most " + PRIORITY_MAX;
    }
    if (group.getBackgroundSettings().getUtilizationLimit() != 0) {
      return "Cairn does not enforce BACKGROUND's UTILIZATION_LIMIT; background work always yields to other requests";
    }
    return null;
  }

  static TokenLimitSettings limit(ResourceGroup group) {
    return group.getRUSettings().getRU().getSettings();
  }

  /// A negative burst limit is TiDB's `BURSTABLE`.
  static boolean isUnlimited(TokenLimitSettings limit) {
    return limit.getBurstLimit() < 0
        || Long.compareUnsigned(limit.getFillRate(), UNLIMITED.getFillRate()) >= 0;
  }

  static int keyspaceId(KeyspaceIDValue keyspace) {
    return switch (keyspace.getKeyspaceCase()) {
      case VALUE -> keyspace.getValue();
      case KEYSPACE_IDENTITY -> keyspace.getKeyspaceIdentity().getKeyspaceId();
      case KEYSPACE_NOT_SET -> NO_KEYSPACE;
    };
  }

  /// The etcd key of a group.
  public static String key(KeyspaceIDValue keyspace, String name) {
    int id = keyspaceId(keyspace);
    return (id == NO_KEYSPACE ? SETTINGS : KEYSPACE_SETTINGS + Integer.toUnsignedString(id) + "/")
        + name;
  }

  /// Names the group with this key for people: `NAME` or `KEYSPACE_ID/NAME`.
  public static String label(String key) {
    return key.replaceFirst("^(" + SETTINGS + "|" + KEYSPACE_SETTINGS + ")", "");
  }

  /// The valid groups among etcd's pairs, by key.
  public static Map<String, ResourceGroup> decode(List<KeyValue> pairs) {
    var groups = new TreeMap<String, ResourceGroup>();
    for (var pair : pairs) {
      var key = pair.getKey().toStringUtf8();
      var group = decode(pair.getValue());
      if (refusal(group) == null && key.equals(key(group.getKeyspaceId(), group.getName()))) {
        groups.put(key, group);
      }
    }
    return groups;
  }

  /// Returns an empty, and so invalid, group for other data.
  public static ResourceGroup decode(ByteString value) {
    try {
      return ResourceGroup.parseFrom(value);
    } catch (InvalidProtocolBufferException _) {
      return ResourceGroup.getDefaultInstance();
    }
  }
}
