package dev.cairn.client.typed;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// JSON through Gson, which gRPC brings anyway. Times are ISO 8601, and bytes are Base64.
final class JsonCodec<T> implements Codec<T> {
  private static final Gson GSON = gson();

  private final Class<T> type;

  JsonCodec(Class<T> type) {
    this.type = type;
    check(type);
    if (type.getTypeParameters().length > 0) {
      throw new IllegalArgumentException(
          type.getName() + " is generic; put it in a record that names its element types");
    }
    try {
      var unused = GSON.getAdapter(type);
    } catch (JsonParseException e) {
      throw new IllegalArgumentException(
          "cannot store " + type.getName() + " as JSON: " + e.getMessage(), e);
    }
  }

  @Override
  public byte[] encode(T value) {
    var bytes =
        Codecs.STRING.encode(
            GSON.toJson(Objects.requireNonNull(value, "cannot encode null"), type));
    // Gson also writes what it cannot read, such as a field whose type is an interface.
    var unused = decode(bytes);
    return bytes;
  }

  @Override
  public T decode(byte[] bytes) {
    try {
      return Objects.requireNonNull(
          GSON.fromJson(Codecs.STRING.decode(bytes), type), "it is null or empty");
    } catch (RuntimeException e) {
      // Gson wraps the exception of a record's constructor in a plain RuntimeException.
      throw new IllegalArgumentException(
          "cannot read a " + type.getName() + " from JSON: " + e.getMessage(), e);
    }
  }

  @SuppressWarnings("JavaUtilDate") // Gson's own format drops the milliseconds and the zone
  private static Gson gson() {
    return JsonNumbers.keepExact(new GsonBuilder())
        .setStrictness(Strictness.STRICT)
        .enableComplexMapKeySerialization()
        .serializeNulls()
        .disableHtmlEscaping()
        .registerTypeAdapter(
            byte[].class,
            JsonCodec.<byte[]>asText(
                Base64.getDecoder()::decode, Base64.getEncoder()::encodeToString))
        .registerTypeAdapter(
            Date.class,
            asText(text -> Date.from(Instant.parse(text)), date -> date.toInstant().toString()))
        .registerTypeAdapter(Instant.class, asText(Instant::parse, Instant::toString))
        .registerTypeAdapter(Duration.class, asText(Duration::parse, Duration::toString))
        .registerTypeAdapter(LocalDate.class, asText(LocalDate::parse, LocalDate::toString))
        .registerTypeAdapter(LocalTime.class, asText(LocalTime::parse, LocalTime::toString))
        .registerTypeAdapter(
            LocalDateTime.class, asText(LocalDateTime::parse, LocalDateTime::toString))
        .registerTypeAdapter(
            OffsetDateTime.class, asText(OffsetDateTime::parse, OffsetDateTime::toString))
        .registerTypeAdapter(
            ZonedDateTime.class, asText(ZonedDateTime::parse, ZonedDateTime::toString))
        .registerTypeAdapter(OffsetTime.class, asText(OffsetTime::parse, OffsetTime::toString))
        .registerTypeAdapter(Period.class, asText(Period::parse, Period::toString))
        .registerTypeAdapter(Year.class, asText(Year::parse, Year::toString))
        .registerTypeAdapter(YearMonth.class, asText(YearMonth::parse, YearMonth::toString))
        .registerTypeAdapter(MonthDay.class, asText(MonthDay::parse, MonthDay::toString))
        .registerTypeHierarchyAdapter(ZoneId.class, asText(ZoneId::of, ZoneId::getId))
        .registerTypeAdapterFactory(new JsonOptionals())
        .registerTypeAdapterFactory(new StrictTypes())
        .create();
  }

  private static <V> TypeAdapter<V> asText(Function<String, V> parse, Function<V, String> format) {
    return new TypeAdapter<V>() {
      @Override
      public void write(JsonWriter out, V value) throws IOException {
        out.value(format.apply(value));
      }

      @Override
      public V read(JsonReader in) throws IOException {
        return parse.apply(in.nextString());
      }
    }.nullSafe();
  }

  /// Gson would drop the fields of a subclass. And in the shaded client, it does not see the
  /// application's annotations.
  private static void check(Class<?> type) {
    if (type.isRecord() || type.isEnum()) {
      boolean isAnnotated =
          Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredFields()))
              .flatMap(element -> Stream.of(element.getAnnotations()))
              .anyMatch(annotation -> annotation.annotationType().getName().contains(".gson."));
      if (isAnnotated) {
        throw new IllegalArgumentException(
            type.getName() + " has a Gson annotation; use Codec.of with your own Gson");
      }
    } else if (!isBuiltIn(type)) {
      throw new IllegalArgumentException(
          type.getName() + " is not a record; use Codec.of with your own JSON mapper");
    }
  }

  private static boolean isBuiltIn(Class<?> type) {
    return type.isPrimitive()
        || type.isArray()
        || (type != Object.class && type.getName().startsWith("java."))
        || Stream.<Class<?>>of(Collection.class, Map.class, Enum.class)
            .anyMatch(kind -> kind.isAssignableFrom(type));
  }

  /// Checks each type, and refuses an unknown enum constant, which Gson would read as null.
  private static final class StrictTypes implements TypeAdapterFactory {
    @Override
    public <V> @Nullable TypeAdapter<V> create(Gson gson, TypeToken<V> token) {
      check(token.getRawType());
      if (!token.getRawType().isEnum()) {
        return null;
      }
      var lenient = gson.getDelegateAdapter(this, token);
      return asText(
          name ->
              Objects.requireNonNull(
                  lenient.fromJsonTree(new JsonPrimitive(name)),
                  () -> token + " has no constant " + name),
          value -> lenient.toJsonTree(value).getAsString());
    }
  }
}
