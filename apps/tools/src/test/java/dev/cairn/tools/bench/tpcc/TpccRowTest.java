package dev.cairn.tools.bench.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class TpccRowTest {
  private final TpccRandom draws = new TpccRandom(new SplittableRandom(1));

  private static void isReadBack(TpccRow row, Function<RowInput, TpccRow> form) {
    assertThat(form.apply(new RowInput(row.bytes()))).isEqualTo(row);
  }

  private TpccRow.Customer customer(String last, String first) {
    return new TpccRow.Customer(
        new TpccRow.Person(draws.contact(last), first, "OE", draws.digits(16), 1L << 40),
        new TpccRow.Terms("BC", 5_000_000, 4_999),
        new TpccRow.Account(-1_000, Long.MAX_VALUE, 1, 0),
        draws.text(500, 500));
  }

  @Test
  void rowsAreReadBackAsTheyWereWritten() {
    isReadBack(customer("BARBARBAR", "x"), TpccRow.Customer::read);
    isReadBack(
        new TpccRow.Warehouse(draws.contact("w"), 0, Long.MIN_VALUE), TpccRow.Warehouse::read);
    isReadBack(new TpccRow.District(draws.contact("d"), 2_000, -1, 3_001), TpccRow.District::read);
    isReadBack(new TpccRow.History(1, 2, 3, 127, 128, ""), TpccRow.History::read);
    isReadBack(new TpccRow.Order(1, 2, 0, 15, false), TpccRow.Order::read);
    isReadBack(new TpccRow.Line(1, 2, 0, 5, 999_999, "info"), TpccRow.Line::read);
    isReadBack(new TpccRow.Item(1, "name", 100, draws.description()), TpccRow.Item::read);
    isReadBack(new TpccRow.Stock(10, draws.text(240, 240), 0, 1, 2, "é"), TpccRow.Stock::read);
    isReadBack(new TpccRow.Entry(), TpccRow.Entry::read);
  }

  @Test
  void stockIsRefilledBeforeItRunsOut() {
    var stock = new TpccRow.Stock(15, draws.text(240, 240), 0, 0, 0, "");
    assertThat(stock.sell(5, false).quantity()).isEqualTo(10);
    assertThat(stock.sell(6, true)).isEqualTo(new TpccRow.Stock(100, stock.infos(), 6, 1, 1, ""));
  }

  @Test
  void theNewestOrderOfACustomerComesFirst() {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    for (int order : List.of(1, 255, 256, 3_001)) {
      keys.add(TpccKeys.orderOf(1, 2, 3, order));
    }
    assertThat(keys).extracting(TpccKeys::orderOf).containsExactly(3_001, 256, 255, 1);
    assertThat(keys).allMatch(key -> key.startsWith(TpccKeys.ordersOf(1, 2, 3)));
  }

  @Test
  void customersOfOneNameLieTogetherInTheOrderOfTheirFirstNames() {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    keys.add(TpccKeys.customerNamed(1, 1, customer("BAR", "b"), 1));
    keys.add(TpccKeys.customerNamed(1, 1, customer("BAR", "ab"), 2));
    keys.add(TpccKeys.customerNamed(1, 1, customer("BAR", "a"), 3));
    keys.add(TpccKeys.customerNamed(1, 1, customer("BARBAR", "0"), 4));
    var named = keys.stream().filter(key -> key.startsWith(TpccKeys.customersNamed(1, 1, "BAR")));
    assertThat(named).extracting(TpccKeys::lastNumber).containsExactly(3, 2, 1);
  }
}
