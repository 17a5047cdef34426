package dev.cairn.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import kvproto.cairnpb.FunctionPair;
import kvproto.cairnpb.PutIfArgument;

/// The conditions and writes of [Functions#putIf]. Immutable: each method returns a copy.
public final class ConditionalWrite {
  final PutIfArgument argument;

  private ConditionalWrite(PutIfArgument.Builder argument) {
    this.argument = argument.build();
  }

  /// One without conditions or writes.
  public static ConditionalWrite create() {
    return new ConditionalWrite(PutIfArgument.newBuilder());
  }

  /// Requires that a key has this value.
  public ConditionalWrite ifEquals(byte[] key, byte[] value) {
    return withCondition(pair(Bytes.of(key, "key")).setValue(Bytes.of(value, "value")));
  }

  /// Like [#ifEquals(byte[], byte[])], in UTF-8.
  public ConditionalWrite ifEquals(String key, String value) {
    return withCondition(pair(Bytes.of(key, "key")).setValue(Bytes.of(value, "value")));
  }

  /// Requires that a key does not exist.
  public ConditionalWrite ifAbsent(byte[] key) {
    return withCondition(pair(Bytes.of(key, "key")));
  }

  /// Like [#ifAbsent(byte[])], in UTF-8.
  public ConditionalWrite ifAbsent(String key) {
    return withCondition(pair(Bytes.of(key, "key")));
  }

  /// Sets a key. Of several writes to it, the last one counts.
  public ConditionalWrite put(byte[] key, byte[] value) {
    return withWrite(pair(Bytes.of(key, "key")).setValue(Bytes.of(value, "value")));
  }

  /// Like [#put(byte[], byte[])], in UTF-8.
  public ConditionalWrite put(String key, String value) {
    return withWrite(pair(Bytes.of(key, "key")).setValue(Bytes.of(value, "value")));
  }

  /// Deletes a key.
  public ConditionalWrite delete(byte[] key) {
    return withWrite(pair(Bytes.of(key, "key")));
  }

  /// Like [#delete(byte[])], in UTF-8.
  public ConditionalWrite delete(String key) {
    return withWrite(pair(Bytes.of(key, "key")));
  }

  List<Range> keys() {
    return Stream.concat(argument.getConditionsList().stream(), argument.getWritesList().stream())
        .map(pair -> Range.key(pair.getKey()))
        .distinct()
        .toList();
  }

  private ConditionalWrite withCondition(FunctionPair.Builder pair) {
    return new ConditionalWrite(argument.toBuilder().addConditions(pair));
  }

  private ConditionalWrite withWrite(FunctionPair.Builder pair) {
    return new ConditionalWrite(argument.toBuilder().addWrites(pair));
  }

  private static FunctionPair.Builder pair(ByteString key) {
    return FunctionPair.newBuilder().setKey(key);
  }
}
