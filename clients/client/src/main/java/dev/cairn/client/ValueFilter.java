package dev.cairn.client;

import java.util.List;
import java.util.stream.Stream;
import kvproto.cairnpb.ValueTest;

/// Selects the pairs of [Functions#scan] by their values. Immutable.
public final class ValueFilter {
  final List<ValueTest> tests;

  private ValueFilter(List<ValueTest> tests) {
    this.tests = tests;
  }

  /// Exactly this value.
  public static ValueFilter equalTo(byte[] value) {
    return of(ValueTest.newBuilder().setEqualTo(Bytes.of(value, "value")));
  }

  /// Like [#equalTo(byte[])], in UTF-8.
  public static ValueFilter equalTo(String value) {
    return of(ValueTest.newBuilder().setEqualTo(Bytes.of(value, "value")));
  }

  /// The values that begin with `prefix`.
  public static ValueFilter startsWith(byte[] prefix) {
    return of(ValueTest.newBuilder().setStartsWith(Bytes.of(prefix, "prefix")));
  }

  /// Like [#startsWith(byte[])], in UTF-8.
  public static ValueFilter startsWith(String prefix) {
    return of(ValueTest.newBuilder().setStartsWith(Bytes.of(prefix, "prefix")));
  }

  /// The values that contain `part`, which has at most 256 bytes.
  public static ValueFilter contains(byte[] part) {
    return of(ValueTest.newBuilder().setContains(Bytes.of(part, "part")));
  }

  /// Like [#contains(byte[])], in UTF-8.
  public static ValueFilter contains(String part) {
    return of(ValueTest.newBuilder().setContains(Bytes.of(part, "part")));
  }

  /// The decimal integers from `min` on.
  public static ValueFilter atLeast(long min) {
    return of(ValueTest.newBuilder().setAtLeast(min));
  }

  /// The decimal integers up to and including `max`.
  public static ValueFilter atMost(long max) {
    return of(ValueTest.newBuilder().setAtMost(max));
  }

  /// The values that pass both filters. Up to eight can be combined.
  public ValueFilter and(ValueFilter other) {
    return new ValueFilter(Stream.concat(tests.stream(), other.tests.stream()).toList());
  }

  private static ValueFilter of(ValueTest.Builder test) {
    return new ValueFilter(List.of(test.build()));
  }
}
