package dev.cairn.pd.service.resourcegroup;

import java.nio.charset.StandardCharsets;
import kvproto.resource_manager.GroupMode;
import kvproto.resource_manager.ResourceGroup;
import kvproto.resource_manager.RunawayAction;
import kvproto.resource_manager.TokenLimitSettings;
import org.jspecify.annotations.Nullable;

/// The `default` resource group and the rules for which groups Cairn accepts.
public final class ResourceGroups {
  /// The group that always exists.
  public static final String DEFAULT_NAME = "default";

  /// The settings that clients treat as having no limit.
  public static final TokenLimitSettings UNLIMITED =
      TokenLimitSettings.newBuilder().setFillRate(Integer.MAX_VALUE).setBurstLimit(-1).build();

  private static final int MEDIUM_PRIORITY = 8;
  private static final int NAME_BYTES_MAX = 32;

  private ResourceGroups() {}

  /// The `default` group until a client changes it.
  public static ResourceGroup defaultGroup() {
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
    var limit = group.getRUSettings().getRU().getSettings();
    if (limit.getBurstLimit() != UNLIMITED.getBurstLimit()
        && Long.compareUnsigned(limit.getFillRate(), UNLIMITED.getFillRate()) < 0) {
      return "Cairn does not enforce RU_PER_SEC = %d; use RU_PER_SEC = UNLIMITED"
          .formatted(limit.getFillRate());
    }
    if (group.getPriority() != 0 && group.getPriority() != MEDIUM_PRIORITY) {
      return "Cairn does not enforce a resource group's PRIORITY; use PRIORITY = MEDIUM";
    }
    var background = group.getBackgroundSettings();
    if (background.getJobTypesCount() > 0 || background.getUtilizationLimit() != 0) {
      return "Cairn does not enforce a resource group's BACKGROUND settings";
    }
    if (group.getRunawaySettings().getAction() == RunawayAction.CoolDown) {
      return "Cairn does not enforce ACTION = COOLDOWN; use KILL, DRYRUN or SWITCH_GROUP";
    }
    return null;
  }
}
