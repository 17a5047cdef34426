package dev.cairn.compat.data;

import dev.cairn.client.typed.Codec;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.Pair;
import dev.cairn.client.typed.Triple;
import dev.cairn.client.typed.TypedMap;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Values of each built-in codec, in the order of their bytes. Each is stored as its own key.
record TypedValues<T>(String name, Codec<T> codec, List<T> values) {
  /// A value for the JSON codec.
  record Order(
      String id,
      long cents,
      Instant placed,
      LocalDate due,
      Duration hold,
      List<String> tags,
      Map<String, Integer> items) {}

  static final Order ORDER =
      new Order(
          "\u00e9\"7",
          Long.MAX_VALUE,
          Instant.parse("2020-01-01T00:00:00.000000001Z"),
          LocalDate.of(2020, 2, 29),
          Duration.ofMinutes(90),
          List.of("gift"),
          Map.of("pen", 2));

  static final List<TypedValues<?>> ALL =
      List.of(
          new TypedValues<>("string", Codecs.STRING, List.of("a", "a\0b", "\u20ac")),
          new TypedValues<>("long", Codecs.LONG, List.of(Long.MIN_VALUE, -1L, 0L, Long.MAX_VALUE)),
          new TypedValues<>("int", Codecs.INT, List.of(-7, 7)),
          new TypedValues<>("double", Codecs.DOUBLE, List.of(-1.5, -0.0, 0.0, 2.25, Double.NaN)),
          new TypedValues<>("text", Codecs.LONG_TEXT, List.of(-3L, 10L, 9L)),
          new TypedValues<>("uuid", Codecs.UUID, List.of(new UUID(1, 2), new UUID(-1, -2))),
          new TypedValues<>(
              "instant", Codecs.INSTANT, List.of(Instant.ofEpochSecond(-1, 5), ORDER.placed())),
          new TypedValues<>(
              "pair",
              Codecs.tuple(Codecs.STRING, Codecs.LONG),
              List.of(new Pair<>("", 0L), new Pair<>("a", 2L), new Pair<>("a\0", 1L))),
          new TypedValues<>(
              "triple",
              Codecs.tuple(Codecs.INT, Codecs.tuple(Codecs.STRING, Codecs.STRING), Codecs.STRING),
              List.of(new Triple<>(1, new Pair<>("x\0", "y"), "z"))),
          new TypedValues<>("json", Codecs.json(Order.class), List.of(ORDER)));

  TypedMap<T, T> map() {
    return TypedMap.of("typed/" + name + "/", codec, codec);
  }
}
