package dev.cairn.pd.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.KeyRule;
import dev.cairn.base.config.KeyRules;
import java.math.BigDecimal;
import java.util.Map;

/// The rules for the keys of upstream PD, which the file and online changes share.
public final class PdKeyRules {
  /// A bare merge size from here up is bytes: nobody merges Regions of 16 GiB, or only those below
  /// 16 KiB.
  private static final int BARE_BYTES_MIN = 16_384;

  private PdKeyRules() {}

  /// The rules by dotted key, in a mutable map.
  public static Map<String, KeyRule> all() {
    var rules = KeyRules.withoutEffect(PdKeyRules.class, "keys-without-effect.txt");
    rules.putAll(KeyRules.common());
    var mergeSize = "schedule.max-merge-region-size";
    rules.put(mergeSize, new KeyRule.Applied(mergeSize, PdKeyRules::mergeSize));
    addSafetySettings(rules);
    return rules;
  }

  private static String mergeSize(String text) {
    var size = text.strip();
    if (size.matches("[0-9]+(\\.[0-9]+)?")
        && new BigDecimal(size).compareTo(BigDecimal.valueOf(BARE_BYTES_MIN)) < 0) {
      size += "MiB";
    }
    long bytes = ByteSize.parse(size).bytes();
    if (bytes > 0 && bytes < 1024) {
      throw new IllegalArgumentException("0 or at least 1KiB, not \"" + text + "\"");
    }
    return size;
  }

  private static void addSafetySettings(Map<String, KeyRule> rules) {
    rules.put(
        "initial-cluster-state",
        KeyRule.refusedUnless("(?i)new|", "use --join to add a member to an existing cluster"));
    rules.put(
        "keyspace.pre-alloc",
        KeyRule.refusedUnless("", "create each keyspace with 'cairn ctl keyspace create NAME'"));
    rules.put(
        "label-property.reject-leader",
        KeyRule.refusedUnless("", "set it online, with POST /pd/api/v1/config/label-property"));
    rules.put(
        "replication-mode.replication-mode",
        KeyRule.refusedUnless(
            "majority|", "set replication.mode on the stores to replicate across zones"));
    rules.put(
        "security.cert-allowed-san",
        KeyRule.refusedUnless("", "clients are verified by security.cert-allowed-cn"));
  }
}
