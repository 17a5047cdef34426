package dev.cairn.gateway.otlp;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Reads OTLP's JSON encoding. Unlike protobuf's own parser it builds no tree of the text, which
/// would take many times its size.
final class OtlpJson {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(100).build())
          .build();

  private static final int NUMBER_LENGTH_MAX = 64;

  private OtlpJson() {}

  static ExportMetricsServiceRequest parse(byte[] json) throws IOException {
    try (var parser = JSON.createParser(json)) {
      var request = ExportMetricsServiceRequest.newBuilder();
      parser.nextToken();
      readMessage(parser, request);
      expect(parser, parser.nextToken() == null, "nothing after the request");
      return request.build();
    }
  }

  private static void readMessage(JsonParser parser, Message.Builder message) throws IOException {
    expect(parser, parser.hasToken(JsonToken.START_OBJECT), "an object");
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      var field = field(message, parser.currentName());
      if (parser.nextToken() == JsonToken.VALUE_NULL || field == null) {
        parser.skipChildren();
      } else if (field.isRepeated()) {
        expect(parser, parser.hasToken(JsonToken.START_ARRAY), "a list in " + field.getJsonName());
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          message.addRepeatedField(field, readValue(parser, message, field));
        }
      } else {
        message.setField(field, readValue(parser, message, field));
      }
    }
  }

  /// Null for a field to skip. Exemplars are not stored, and their ids have an encoding of their
  /// own.
  private static @Nullable FieldDescriptor field(Message.Builder message, String name) {
    for (var field : message.getDescriptorForType().getFields()) {
      if (field.getJsonName().equals(name) || field.getName().equals(name)) {
        return name.equals("exemplars") ? null : field;
      }
    }
    return null;
  }

  private static Object readValue(JsonParser parser, Message.Builder parent, FieldDescriptor field)
      throws IOException {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      var message = parent.newBuilderForField(field);
      readMessage(parser, message);
      return message.build();
    }
    try {
      var value = parser.currentToken().isScalarValue() ? scalar(parser, field) : null;
      if (value != null) {
        return value;
      }
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new JsonParseException(parser, "invalid value in " + field.getJsonName(), e);
    }
    throw new JsonParseException(parser, "invalid value in " + field.getJsonName());
  }

  private static @Nullable Object scalar(JsonParser parser, FieldDescriptor field)
      throws IOException {
    var text = parser.getText();
    boolean isString = parser.hasToken(JsonToken.VALUE_STRING);
    return switch (field.getJavaType()) {
      case STRING -> isString ? ByteString.copyFromUtf8(text).toStringUtf8() : null;
      case BYTE_STRING ->
          ByteString.copyFrom(Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
      case BOOLEAN -> parser.getBooleanValue();
      case INT -> Math.toIntExact(integer(text));
      case LONG -> integer(text);
      case DOUBLE -> Double.valueOf(text);
      case FLOAT -> Float.valueOf(text);
      case ENUM ->
          isString
              ? field.getEnumType().findValueByName(text)
              : field.getEnumType().findValueByNumberCreatingIfUnknown(parser.getIntValue());
      case MESSAGE -> null;
    };
  }

  private static long integer(String text) {
    if (text.length() > NUMBER_LENGTH_MAX) {
      throw new NumberFormatException("too long");
    }
    return new BigDecimal(text).longValueExact();
  }

  private static void expect(JsonParser parser, boolean isMet, String what) throws IOException {
    if (!isMet) {
      throw new JsonParseException(parser, "expected " + what);
    }
  }
}
