package dev.cairn.pd.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.config.ConfigText;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares a new leader's startup values of `[schedule]` and `[replication]` with those of the
/// members that led before, since the leader's apply to the whole cluster.
///
/// Members may differ while their files are changed one by one, and a member's record is only as
/// recent as its last term as leader. So a difference is logged, and has no other effect.
public final class MemberSettings {
  private static final Logger log = LoggerFactory.getLogger(MemberSettings.class);

  private MemberSettings() {}

  /// Records the values of the leader `self` and compares them with those of the other `members`.
  /// Returns the differences, which it has logged.
  public static List<String> recordAndCompare(
      MetaStore meta,
      long self,
      Collection<Long> members,
      ScheduleConfig schedule,
      ReplicationConfig replication) {
    var own = new TreeMap<String, String>();
    addUnlessSetOnline(own, meta, "schedule", schedule);
    addUnlessSetOnline(own, meta, "replication", replication);
    // It is persisted at bootstrap.
    own.remove("replication.max-replicas");
    var batch = new MetaBatch();
    var differences = new ArrayList<String>();
    for (var pair : meta.range(MetaKeys.MEMBER_SETTINGS, Integer.MAX_VALUE)) {
      long member = MetaKeys.id(pair.key());
      if (member == self) {
        continue;
      }
      if (!members.contains(member)) {
        batch.delete(pair.key());
        continue;
      }
      differences.addAll(differences(own, decode(pair.value()), member));
    }
    if (!Arrays.equals(encode(own), meta.get(MetaKeys.memberSettings(self)))) {
      batch.put(MetaKeys.memberSettings(self), encode(own));
    }
    if (!batch.isEmpty()) {
      meta.apply(batch);
    }
    if (!differences.isEmpty()) {
      log.atWarn()
          .addKeyValue("differences", differences)
          .log(
              "PD members have led with different settings; this leader's apply. Unless all their"
                  + " files are equal now, set them for all members with `cairn ctl config set`");
    }
    return List.copyOf(differences);
  }

  private static void addUnlessSetOnline(
      Map<String, String> values, MetaStore meta, String group, Record config) {
    ConfigText.toMap(config)
        .forEach((name, value) -> {
          if (meta.get(MetaKeys.setting(group, name)) == null) {
            values.put(group + "." + name, ConfigText.toFlag(value));
          }
        });
  }

  private static List<String> differences(
      Map<String, String> own, Map<String, String> theirs, long member) {
    return own.entrySet().stream()
        .filter(
            each -> !each.getValue().equals(theirs.getOrDefault(each.getKey(), each.getValue())))
        .map(each ->
            "%s is '%s' here and was '%s' on member %s"
                .formatted(
                    each.getKey(),
                    each.getValue(),
                    theirs.get(each.getKey()),
                    Long.toUnsignedString(member)))
        .toList();
  }

  private static byte[] encode(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining("\n"))
        .getBytes(UTF_8);
  }

  private static Map<String, String> decode(byte[] text) {
    var values = new TreeMap<String, String>();
    new String(text, UTF_8)
        .lines()
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> values.put(parts[0], parts[1]));
    return values;
  }
}
