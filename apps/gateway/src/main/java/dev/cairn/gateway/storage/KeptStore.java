package dev.cairn.gateway.storage;

import com.google.common.collect.Iterables;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.RawKv;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The raw keys of the kept messages. Blocking; every write can be repeated.
///
/// ```
/// PREFIX "v1/kept/" nanos part id size
///     {"source", "topic", "payload", "retained", "reason", "detail",
///      "badNames", "storedNames", "part", "parts"}
/// ```
///
/// `nanos` is the arrival. The key's fields have 16, 2, 16 and 8 hexadecimal digits, and the
/// payload is in Base64. The size is in the key, so that applying the limits reads no values.
public record KeptStore(RawKv raw, String prefix) {
  private static final HexFormat HEX = HexFormat.of();
  private static final int NANOS_DIGITS = 16;
  private static final int SIZE_DIGITS = 8;

  /// Counted for each message besides its topic and payload.
  private static final int OVERHEAD_BYTES = 256;

  private static final int BATCH_BYTES = 2 << 20;

  /// The stored form.
  @SuppressWarnings("ArrayRecordComponent") // it is only converted to and from JSON
  record Stored(
      String source,
      String topic,
      byte[] payload,
      boolean retained,
      Problem.Reason reason,
      String detail,
      Set<String> badNames,
      Set<String> storedNames,
      int part,
      int parts) {}

  /// A message without its contents.
  record Entry(String key, Instant arrival, int bytes) {}

  /// Oldest first, read as they are used.
  public Stream<KeptMessage> list() {
    return raw.scan(Range.prefix(base())).stream().map(this::decode);
  }

  Iterable<Entry> newestFirst() {
    return Iterables.transform(raw.scanKeys(Range.prefix(base())).reverse(), this::entry);
  }

  /// Stores or replaces the messages, and returns the size that they count with.
  long put(List<KeptMessage> messages) {
    var pairs = new ArrayList<KeyValue>();
    long total = 0;
    long written = 0;
    for (var whole : messages) {
      for (var kept : whole.split().toList()) {
        pairs.add(encode(kept));
        total += size(kept);
        if (total - written >= BATCH_BYTES) {
          raw.batchPut(pairs);
          pairs.clear();
          written = total;
        }
      }
    }
    raw.batchPut(pairs);
    return total;
  }

  public void delete(List<KeptMessage> messages) {
    deleteKeys(messages.stream().map(this::key).toList());
  }

  void deleteKeys(List<String> keys) {
    raw.batchDelete(keys.toArray(String[]::new));
  }

  /// What a message counts with towards limits.
  public static int size(KeptMessage kept) {
    return OVERHEAD_BYTES + kept.message().topic().length() + kept.message().payload().length;
  }

  private String base() {
    return prefix + "v1/kept/";
  }

  private String key(KeptMessage kept) {
    return base()
        + HEX.toHexDigits(Reading.toNanos(kept.message().arrival()))
        + HEX.toHexDigits((byte) kept.part())
        + HEX.toHexDigits(kept.message().id())
        + HEX.toHexDigits(size(kept));
  }

  private Entry entry(KeyValue pair) {
    var key = pair.keyString();
    int start = base().length();
    try {
      return new Entry(
          key,
          Instant.EPOCH.plusNanos(HexFormat.fromHexDigitsToLong(key, start, start + NANOS_DIGITS)),
          HexFormat.fromHexDigits(key, key.length() - SIZE_DIGITS, key.length()));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw Records.foreign(pair, e);
    }
  }

  private KeyValue encode(KeptMessage kept) {
    var message = kept.message();
    return Records.encode(
        key(kept),
        new Stored(
            kept.source(),
            message.topic(),
            message.payload(),
            message.isRetained(),
            kept.problem().reason(),
            kept.problem().detail(),
            kept.problem().names(),
            kept.storedNames(),
            kept.part(),
            kept.parts()));
  }

  private KeptMessage decode(KeyValue pair) {
    var stored = Records.decode(pair, Stored.class);
    return new KeptMessage(
        stored.source,
        new DeviceMessage(stored.topic, stored.payload, entry(pair).arrival, stored.retained),
        new Problem(stored.reason, stored.detail, stored.badNames),
        stored.storedNames,
        stored.part,
        stored.parts);
  }
}
