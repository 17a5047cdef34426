package dev.cairn.tools.bench.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class RowTest {
  private final Draws draws = new Draws(new SplittableRandom(1));

  private static void isReadBack(Row row, Function<RowInput, Row> form) {
    assertThat(form.apply(new RowInput(row.bytes()))).isEqualTo(row);
  }

  private Row.Customer customer(String last, String first) {
    return new Row.Customer(
        new Row.Person(draws.contact(last), first, "OE", draws.digits(16), 1L << 40),
        new Row.Terms("BC", 5_000_000, 4_999),
        new Row.Account(-1_000, Long.MAX_VALUE, 1, 0),
        draws.text(500, 500));
  }

  @Test
  void rowsAreReadBackAsTheyWereWritten() {
    isReadBack(customer("BARBARBAR", "x"), Row.Customer::read);
    isReadBack(new Row.Warehouse(draws.contact("w"), 0, Long.MIN_VALUE), Row.Warehouse::read);
    isReadBack(new Row.District(draws.contact("d"), 2_000, -1, 3_001), Row.District::read);
    isReadBack(new Row.History(1, 2, 3, 127, 128, ""), Row.History::read);
    isReadBack(new Row.Order(1, 2, 0, 15, false), Row.Order::read);
    isReadBack(new Row.Line(1, 2, 0, 5, 999_999, "info"), Row.Line::read);
    isReadBack(new Row.Item(1, "name", 100, draws.description()), Row.Item::read);
    isReadBack(new Row.Stock(10, draws.text(240, 240), 0, 1, 2, "é"), Row.Stock::read);
    isReadBack(new Row.Entry(), Row.Entry::read);
  }

  @Test
  void stockIsRefilledBeforeItRunsOut() {
    var stock = new Row.Stock(15, draws.text(240, 240), 0, 0, 0, "");
    assertThat(stock.sell(5, false).quantity()).isEqualTo(10);
    assertThat(stock.sell(6, true)).isEqualTo(new Row.Stock(100, stock.infos(), 6, 1, 1, ""));
  }

  @Test
  void theNewestOrderOfACustomerComesFirst() {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    for (int order : List.of(1, 255, 256, 3_001)) {
      keys.add(Keys.orderOf(1, 2, 3, order));
    }
    assertThat(keys).extracting(Keys::orderOf).containsExactly(3_001, 256, 255, 1);
    assertThat(keys).allMatch(key -> key.startsWith(Keys.ordersOf(1, 2, 3)));
  }

  @Test
  void customersOfOneNameLieTogetherInTheOrderOfTheirFirstNames() {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    keys.add(Keys.customerNamed(1, 1, customer("BAR", "b"), 1));
    keys.add(Keys.customerNamed(1, 1, customer("BAR", "ab"), 2));
    keys.add(Keys.customerNamed(1, 1, customer("BAR", "a"), 3));
    keys.add(Keys.customerNamed(1, 1, customer("BARBAR", "0"), 4));
    var named = keys.stream().filter(key -> key.startsWith(Keys.customersNamed(1, 1, "BAR")));
    assertThat(named).extracting(Keys::lastNumber).containsExactly(3, 2, 1);
  }
}
