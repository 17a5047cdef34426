package dev.cairn.spring;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.client.typed.Codec;

/// Codecs on the application's mapper, with its modules, settings and annotations. For Jackson 2,
/// which Spring Boot 3 uses.
public final class JacksonCodecs {
  private JacksonCodecs() {}

  public static <T> Codec<T> of(ObjectMapper mapper, Class<T> type) {
    return of(mapper, mapper.constructType(type));
  }

  /// For a generic type.
  public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
    return of(mapper, mapper.constructType(type));
  }

  private static <T> Codec<T> of(ObjectMapper mapper, JavaType type) {
    var reader = mapper.readerFor(type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    // A writer for a base class would leave out the fields of a subclass. A container needs the
    // type of its elements.
    var writer = type.hasGenericTypes() ? mapper.writerFor(type) : mapper.writer();
    return new MapperCodec<T>(type.toCanonical(), writer::writeValueAsBytes, reader::readValue);
  }
}
