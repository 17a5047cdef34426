package dev.cairn.pd.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.time.Duration;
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
/// Members may differ while their files are changed one by one, so a difference is only logged. But
/// GC cannot be undone, so the longest `gc-life-time` applies.
///
/// @param schedule the values for the term, before online changes
/// @param differences each setting that was different under another member
public record MemberSettings(ScheduleConfig schedule, List<String> differences) {
  private static final Logger log = LoggerFactory.getLogger(MemberSettings.class);
  private static final String GC_LIFE_TIME = "gc-life-time";

  /// Records the values of the leader `self` and compares them with those of the other `members`.
  public static MemberSettings reconcile(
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
    var effective = schedule;
    for (var pair : meta.range(MetaKeys.MEMBER_SETTINGS, Integer.MAX_VALUE)) {
      long member = MetaKeys.id(pair.key());
      if (member == self) {
        continue;
      }
      if (!members.contains(member)) {
        batch.delete(pair.key());
        continue;
      }
      var theirs = decode(pair.value());
      differences.addAll(differences(own, theirs, member));
      var lifeTime = theirs.get("schedule." + GC_LIFE_TIME);
      effective = lifeTime == null ? effective : withLongerLifeTime(effective, lifeTime);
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
              "PD members have led with different settings; this leader's apply, but the longest"
                  + " gc-life-time. Set them for all members with `cairn ctl config set`");
    }
    return new MemberSettings(effective, List.copyOf(differences));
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

  private static ScheduleConfig withLongerLifeTime(ScheduleConfig schedule, String text) {
    var flag = new ConfigSource.Flag(GC_LIFE_TIME, GC_LIFE_TIME, text);
    var other = ConfigBinder.bind(schedule, ConfigSource.flags(List.of(flag)));
    return isLonger(other.gcLifeTime(), schedule.gcLifeTime()) ? other : schedule;
  }

  /// Zero means forever.
  private static boolean isLonger(Duration lifeTime, Duration other) {
    return !other.isZero() && (lifeTime.isZero() || lifeTime.compareTo(other) > 0);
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
