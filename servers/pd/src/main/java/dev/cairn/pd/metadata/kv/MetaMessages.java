package dev.cairn.pd.metadata.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// Reads metadata values that are protobuf messages.
public final class MetaMessages {
  private MetaMessages() {}

  /// The message at `key`, or `empty` if there is none.
  public static <M extends Message> M read(MetaView meta, Key key, M empty) {
    byte[] value = meta.get(key);
    try {
      @SuppressWarnings("unchecked") // A message's parser returns its type.
      var message = value == null ? empty : (M) empty.getParserForType().parseFrom(value);
      return message;
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(ErrorCode.FILE_CORRUPT, "corrupt " + key + " in PD metadata", e);
    }
  }
}
