package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.PrefixRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Builds the keys of all rows. A warehouse's rows are contiguous, so that most transactions touch
/// one Region:
///
/// ```
/// key = "tpcc/" warehouse table number*     numbers are four bytes each, big-endian
/// ```
///
/// | table | numbers |
/// |---|---|
/// | `w` WAREHOUSE | |
/// | `d` DISTRICT | district |
/// | `c` CUSTOMER | district, customer |
/// | `f` customers by name | district; then last and first name, a zero after each; customer |
/// | `h` HISTORY | district, and the eight bytes of its transaction's timestamp |
/// | `n` NEW-ORDER | district, order |
/// | `o` ORDER | district, order |
/// | `p` orders by customer, the newest first | district, customer, complement of the order |
/// | `l` ORDER-LINE | district, order, line |
/// | `s` STOCK | item |
/// | `i` ITEM, in warehouse 0 | item |
final class TpccKeys {
  private static final ByteString ALL = ByteString.copyFromUtf8("tpcc/");
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private TpccKeys() {}

  static ByteString all() {
    return ALL;
  }

  /// The first key after all keys that start with `prefix`.
  static ByteString prefixEnd(ByteString prefix) {
    return PrefixRange.end(prefix);
  }

  private static ByteString key(int warehouse, char table, int... numbers) {
    var rest = ByteBuffer.allocate(Integer.BYTES + 1 + Integer.BYTES * numbers.length);
    rest.putInt(warehouse).put((byte) table);
    for (int number : numbers) {
      rest.putInt(number);
    }
    return ALL.concat(ByteString.copyFrom(rest.flip()));
  }

  /// The last number of a key.
  static int lastNumber(ByteString key) {
    return key.substring(key.size() - Integer.BYTES).asReadOnlyByteBuffer().getInt();
  }

  /// The number before the last of a key.
  static int secondLastNumber(ByteString key) {
    return lastNumber(key.substring(0, key.size() - Integer.BYTES));
  }

  static ByteString warehouse(int warehouse) {
    return key(warehouse, 'w');
  }

  static ByteString district(int warehouse, int district) {
    return key(warehouse, 'd', district);
  }

  static ByteString customers(int warehouse, int district) {
    return key(warehouse, 'c', district);
  }

  static ByteString customer(int warehouse, int district, int customer) {
    return key(warehouse, 'c', district, customer);
  }

  static ByteString customersNamed(int warehouse, int district, String last) {
    return key(warehouse, 'f', district).concat(text(last));
  }

  static ByteString customerNamed(int warehouse, int district, TpccRow.Customer row, int customer) {
    var number = ByteBuffer.allocate(Integer.BYTES).putInt(customer).flip();
    return customersNamed(warehouse, district, row.last())
        .concat(text(row.first()))
        .concat(ByteString.copyFrom(number));
  }

  private static ByteString text(String name) {
    return ByteString.copyFrom(name, StandardCharsets.ISO_8859_1).concat(ZERO);
  }

  static ByteString histories(int warehouse, int district) {
    return key(warehouse, 'h', district);
  }

  static ByteString history(int warehouse, int district, long timestamp) {
    return key(warehouse, 'h', district, (int) (timestamp >>> Integer.SIZE), (int) timestamp);
  }

  static ByteString newOrders(int warehouse, int district) {
    return key(warehouse, 'n', district);
  }

  static ByteString newOrder(int warehouse, int district, int order) {
    return key(warehouse, 'n', district, order);
  }

  static ByteString orders(int warehouse, int district) {
    return key(warehouse, 'o', district);
  }

  static ByteString order(int warehouse, int district, int order) {
    return key(warehouse, 'o', district, order);
  }

  static ByteString ordersOf(int warehouse, int district, int customer) {
    return key(warehouse, 'p', district, customer);
  }

  static ByteString orderOf(int warehouse, int district, int customer, int order) {
    return key(warehouse, 'p', district, customer, ~order);
  }

  /// The order number in a key built by [#orderOf].
  static int orderOf(ByteString key) {
    return ~lastNumber(key);
  }

  static ByteString lines(int warehouse, int district) {
    return key(warehouse, 'l', district);
  }

  static ByteString lines(int warehouse, int district, int order) {
    return key(warehouse, 'l', district, order);
  }

  static ByteString line(int warehouse, int district, int order, int line) {
    return key(warehouse, 'l', district, order, line);
  }

  static ByteString stocks(int warehouse) {
    return key(warehouse, 's');
  }

  static ByteString stock(int warehouse, int item) {
    return key(warehouse, 's', item);
  }

  static ByteString item(int item) {
    return key(0, 'i', item);
  }
}
