package dev.cairn.tools.bench.tpcc;

import java.util.List;
import java.util.random.RandomGenerator;

/// The specification's random numbers and strings. Not thread-safe.
record TpccRandom(RandomGenerator random) {
  private static final String LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  private static final List<String> SYLLABLES =
      List.of("BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING");

  /// The constants C of clause 2.1.6. Those for last names differ between loading and running as
  /// clause 2.1.6.1 requires.
  private static final int SHIFT_ITEM = 5_987;

  private static final int SHIFT_CUSTOMER = 259;
  private static final int SHIFT_NAME_LOADED = 157;
  private static final int SHIFT_NAME = 223;

  private static final int LAST_NAMES = 1000;

  /// Both bounds are inclusive.
  int between(int min, int max) {
    return random.nextInt(min, max + 1);
  }

  /// True with a probability of `percent` percent.
  boolean happens(int percent) {
    return random.nextInt(100) < percent;
  }

  /// The specification's non-uniform distribution, NURand.
  private int nuRand(int bits, int shift, int min, int max) {
    int drawn = between(0, bits) | between(min, max);
    return (drawn + shift) % (max - min + 1) + min;
  }

  int item() {
    return nuRand(8191, SHIFT_ITEM, 1, TpccLoader.ITEMS);
  }

  int customer() {
    return nuRand(1023, SHIFT_CUSTOMER, 1, TpccLoader.CUSTOMERS);
  }

  /// A last name to query.
  String lastName() {
    return lastName(nuRand(255, SHIFT_NAME, 0, LAST_NAMES - 1));
  }

  /// The last name of a customer being loaded; each name occurs at least once.
  String lastNameOf(int customer) {
    return lastName(
        customer <= LAST_NAMES ? customer - 1 : nuRand(255, SHIFT_NAME_LOADED, 0, LAST_NAMES - 1));
  }

  private static String lastName(int number) {
    return SYLLABLES.get(number / 100)
        + SYLLABLES.get(number / 10 % 10)
        + SYLLABLES.get(number % 10);
  }

  String text(int min, int max) {
    var text = new StringBuilder();
    for (int left = between(min, max); left > 0; left--) {
      text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return text.toString();
  }

  String digits(int length) {
    var text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append(random.nextInt(10));
    }
    return text.toString();
  }

  /// I_DATA or S_DATA; 10% contain "ORIGINAL".
  String description() {
    var text = text(26, 50);
    if (!happens(10)) {
      return text;
    }
    var word = "ORIGINAL";
    int at = between(0, text.length() - word.length());
    return text.substring(0, at) + word + text.substring(at + word.length());
  }

  TpccRow.Contact contact(String name) {
    return new TpccRow.Contact(
        name, text(10, 20), text(10, 20), text(10, 20), text(2, 2), digits(4) + "11111");
  }
}
