package dev.cairn.gateway.storage;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import dev.cairn.base.bytes.Batches;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.RawKv;
import dev.cairn.client.routing.BatchGetParts;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The gateway's raw keys, format version 1. Blocking; every write can be repeated.
///
/// ```
/// PREFIX "v1/" hash "/" device 0x00 "h" nanos id    [value, ...]
/// PREFIX "v1/" hash "/" device 0x00 "l"             [{"value", "nanos", "ids"}, ...]
/// PREFIX "v1/" hash "/" device 0x00 "o"             see OtlpStore
/// PREFIX "v1/index/" device                         "1"
/// PREFIX "v1/replayed/" nanos id device             {"device", "nanos", "id", "values"}
/// PREFIX "v1/state/" source                         see SourceStates
/// PREFIX "v1/kept/" ...                             see KeptStore
/// value = {"series": {"name", "labels"}, "number"}
/// ```
///
/// `hash` (Murmur3 of the device), `nanos` and `id` have 8, 16 and 16 hexadecimal digits. The
/// latest values lie beside the device's history, since together they would be one small, hot
/// Region.
public record DeviceStore(RawKv raw, String prefix) {
  private static final HexFormat HEX = HexFormat.of();
  private static final int LONG_DIGITS = 16;
  private static final int BATCH_KEYS = 1_024;
  private static final String REPLAYED = "v1/replayed/";
  private static final int REPLAYED_PER_READ = 256;

  /// The readings from `fromNanos` up to `toNanos`, oldest first, read as they are used.
  public Stream<Reading> history(String device, long fromNanos, long toNanos) {
    int time = base(device).length() + 1;
    int id = time + LONG_DIGITS;
    return raw.scan(Range.of(historyKey(device, fromNanos), historyKey(device, toNanos))).stream()
        .map(pair ->
            new Reading(
                device,
                HexFormat.fromHexDigitsToLong(pair.keyString(), time, id),
                HexFormat.fromHexDigitsToLong(pair.keyString().substring(id)),
                List.of(Records.decode(pair, Reading.Value[].class))));
  }

  public boolean contains(String device) {
    return !raw.scanKeys(Range.prefix(base(device))).limit(1).toList().isEmpty();
  }

  public KeptStore kept() {
    return new KeptStore(raw, prefix);
  }

  public Optional<String> readState(String source) {
    return raw.get(stateKey(source));
  }

  public void writeState(String source, String state) {
    raw.put(stateKey(source), state);
  }

  /// Leaves readings for the gateway, since only it may write the latest values.
  void putReplayed(List<Reading> readings) {
    raw.batchPut(readings.stream().map(each -> Records.encode(replayedKey(each), each)).toList());
  }

  List<Reading> someReplayed() {
    var pairs = raw.scan(Range.prefix(prefix + REPLAYED)).limit(REPLAYED_PER_READ).iterator();
    return Iterables.getFirst(Batches.of(pairs, pair -> pair.value().length), List.<KeyValue>of())
        .stream()
        .map(pair -> Records.decode(pair, Reading.class))
        .toList();
  }

  void deleteReplayed(List<Reading> readings) {
    raw.batchDelete(readings.stream().map(this::replayedKey).toArray(String[]::new));
  }

  Iterable<String> devices() {
    return Iterables.transform(
        raw.scanKeys(Range.prefix(indexKey(""))),
        pair -> pair.keyString().substring(indexKey("").length()));
  }

  void readLatest(BiConsumer<String, Latest> action) {
    getAll(
        devices(),
        this::latestKey,
        (device, pair) ->
            List.of(Records.decode(pair, Latest[].class))
                .forEach(one -> action.accept(device, one)));
  }

  /// Passes on the pair of each item whose key exists.
  <T> void getAll(Iterable<T> items, Function<T, String> toKey, BiConsumer<T, KeyValue> action) {
    Function<T, byte[]> toBytes = item -> toKey.apply(item).getBytes(StandardCharsets.UTF_8);
    for (var part :
        BatchGetParts.of(items, some -> raw.batchGet(some.stream().map(toBytes).toList()))) {
      var byKey = part.keys().stream().collect(Collectors.toMap(toKey, item -> item));
      for (var pair : part.found()) {
        action.accept(Objects.requireNonNull(byKey.get(pair.keyString())), pair);
      }
    }
  }

  void write(List<Reading> history, Map<String, Map<Series, Latest>> latest) {
    var pairs = new ArrayList<KeyValue>();
    var emptied = new ArrayList<String>();
    history.forEach(reading ->
        pairs.add(
            Records.encode(
                historyKey(reading.device(), reading.nanos()) + HEX.toHexDigits(reading.id()),
                reading.values())));
    latest.forEach((device, values) -> {
      if (values.isEmpty()) {
        emptied.add(latestKey(device));
      } else {
        pairs.add(Records.encode(latestKey(device), values.values()));
      }
    });
    raw.batchPut(pairs);
    raw.batchDelete(emptied.toArray(String[]::new));
  }

  /// Must follow the write of the devices' data; see [#deleteBefore].
  void index(Collection<String> devices) {
    raw.batchPut(devices.stream().map(device -> KeyValue.of(indexKey(device), "1")).toList());
  }

  /// Deletes old history, and the index entry of a device that has nothing left.
  void deleteBefore(String device, long nanos) {
    for (var some :
        Iterables.partition(
            raw.scanKeys(Range.of(historyKey(device, 0), historyKey(device, nanos))), BATCH_KEYS)) {
      raw.batchDelete(some.stream().map(KeyValue::key).toList());
    }
    if (!contains(device)) {
      raw.delete(indexKey(device));
      reindexIfWritten(device);
    }
  }

  private void reindexIfWritten(String device) {
    if (contains(device)) {
      index(List.of(device));
    }
  }

  String base(String device) {
    return prefix
        + "v1/"
        + HEX.toHexDigits(
            Hashing.murmur3_32_fixed().hashString(device, StandardCharsets.UTF_8).asInt())
        + "/"
        + device
        + "\0";
  }

  String historyKey(String device, long nanos) {
    return base(device) + "h" + HEX.toHexDigits(Math.max(0, nanos));
  }

  private String latestKey(String device) {
    return base(device) + "l";
  }

  private String stateKey(String source) {
    return prefix + "v1/state/" + source;
  }

  private String replayedKey(Reading reading) {
    return prefix
        + REPLAYED
        + HEX.toHexDigits(reading.nanos())
        + HEX.toHexDigits(reading.id())
        + reading.device();
  }

  private String indexKey(String device) {
    return prefix + "v1/index/" + device;
  }
}
