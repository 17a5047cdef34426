package dev.cairn.spring;

import dev.cairn.client.typed.Codec;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;

/// Codecs on the application's mapper, with its modules, settings and annotations. For Jackson 3,
/// which Spring Boot 4 uses.
public final class Jackson3Codecs {
  private Jackson3Codecs() {}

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
