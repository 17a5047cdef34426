package dev.cairn.client.typed;

import com.google.common.primitives.Primitives;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// JSON through Gson, which gRPC brings anyway. Times are ISO 8601, and bytes are Base64.
final class JsonCodec<T> implements Codec<T> {
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");

  /// Matches the text of an annotation that keeps a field out of Jackson's output.
  private static final Pattern JACKSON_HIDES =
      Pattern.compile(
          "\\.Json(Ignore(Type)?\\(true|(Ignore|Include)Properties\\(.*\\{\"|Property\\(.*=WRITE_ONLY)");

  /// Gson would round or wrap a number that does not fit.
  private static final Map<Class<?>, Function<BigDecimal, Number>> INTEGERS =
      Map.of(
          long.class, BigDecimal::longValueExact,
          int.class, BigDecimal::intValueExact,
          short.class, BigDecimal::shortValueExact,
          byte.class, BigDecimal::byteValueExact);

  private static final Map<Class<?>, Function<String, Object>> TIMES =
      Map.ofEntries(
          Map.entry(Instant.class, Instant::parse),
          Map.entry(Duration.class, Duration::parse),
          Map.entry(LocalDate.class, LocalDate::parse),
          Map.entry(LocalTime.class, LocalTime::parse),
          Map.entry(LocalDateTime.class, LocalDateTime::parse),
          Map.entry(OffsetDateTime.class, OffsetDateTime::parse),
          Map.entry(ZonedDateTime.class, ZonedDateTime::parse),
          Map.entry(OffsetTime.class, OffsetTime::parse),
          Map.entry(Period.class, Period::parse),
          Map.entry(Year.class, Year::parse),
          Map.entry(YearMonth.class, YearMonth::parse),
          Map.entry(MonthDay.class, MonthDay::parse));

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
    var gson =
        new GsonBuilder()
            .setStrictness(Strictness.STRICT)
            .setObjectToNumberStrategy(JsonCodec::readUntyped)
            .setNumberToNumberStrategy(JsonCodec::readUntyped)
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
            .registerTypeHierarchyAdapter(ZoneId.class, asText(ZoneId::of, ZoneId::getId));
    TIMES.forEach((type, parse) -> gson.registerTypeAdapter(type, asText(parse, Object::toString)));
    INTEGERS.forEach((type, narrow) -> {
      JsonDeserializer<Number> exact =
          (json, declared, context) -> {
            try {
              return narrow.apply(json.getAsBigDecimal());
            } catch (ArithmeticException | NumberFormatException e) {
              throw new JsonParseException("a number does not fit the type " + type, e);
            }
          };
      gson.registerTypeAdapter(type, exact).registerTypeAdapter(Primitives.wrap(type), exact);
    });
    return gson.registerTypeAdapterFactory(new JsonOptionals())
        .registerTypeAdapterFactory(new StrictTypes())
        .create();
  }

  /// Each of Gson's `ToNumberPolicy` either rounds, or reads no integer as a `Long`.
  private static Number readUntyped(JsonReader in) throws IOException {
    var text = in.nextString();
    if (INTEGER.matcher(text).matches()) {
      var integer = new BigInteger(text);
      return integer.bitLength() < Long.SIZE ? Long.valueOf(text) : integer;
    }
    var nearest = Double.valueOf(text);
    return nearest.toString().equals(text) ? nearest : new BigDecimal(text);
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
      if (annotations(type).anyMatch(one -> one.annotationType().getName().contains(".gson."))) {
        throw new IllegalArgumentException(
            type.getName() + " has a Gson annotation; use Codec.of with your own Gson");
      }
    } else if (!isBuiltIn(type)) {
      throw new IllegalArgumentException(
          type.getName() + " is not a record; use Codec.of with your own JSON mapper");
    }
  }

  private static Stream<Annotation> annotations(Class<?> type) {
    var accessors =
        Stream.ofNullable(type.getRecordComponents())
            .flatMap(Stream::of)
            .map(RecordComponent::getAccessor);
    return Stream.<Stream<? extends AnnotatedElement>>of(
            Stream.of(type), Stream.of(type.getDeclaredFields()), accessors)
        .flatMap(elements -> elements.flatMap(element -> Stream.of(element.getAnnotations())));
  }

  /// Values that are already stored stay readable.
  private static <V> TypeAdapter<V> readOnly(TypeAdapter<V> record) {
    return new TypeAdapter<V>() {
      @Override
      public void write(JsonWriter out, V value) {
        throw new IllegalArgumentException(
            value.getClass().getName()
                + " hides a field from Jackson, but Codecs.json would store it; use Codec.of with"
                + " your ObjectMapper, or JacksonCodecs");
      }

      @Override
      public V read(JsonReader in) throws IOException {
        return record.read(in);
      }
    }.nullSafe();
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
      if (token.getRawType().isRecord()
          && annotations(token.getRawType())
              .map(Object::toString)
              .anyMatch(JACKSON_HIDES.asPredicate())) {
        return readOnly(gson.getDelegateAdapter(this, token));
      }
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
