package dev.cairn.coprocessor.plan;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.cairn.coprocessor.context.RequestException;

/// Refuses fields and enum values that Cairn does not know, since they may change what a plan
/// means. An unknown field that is zero or empty is accepted: TiDB also sends fields it has not
/// set.
final class UnknownFields {
  private static final int NO_FIELD = 0;

  private UnknownFields() {}

  static void refuse(Message message) {
    refuse(message, NO_FIELD);
  }

  /// @param harmless the number of a field that cannot affect the result
  static void refuse(Message message, int harmless) {
    if (message.getUnknownFields().isEmpty()) {
      return;
    }
    for (var field : message.getUnknownFields().asMap().entrySet()) {
      if (field.getKey() != harmless && isSet(field.getValue())) {
        throw RequestException.unsupported(describe(message, field.getKey(), field.getValue()));
      }
    }
  }

  private static boolean isSet(UnknownFieldSet.Field field) {
    for (long value : field.getVarintList()) {
      if (value != 0) {
        return true;
      }
    }
    return field.getLengthDelimitedList().stream().anyMatch(bytes -> !bytes.isEmpty())
        || field.getFixed32List().stream().anyMatch(value -> value != 0)
        || field.getFixed64List().stream().anyMatch(value -> value != 0)
        || !field.getGroupList().isEmpty();
  }

  private static String describe(Message message, int number, UnknownFieldSet.Field field) {
    var type = message.getDescriptorForType();
    var known = type.findFieldByNumber(number);
    return known == null || field.getVarintList().isEmpty()
        ? "field %d of %s".formatted(number, type.getFullName())
        : "value %d of %s".formatted(field.getVarintList().getFirst(), known.getFullName());
  }
}
