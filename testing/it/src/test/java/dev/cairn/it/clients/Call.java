package dev.cairn.it.clients;

import java.util.List;

/// A call of a [ClientDriver]. No part contains white space.
///
/// | name | does | result |
/// |---|---|---|
/// | a [CommitKind] | sets the keys to `value`, and commits | nothing |
/// | `GET` | reads the keys from a snapshot, last to first | their values |
/// | `BATCH_GET` | reads them with one call | their values |
/// | `SCAN` | scans for each key, first to last | their values |
/// | `SCAN_RANGE` | scans from the first key up to the second | the keys |
/// | `REVERSE_SCAN` | scans down to the first key, from the second or without a bound | the keys |
/// | `RAW_` and a method | calls it with the keys, which bound a range | the keys of a scan |
///
/// The value of a missing key is [#MISSING].
record Call(String name, String value, List<String> keys) {
  static final String MISSING = "missing";

  /// A call for which the value does not matter.
  static Call of(String name, String... keys) {
    return new Call(name, "value", List.of(keys));
  }

  /// The first key after `key`.
  static String after(String key) {
    return key + '\0';
  }
}
