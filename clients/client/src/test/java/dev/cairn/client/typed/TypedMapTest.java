package dev.cairn.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.annotations.SerializedName;
import dev.cairn.client.Transactions;
import dev.cairn.client.saga.MemoryCluster;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TypedMapTest {
  private final Transactions txn = new MemoryCluster().client();

  enum State {
    OPEN
  }

  record Order(long id, State state, Instant placed, List<BigDecimal> prices) {}

  record Unreadable(CharSequence text) {}

  record Renamed(@SerializedName("n") long number) {}

  static class Extensible {}

  record Holding(List<Extensible> parts) {}

  private static <T> void assertOrdered(Codec<T> codec, List<T> ascending) {
    var encoded = ascending.stream().map(codec::encode).toList();
    assertThat(encoded).isSortedAccordingTo(Arrays::compareUnsigned);
    assertThat(encoded.stream().map(codec::decode).toList()).isEqualTo(ascending);
  }

  @Test
  void bytesSortAsTheirValues() {
    assertOrdered(Codecs.LONG, List.of(Long.MIN_VALUE, -1L, 0L, 256L, Long.MAX_VALUE));
    assertOrdered(
        Codecs.DOUBLE,
        List.of(Double.NEGATIVE_INFINITY, -2.0, -1.0, -0.0, 0.0, 1e-320, 2.0, Double.NaN));
    assertOrdered(
        Codecs.INSTANT, List.of(Instant.MIN, Instant.ofEpochMilli(-1), Instant.EPOCH, Instant.MAX));
    assertOrdered(Codecs.UUID, List.of(new UUID(0, -1), new UUID(1, 0), new UUID(-1, 0)));
    assertOrdered(
        Codecs.tuple(Codecs.STRING, Codecs.INT, Codecs.STRING),
        List.of(
            new Triple<>("", 9, ""),
            new Triple<>("a", -1, "z"),
            new Triple<>("a", 0, ""),
            new Triple<>("a\0", -9, ""),
            new Triple<>("abcdefgh", 0, "é")));
  }

  @Test
  void theStoredFormsAreFixed() {
    assertThat(Codecs.tuple(Codecs.STRING, Codecs.LONG).encode(new Pair<>("a", 1L)))
        .asHexString()
        .isEqualTo("6100000000000000F8" + "8000000000000001FF0000000000000000F7");
    assertThat(Codecs.DOUBLE.encode(-1.0)).asHexString().isEqualTo("400FFFFFFFFFFFFF");
    assertThat(Codecs.INSTANT.encode(Instant.ofEpochSecond(1, 2)))
        .asHexString()
        .isEqualTo("800000000000000100000002");
    var order =
        new Order(Long.MAX_VALUE, State.OPEN, Instant.EPOCH, List.of(new BigDecimal("1.10")));
    var json = Codecs.json(Order.class);
    assertThat(Codecs.STRING.decode(json.encode(order)))
        .isEqualTo(
            "{\"id\":9223372036854775807,\"state\":\"OPEN\",\"placed\":\"1970-01-01T00:00:00Z\",\"prices\":[1.10]}");
    assertThat(json.decode(json.encode(order))).isEqualTo(order);
  }

  @Test
  void aPrefixSelectsWholeElements() {
    var key = Codecs.tuple(Codecs.STRING, Codecs.INT);
    var visits = TypedMap.of("visits/", key, Codecs.LONG);
    for (var visit :
        List.of(
            new Pair<>("ann", 2),
            new Pair<>("anna", 0),
            new Pair<>("ann", -1),
            new Pair<>("ann", 2))) {
      txn.execute(t -> visits.merge(t, visit, 1L, Math::addExact));
    }
    assertThat(visits.entries(txn.snapshot().scan(visits.range(key.startingWith("ann")))))
        .containsExactly(Map.entry(new Pair<>("ann", -1), 1L), Map.entry(new Pair<>("ann", 2), 2L));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "{id:1}",
        "{\"id\":1.5}",
        "{\"id\":1} x",
        "{\"state\":\"NEW\"}",
        "{\"placed\":\"today\"}",
        "[]"
      })
  void aBadValueIsReportedWithItsKey(String stored) {
    var orders = TypedMap.of("order/", Codecs.STRING, Codecs.json(Order.class));
    txn.execute(t -> t.put("order/7", stored));
    assertThatThrownBy(() -> orders.get(txn.snapshot(), "7"))
        .hasMessageContaining("cannot decode the value at 'order/7'");
  }

  @Test
  void whatCannotBeReadBackIsRefused() {
    assertThatThrownBy(() -> Codecs.json(Renamed.class)).hasMessageContaining("annotation");
    assertThatThrownBy(() -> Codecs.json(Holding.class))
        .hasMessageContaining("Extensible is not a record");
    assertThatThrownBy(() -> Codecs.json(Unreadable.class).encode(new Unreadable("a")))
        .hasMessageContaining("CharSequence");
    assertThatThrownBy(() -> Codecs.json(List.class)).hasMessageContaining("is generic");
    assertThatThrownBy(() -> Codecs.STRING.encode("\uD800")).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> Codecs.INT.decode(Codecs.LONG.encode(1L << 32)))
        .hasMessageContaining("range");
    var three = Codecs.tuple(Codecs.INT, Codecs.INT, Codecs.INT).encode(new Triple<>(1, 2, 3));
    assertThatThrownBy(() -> Codecs.tuple(Codecs.INT, Codecs.INT).decode(three))
        .hasMessageContaining("not a tuple of 2");
  }
}
