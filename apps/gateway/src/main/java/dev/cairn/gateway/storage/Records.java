package dev.cairn.gateway.storage;

import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.KeyValue;
import dev.cairn.net.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The JSON values of the gateway's raw keys.
final class Records {
  private Records() {}

  static <T> KeyValue encode(String key, T value) {
    try {
      return KeyValue.of(
          key.getBytes(StandardCharsets.UTF_8), Json.MAPPER.writeValueAsBytes(value));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static <T> T decode(KeyValue pair, Class<T> type) {
    try {
      return Json.MAPPER.readValue(pair.value(), type);
    } catch (IOException e) {
      throw foreign(pair, e);
    }
  }

  static CairnException foreign(KeyValue pair, Exception cause) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        "the value of "
            + Printable.of(pair.key())
            + " is not a gateway's record; delete it, or use another prefix",
        cause);
  }
}
